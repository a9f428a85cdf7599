"""Control the systemd unit of a server that stores data: start it, report why it stopped, set its data aside."""

import os
import re
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from cluster_node.base.advancing import wait_while_advancing
from cluster_node.base.commands import command_output, run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.log_excerpt import JOURNAL_OPTIONS, excerpt

MAX_RESTARTS = 5  # after this many automatic restarts, a start counts as failed
STEP_MEBIBYTES = 16  # growth by less than this is no progress, because an idle server also grows a little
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


def wait_until_voting(unit: str, data: Path, is_voting: Callable[[], bool], seconds: float, failure: str) -> None:
    """Wait until this node is a voting member of a group that has a quorum.

    Args:
        data: The directory with the server's data.
        is_voting: A function that returns whether this node is such a member.
        seconds: The time limit. It starts again whenever the server has copied or loaded more data.
        failure: The error message for a timeout. The last lines of the unit's log are appended.

    Raises:
        RefusedError: The time limit was exceeded, or the server stopped.
    """

    def check() -> bool:
        if result := is_voting():
            return result
        refuse_if_stopped(unit)
        return False

    def describe_timeout() -> str:
        return f"{failure}, and made no progress for {seconds:g} s. Its log:\n{last_log_lines(unit)}"

    peaks = (0, 0)

    def highest_sizes() -> tuple[int, int]:  # a copy that starts over is no progress
        nonlocal peaks
        on_disk, in_memory = data_sizes(unit, data)
        peaks = (max(peaks[0], on_disk), max(peaks[1], in_memory))
        return peaks

    wait_while_advancing(check, highest_sizes, seconds, describe_timeout)


def start_progress(unit: str, data: Path, is_voting: bool) -> dict[str, str]:
    """Return the key `progress`, with a text about a server that is not voting yet; otherwise with "".

    Raises RefusedError if the server has stopped.
    """
    if is_voting:
        return {"progress": ""}
    refuse_if_stopped(unit)
    on_disk, in_memory = data_sizes(unit, data)
    return {"progress": f"{unit} is starting: about {on_disk} MiB on disk, {in_memory} MiB in memory"}


def data_sizes(unit: str, data: Path) -> tuple[int, int]:
    """Return the size of a server's files and of its memory, in MiB. They grow while it copies or loads data."""
    on_disk = in_memory = 0
    with suppress(OSError):  # the server has just deleted a file
        on_disk = sum(path.stat().st_size for path in data.rglob("*"))
    with suppress(OSError):  # the server is not running yet
        status = Path("/proc", systemctl("show", "-P", "MainPID", unit).stdout.strip(), "status").read_bytes()
        in_memory = 1024 * sum(map(int, re.findall(rb"VmRSS:\s*(\d+)", status)))
    step = STEP_MEBIBYTES << 20
    return on_disk // step * STEP_MEBIBYTES, in_memory // step * STEP_MEBIBYTES


def last_log_lines(unit: str) -> str:
    """Return the errors and the last lines of a server's log."""
    return excerpt(command_output("journalctl", "-u", unit, *JOURNAL_OPTIONS))


def set_aside(unit: str, data: Path) -> str:
    """Stop a server and rename its data. Return the new path, or "" if there is no data."""
    run("systemctl", "stop", unit)
    return rename_data(data)


def retire(unit: str, data: Path, *other_units: str, stopped: bool) -> str:
    """Take a server on this node out of service. Rename its data, and return the new path as `rename_data` does.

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
    return rename_data(data)


def rename_data(data: Path) -> str:
    """Rename the data of a stopped server. Return the new path, or "" if there is no data."""
    if not data.exists():
        return ""
    new_path = f"{data}.before-{time.strftime('%Y%m%dT%H%M%S')}"
    os.rename(data, new_path)
    return new_path
