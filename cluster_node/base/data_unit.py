"""Control the systemd unit of a server that stores data: start it, report why it stopped, set its data aside."""

import os
import time
from collections.abc import Callable
from pathlib import Path

from cluster_node.base.commands import command_output, run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.log_excerpt import JOURNAL_OPTIONS, excerpt
from cluster_node.base.waiting import wait_for

MAX_RESTARTS = 5  # after this many automatic restarts, a start counts as failed
NO_MAJORITY = (
    "no node reaches a majority of the members. Start the nodes that have the data. If their data is lost, "
    "restore a backup: run `cluster up --only backup`, then `cluster restore NAME --to cluster`"
)


def start(unit: str) -> None:
    """Enable and start a server. Do not wait for it, because some servers respond only after other nodes start."""
    systemctl("reset-failed", unit)
    systemctl("unmask", unit)  # the role `backup` masks a server if it is installed only for restore tests
    run("systemctl", "enable", unit)
    run("systemctl", "start", "--no-block", unit)


def refuse_if_stopped(unit: str) -> None:
    """Raise RefusedError with the last log lines if a server has stopped, or keeps restarting."""
    lines = systemctl("show", "-p", "ActiveState,Job,NRestarts", unit).stdout.splitlines()
    properties = dict(line.split("=", 1) for line in lines)
    has_queued_job = properties["Job"] not in ("", "0")  # systemd has queued a job for the unit, such as its start
    if not has_queued_job and (
        properties["ActiveState"] in ("inactive", "failed") or int(properties["NRestarts"]) >= MAX_RESTARTS
    ):
        raise RefusedError(f"{unit} stopped. Its log:\n{last_log_lines(unit)}")


def wait_until_voting(unit: str, is_voting: Callable[[], bool], seconds: float, failure: str) -> None:
    """Wait until this node is a voting member of a group that has a quorum.

    Args:
        is_voting: A function that returns whether this node is such a member.
        seconds: The time limit.
        failure: The error message for a timeout. The last lines of the unit's log are appended.

    Raises:
        RefusedError: The time limit was exceeded, or the server stopped.
    """

    def check() -> bool:
        if result := is_voting():
            return result
        refuse_if_stopped(unit)
        return False

    wait_for(check, seconds, lambda: f"{failure} in {seconds:g} s. Its log:\n{last_log_lines(unit)}")


def last_log_lines(unit: str) -> str:
    """Return the errors and the last lines of a server's log."""
    return excerpt(command_output("journalctl", "-u", unit, *JOURNAL_OPTIONS))


def set_aside(unit: str, data: Path) -> str:
    """Stop a server and rename its data. Return the new path, or "" if there is no data."""
    run("systemctl", "stop", unit)
    return rename_data(data)


def retire(unit: str, data: Path, *other_units: str, stopped: bool) -> None:
    """Take a server on this node out of service. Its data is renamed, not deleted.

    Args:
        other_units: Further units to stop and disable.
        stopped: Whether systemd is already stopping the server and is waiting for this program. If so, this
            program must not ask systemd to stop the unit.
    """
    if other_units:
        systemctl("disable", "--now", *other_units)
    systemctl("disable", unit)
    if not stopped:
        run("systemctl", "stop", unit)
    rename_data(data)


def rename_data(data: Path) -> str:
    """Rename the data of a stopped server. Return the new path, or "" if there is no data."""
    if not data.exists():
        return ""
    new_path = f"{data}.before-{time.strftime('%Y%m%dT%H%M%S')}"
    os.rename(data, new_path)
    return new_path
