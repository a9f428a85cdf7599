"""Inject faults by stopping, killing or freezing systemd units. request["units"] lists the units."""

from collections.abc import Callable, Mapping
from typing import Any

from cluster_node.base.commands import command_output, run, systemctl

STOP_TIMEOUT = 3
Request = Mapping[str, Any]


def signal_sender(name: str) -> Callable[[Request], object]:
    """Return a function that sends a signal to all processes of the units."""
    return lambda request: run("systemctl", "kill", f"--signal={name}", *request["units"])


def stop(request: Request) -> None:
    """Stop the units. Wait only briefly, because a MySQL server can take longer to stop than a fault lasts."""
    run("systemctl", "stop", "--no-block", *request["units"])
    command_output("systemctl", "stop", *request["units"], seconds=STOP_TIMEOUT)


def kill_and_wait(request: Request) -> None:
    """Kill the units, and wait until they have stopped.

    systemd is asked to stop the units before they are killed. Otherwise it would restart them.
    """
    systemctl("stop", "--no-block", *request["units"])
    systemctl("kill", "--signal=KILL", *request["units"])
    run("systemctl", "stop", *request["units"])


def start(request: Request) -> None:
    """Start the units, even if they are marked as failed. Do not wait, because a database can start slowly."""
    systemctl("reset-failed", *request["units"])
    run("systemctl", "start", "--no-block", *request["units"])


def resume(request: Request) -> None:
    """Resume frozen processes. Signal each unit separately, because signalling a stopped unit fails."""
    for unit in request["units"]:
        systemctl("kill", "--signal=CONT", unit)
