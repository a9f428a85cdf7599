"""The systemd unit of the database server."""

import subprocess
import time
from collections.abc import Callable, Sequence

from cluster_node.base.commands import systemctl
from cluster_node.base.data_unit import last_lines
from cluster_node.base.errors import RefusedError

START_SECONDS = 600


def state(unit: str) -> str:
    """Return the state of a unit, for example "active", "inactive" or "failed"."""
    return systemctl("is-active", unit).stdout.strip()


def allow_start(unit: str) -> None:
    """Allow the start of a masked unit, now and at boot."""
    systemctl("unmask", unit)
    systemctl("enable", unit)
    systemctl("reset-failed", unit)


def start(unit: str, command: Sequence[str]) -> None:
    """Start the server with this command. Raises RefusedError with its last log messages."""
    if subprocess.run(command, capture_output=True, check=False).returncode != 0:
        raise RefusedError(f"the server does not start on the restored data: {last_lines(unit)}")


def wait_until_ready(unit: str, ask: Callable[[str], str]) -> None:
    """Wait until the server answers, or raise RefusedError with the last error. `ask` executes a statement."""
    deadline = time.monotonic() + START_SECONDS
    while True:
        try:
            ask("SELECT 1")
            return
        except RefusedError:
            if time.monotonic() > deadline or state(unit) in ("failed", "inactive"):
                raise
            time.sleep(0.5)
