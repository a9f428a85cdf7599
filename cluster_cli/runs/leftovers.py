"""Stop the processes of an Ansible run on the control machine, so that none outlives the run."""

import os
import signal
import sys
from contextlib import suppress
from pathlib import Path
from time import monotonic, sleep
from types import TracebackType

from cluster_cli.runs import supervise

RUN_FOLDER_VARIABLE = (
    "CLUSTER_RUN_FOLDER"  # this environment variable identifies a run's processes on the control machine
)
EXIT_SECONDS = supervise.KILL_SECONDS + 2


class SupervisedCommand:
    """Runs a command under supervise.py. As a context manager, it stops the command if the block raises."""

    def __init__(self, pid_file: Path) -> None:
        self.pid_file = pid_file

    def command(self, program: list[str]) -> list[str]:
        """Return the command line that runs a program under the supervisor."""
        record_pid = 'echo $$ > "$0"; exec "$@"'
        python = [sys.executable, "-I", "-S", supervise.__file__, str(os.getpid())]
        return ["/bin/sh", "-c", record_pid, str(self.pid_file), *python, *program]

    def stop(self) -> int:
        """Tell the supervisor to stop everything. Return its process ID, or 0 if no supervisor is running."""
        with suppress(OSError, ValueError):
            pid = int(self.pid_file.read_text())
            os.kill(pid, signal.SIGTERM)
            return pid
        return 0

    def __enter__(self) -> "SupervisedCommand":
        return self

    def __exit__(self, kind: type[BaseException] | None, _error: object, _trace: TracebackType | None) -> None:
        if kind is None:
            return
        deadline = monotonic() + EXIT_SECONDS
        while (pid := self.stop()) and monotonic() < deadline:  # signal the supervisor until it has exited
            with suppress(ChildProcessError):
                os.waitpid(pid, os.WNOHANG)
            sleep(0.02)


def kill_leftovers(state: Path) -> list[int]:
    """Kill the local processes that remain from killed runs. Return the process IDs.

    Normally, the supervisor stops the processes of a run, even if `cluster` was killed. This function handles the
    cases in which the supervisor has not stopped them yet, or was itself killed.

    Args:
        state: The cluster's state directory. The caller must hold the cluster's lock.
    """
    mark = f"{RUN_FOLDER_VARIABLE}={state}/runs/".encode()
    pids = [pid for pid in supervise.process_ids() if mark in environment_of(pid)]
    pids = [pid for pid in pids if not supervise.is_shared_connection(pid)]
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    return pids


def environment_of(pid: int) -> bytes:
    """Return the environment with which a process started, or b"" if it cannot be read."""
    try:
        return Path("/proc", str(pid), "environ").read_bytes()
    except OSError:
        return b""
