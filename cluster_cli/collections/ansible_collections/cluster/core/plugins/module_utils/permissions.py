"""Describe a change of a file's owner, group or mode."""

from __future__ import annotations

import grp
import os
import pwd
import stat
from collections.abc import Callable, Mapping, Sequence
from typing import Any

DESCRIPTION = "owner {owner}, group {group}, mode {mode}\n"


def make_diff(wanted: Mapping[str, Any], before: os.stat_result) -> dict[str, str]:
    """Return the diff for `--diff`. `wanted` has the file's `path`, and its new `owner`, `group` and `mode`."""
    return {
        "before_header": wanted["path"],
        "after_header": wanted["path"],
        "before": DESCRIPTION.format(
            owner=name_of(before.st_uid, pwd.getpwuid),
            group=name_of(before.st_gid, grp.getgrgid),
            mode=f"{stat.S_IMODE(before.st_mode):04o}",
        ),
        "after": DESCRIPTION.format_map(wanted),
    }


def name_of(number: int, look_up: Callable[[int], Sequence[Any]]) -> str:
    """Return the name of a user or group, or its number if it has no name."""
    try:
        return str(look_up(number)[0])
    except KeyError:
        return str(number)
