"""Inject the fault "wrong file content". The real files stay unchanged, hidden under mounted substitutes."""

import os
import re
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError

FOLDER = "/run/cluster-drill/files"


def replace(request: Mapping[str, Any]) -> None:
    """Mount substitutes on top of files, then run a command.

    The request has the keys:
        files: The substitute content, by path.
        edits: An alternative to `files`. For each path, a regular expression and its replacement, which are
            applied to the real content.
        then: The command to run afterwards, as a list of arguments.
        readers: Other units that read the files. If they are running, they are restarted now and when the fault
            ends.
    """
    texts = request.get("files") or {path: edited_text(path, *edit) for path, edit in request["edits"].items()}
    for number, (path, text) in enumerate(texts.items()):
        run("mount", "--bind", write_substitute(path, text, str(number)), path)
    restart_readers(request)
    command_output(*request["then"], seconds=30)  # ignore a failure, because the service can reject the substitute


def edited_text(path: str, pattern: str, replacement: str) -> str:
    """Return the text of a file with all matches of a pattern replaced. Raises RefusedError if nothing matches."""
    with open(path, encoding="utf-8", errors="surrogateescape") as file:
        text, matches = re.subn(pattern, replacement, file.read())
    if not matches:
        raise RefusedError(f"{path} lacks the setting that the drill changes; run: cluster up")
    return text


def write_substitute(path: str, text: str, name: str) -> str:
    """Write a file in FOLDER that has the owner and the mode of `path`, and return its path."""
    os.makedirs(FOLDER, mode=0o755, exist_ok=True)
    substitute_path = f"{FOLDER}/{name}"
    with open(substitute_path, "w", encoding="utf-8", errors="surrogateescape") as file:
        file.write(text)
    copy_owner_and_mode(path, substitute_path)
    return substitute_path


def make_empty_substitute(path: str, name: str) -> str:
    """Create a directory in FOLDER that has the owner and the mode of `path`, and return its path."""
    substitute_path = f"{FOLDER}/{name}"
    os.makedirs(substitute_path)
    copy_owner_and_mode(path, substitute_path)
    return substitute_path


def copy_owner_and_mode(source: str, target: str) -> None:
    """Give `target` the owner, the group and the mode of `source`."""
    status = os.stat(source)
    os.chown(target, status.st_uid, status.st_gid)
    os.chmod(target, status.st_mode & 0o777)


def restore_originals(request: Mapping[str, Any]) -> None:
    """Unmount the substitute files, and restart the service. Raises RefusedError if an unmount fails."""
    for path in filter(is_replaced, request.get("files") or request["edits"]):
        run("umount", "--lazy", path)  # --lazy works even if a program still has the file open
        os.chmod(path, os.stat(path).st_mode)  # updates the ctime, so that the metrics exporter rereads the file
    if request["units"]:
        command_output("systemctl", "reset-failed", *request["units"])
        # Do not wait for the restart, because a database server waits for its group while it starts.
        run("systemctl", "restart", "--no-block", *request["units"])
    restart_readers(request)


def restart_readers(request: Mapping[str, Any]) -> None:
    """Restart the other units that read the files.

    In a container, a sandboxed unit does not see new mounts until it is restarted.
    """
    for unit in request.get("readers", ()):
        command_output("systemctl", "try-restart", "--no-block", unit)


def is_replaced(path: str) -> bool:
    """Return whether another file is mounted on top of this one (see proc_pid_mountinfo(5))."""
    with open("/proc/self/mountinfo", encoding="utf-8", errors="surrogateescape") as file:
        return os.path.realpath(path) in (line.split()[4] for line in file)
