"""The fault "wrong file content". Substitute files are mounted over the real ones, so those stay unchanged."""

import os
import re
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError

FOLDER = "/run/cluster-drill/files"


def replace(request: Mapping[str, Any]) -> None:
    """Mount substitutes over files, then run a command.

    The request has the keys:
        files: The substitute content, by path.
        edits: Instead of `files`, a regular expression and its replacement in the real content, by path.
        then: The command to run afterwards, as a list of arguments.
        readers: Other units that read the files. If they run, they are restarted now and when the fault ends.
    """
    texts = request.get("files") or {path: edited(path, *edit) for path, edit in request["edits"].items()}
    for number, (path, text) in enumerate(texts.items()):
        run("mount", "--bind", substitute(path, text, str(number)), path)
    restart_readers(request)
    output(*request["then"], seconds=30)  # ignore a failure, because the service can reject the substitute


def edited(path: str, pattern: str, replacement: str) -> str:
    """Return the text of a file with all matches of a pattern replaced. Raises RefusedError if there are none."""
    with open(path, encoding="utf-8") as file:
        text, matches = re.subn(pattern, replacement, file.read())
    if not matches:
        raise RefusedError(f"{path} lacks the setting that the drill changes; run: cluster up")
    return text


def substitute(path: str, text: str, name: str) -> str:
    """Write a file in FOLDER that has the owner and the mode of `path`, and return its path."""
    os.makedirs(FOLDER, mode=0o755, exist_ok=True)
    draft = f"{FOLDER}/{name}"
    with open(draft, "w", encoding="utf-8") as file:
        file.write(text)
    copy_owner_and_mode(path, draft)
    return draft


def empty_substitute(path: str, name: str) -> str:
    """Create a directory in FOLDER that has the owner and the mode of `path`, and return its path."""
    draft = f"{FOLDER}/{name}"
    os.makedirs(draft)
    copy_owner_and_mode(path, draft)
    return draft


def copy_owner_and_mode(source: str, target: str) -> None:
    """Give `target` the owner, the group and the mode of `source`."""
    found = os.stat(source)
    os.chown(target, found.st_uid, found.st_gid)
    os.chmod(target, found.st_mode & 0o777)


def put_back(request: Mapping[str, Any]) -> None:
    """Unmount the substitute files, and restart the service. Raises RefusedError if an unmount fails."""
    for path in filter(is_replaced, request.get("files") or request["edits"]):
        run("umount", "--lazy", path)  # even if a program still reads it
        os.chmod(path, os.stat(path).st_mode)  # a new change time, so that the metrics read the file again
    output("systemctl", "reset-failed", *request["units"])
    # Do not wait for the restart, because a database waits for its group.
    run("systemctl", "restart", "--no-block", *request["units"])
    restart_readers(request)


def restart_readers(request: Mapping[str, Any]) -> None:
    """Restart the other units that read the files. In a container, a running sandbox does not see new mounts."""
    for unit in request.get("readers", ()):
        output("systemctl", "try-restart", "--no-block", unit)


def is_replaced(path: str) -> bool:
    """Return whether another file is mounted over this one (proc_pid_mountinfo(5))."""
    with open("/proc/self/mountinfo", encoding="utf-8") as file:
        return os.path.realpath(path) in (line.split()[4] for line in file)
