"""Avoid restarting a service if only the comments in its unit file change.

In that case, the digest and change time of the old file are saved. Change detection uses the saved values until
the file changes again. They are stored in /run, because all services read the current files after a reboot.
"""

import hashlib
import json
import os
from collections.abc import Mapping
from typing import Any

from ansible_collections.cluster.core.plugins.module_utils.ledger import write_json

UNIT_FOLDER = "/etc/systemd/system/"
FOLDER = "/run/cluster/unit-comments"


def only_comments_differ(path: str, before: str | None, after: str | None) -> bool:
    """Return whether `path` is a unit file whose old and new text have the same settings. None means no file."""
    return (
        path.startswith(UNIT_FOLDER)
        and before is not None
        and after is not None
        and settings(before) == settings(after)
    )


def settings(text: str) -> list[str]:
    """Return the lines of a unit file that are not comments (systemd.syntax(7))."""
    return [line for line in text.split("\n") if not line.lstrip(" \t").startswith(("#", ";"))]


def version_of_settings(path: str) -> dict[str, Any]:
    """Return the saved digest and change time of a unit file, or the current ones if none are saved."""
    if saved := saved_version(path):
        return saved
    with open(path, "rb") as handle:
        return {"digest": hashlib.sha256(handle.read()).hexdigest(), "changed_at": os.stat(path).st_ctime}


def save_version(path: str, version: Mapping[str, Any]) -> None:
    """Save the old digest and change time of a unit file whose comments were just replaced."""
    os.makedirs(os.path.dirname(record_path(path)), mode=0o755, exist_ok=True)
    write_json(record_path(path), {"version": version, "valid_for": identity(path)})


def saved_version(path: str) -> dict[str, Any] | None:
    """Return a file's saved digest and change time, or None if none are saved or the file has changed since."""
    if not path.startswith(UNIT_FOLDER):
        return None
    try:
        with open(record_path(path), encoding="utf-8") as handle:
            record = json.load(handle)
        return record["version"] if record["valid_for"] == identity(path) else None
    except (OSError, ValueError):
        return None


def identity(path: str) -> list[int]:
    """Return values that change whenever a file is written or replaced."""
    info = os.stat(path)
    return [info.st_ino, info.st_size, info.st_ctime_ns]


def record_path(path: str) -> str:
    """Return the path of the file that holds the saved values."""
    return os.path.join(FOLDER, path.removeprefix(UNIT_FOLDER))
