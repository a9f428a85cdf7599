"""Change the running kernel, and record how to undo each change. The record is in /run, and so ends with them."""

import json
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from cluster_node.base.commands import run
from cluster_node.base.files import read_json, write_atomically


class Change(NamedTuple):
    """A change, as shell commands. `test` succeeds while the change is in effect."""

    do: str
    undo: str
    test: str


def setting(name: str, value: object, before: str = "") -> Change:
    """Return the change of a file below /proc/sys/net/ipv4. `before` is its value if it does not exist yet."""
    path = Path("/proc/sys/net/ipv4", name)
    before = before or path.read_text(encoding="ascii").strip()
    return Change(
        f"echo '{value}' >{path}", f"echo '{before}' >{path}", f"[ \"$(echo $(cat {path}))\" = '{value}' ]"
    )


def succeeds(command: str) -> bool:
    """Run a shell command, and return whether it succeeded."""
    return subprocess.run(["sh", "-c", command], capture_output=True, check=False).returncode == 0


def missing(changes: Sequence[Change]) -> list[Change]:
    """Return the changes that are not in effect."""
    return [change for change in changes if not succeeds(change.test)]


def apply(changes: Sequence[Change], record: Path) -> None:
    """Make these changes, and undo all others in `record`. What the machine had already is never undone.

    Raises RefusedError if a change fails.
    """
    undo: dict[str, str] = read_json(record) if record.exists() else {}
    wanted = {change.do for change in changes}
    for command in [command for command in reversed(undo) if command not in wanted]:
        succeeds(undo.pop(command))  # somebody may have undone it by hand
        write_atomically(record, json.dumps(undo), durable=False)
    for change in changes:
        if not succeeds(change.test):
            undo.setdefault(change.do, change.undo)
            write_atomically(record, json.dumps(undo), durable=False)
            run("sh", "-c", change.do)


def interface_of(address: str) -> str:
    """Return the name of the interface that has an address, or "" if none has it."""
    return "".join(run("ip", "-oneline", "address", "show", "to", address).split()[1:2])
