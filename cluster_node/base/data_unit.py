"""The systemd unit of a server that keeps data: start it, report why it stopped, and set its data aside."""

import os
import time
from collections.abc import Callable
from pathlib import Path

from cluster_node.base.commands import output, run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for

RESTARTS = 5  # after this many automatic restarts, a start counts as failed


def start(unit: str) -> None:
    """Enable and start a server without waiting, because some servers answer only once other nodes are up."""
    systemctl("reset-failed", unit)
    systemctl("unmask", unit)  # role backup masks the servers that it installs only for restore tests
    run("systemctl", "enable", unit)
    run("systemctl", "start", "--no-block", unit)


def refuse_if_stopped(unit: str) -> None:
    """Raise RefusedError with the last log lines if a server has stopped, or stops again and again."""
    lines = systemctl("show", "-p", "ActiveState,Job,NRestarts", unit).stdout.splitlines()
    properties = dict(line.split("=", 1) for line in lines)
    waits = properties["Job"] not in ("", "0")  # systemd has queued a job for the unit, such as its start
    if not waits and (
        properties["ActiveState"] in ("inactive", "failed") or int(properties["NRestarts"]) >= RESTARTS
    ):
        raise RefusedError(f"{unit} stopped. Its log: {last_lines(unit)}")


def wait_until_votes(unit: str, votes: Callable[[], bool], seconds: float, failure: str) -> None:
    """Wait until this node is a voting member of a group that has a quorum.

    Args:
        votes: A function that returns whether this node is such a member.
        seconds: The time limit.
        failure: The error message for a timeout. The last lines of the unit's log are appended.

    Raises:
        RefusedError: The time limit passed, or the server stopped.
    """

    def checked() -> bool:
        if found := votes():
            return found
        refuse_if_stopped(unit)
        return False

    wait_for(checked, seconds, lambda: f"{failure} in {seconds:g} s. Its log: {last_lines(unit)}")


def last_lines(unit: str) -> str:
    """Return the last lines in the log of a server."""
    return output("journalctl", "-u", unit, "-n", "8", "--no-pager", "-o", "cat").strip()


def set_aside(unit: str, data: Path) -> str:
    """Stop a server and rename its data. Return the new path; empty if there is no data."""
    run("systemctl", "stop", unit)
    return renamed(data)


def retire(unit: str, data: Path, *others: str, stopped: bool) -> None:
    """Take a server on this node out of service. Its data is renamed, not deleted.

    Args:
        others: Further units to stop and disable.
        stopped: Whether systemd is already stopping the server and waits for this program. The program must then
            not stop the unit itself.
    """
    if others:
        systemctl("disable", "--now", *others)
    systemctl("disable", unit)
    if not stopped:
        run("systemctl", "stop", unit)
    renamed(data)


def renamed(data: Path) -> str:
    """Rename the data of a stopped server. Return the new path; empty if there is no data."""
    if not data.exists():
        return ""
    kept = f"{data}.before-{time.strftime('%Y%m%dT%H%M%S')}"
    os.rename(data, kept)
    return kept
