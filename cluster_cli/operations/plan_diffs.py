"""Select the diffs that a plan shows by default: those that tell the user what happens to their configuration."""

import re
from collections.abc import Sequence
from dataclasses import replace

from cluster_cli.base.counts import count
from cluster_cli.operations.plan import Change

FILE_START = re.compile(r"^(?=--- .*\n\+\+\+ .*\n@@ )", re.MULTILINE)
PROGRAM = re.compile(r"--- .*\n\+\+\+ /usr/local/(lib/(cluster|keepalived)/|s?bin/cluster-)")
NEW_FILE = re.compile(r"--- .*\n\+\+\+ /.*\n@@ -0,0 ")
MAX_LINES = 100  # of one file's diff, and of all new files together


def abridge(changes: Sequence[Change]) -> list[Change]:
    """Return the changes without the diffs of the programs of `cluster`, and with long diffs cut off.

    New files are left out too, unless all of them together are short.
    """
    parts = {part for change in changes for part in split(change.diff) if not PROGRAM.match(part)}
    new_files = set(filter(NEW_FILE.match, parts))
    if sum(len(part.splitlines()) for part in new_files) > MAX_LINES:
        parts -= new_files
    return [
        replace(change, diff="\n".join(shorten(part) for part in split(change.diff) if part in parts))
        for change in changes
    ]


def split(diff: str) -> list[str]:
    """Return the diff of each file. Text before the first file is a part of its own."""
    return [part.removesuffix("\n") for part in FILE_START.split(diff) if part]


def shorten(diff: str) -> str:
    """Return the first MAX_LINES lines of a diff, and the number of further lines."""
    lines = diff.splitlines()
    if len(lines) <= MAX_LINES:
        return diff
    return "\n".join([*lines[:MAX_LINES], f"... and {count(len(lines) - MAX_LINES, 'more line')}"])
