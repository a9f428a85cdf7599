"""Control the database server's systemd unit."""

import subprocess
import time
from collections.abc import Callable, Sequence

from cluster_node.base.commands import systemctl
from cluster_node.base.data_unit import last_log_lines
from cluster_node.base.errors import RefusedError

START_TIMEOUT = 600


def unit_state(unit: str) -> str:
    """Return the state of a unit, for example "active", "inactive" or "failed"."""
    return systemctl("is-active", unit).stdout.strip()


def allow_start(unit: str) -> None:
    """Unmask and enable a unit, so that it can start now and at boot."""
    systemctl("unmask", unit)
    systemctl("enable", unit)
    systemctl("reset-failed", unit)


def start(unit: str, command: Sequence[str]) -> None:
    """Start the server with this command. If that fails, raise RefusedError with the server's last log lines."""
    if subprocess.run(command, capture_output=True, check=False).returncode != 0:
        raise RefusedError(f"the server does not start on the restored data: {last_log_lines(unit)}")


def wait_until_ready(unit: str, run_sql: Callable[[str], str]) -> None:
    """Wait until the server responds, or raise RefusedError with the last error. `run_sql` runs a statement."""
    deadline = time.monotonic() + START_TIMEOUT
    while True:
        try:
            run_sql("SELECT 1")
            return
        except RefusedError:
            if time.monotonic() > deadline or unit_state(unit) in ("failed", "inactive"):
                raise
            time.sleep(0.5)
