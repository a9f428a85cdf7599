"""No process of a run remains on the control machine, no matter how the run ends."""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from cluster_cli.runs import lock, supervise
from cluster_cli.runs.leftovers import RUN_FOLDER_VARIABLE, SupervisedCommand, environment_of

# This command starts workers that run in separate sessions, as Ansible's workers do. One worker is an orphan.
WORKERS = "setsid sh -c 'sleep 300 & exec sleep 300' & sh -c 'setsid sleep 300 &' ; echo ready; exec sleep 300"
PARENT = """
import subprocess, sys
from pathlib import Path
from cluster_cli.runs.leftovers import SupervisedCommand
subprocess.run(SupervisedCommand(Path(sys.argv[1])).command(["sh", "-c", sys.argv[2]]))
"""


def wait_until(condition: Callable[[], object]) -> bool:
    """Wait up to ten seconds for a condition, and return whether it became true."""
    deadline = time.monotonic() + 10
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)
    return bool(condition())


class ProcessTree:
    """A parent process that starts a supervisor, which runs a program with workers."""

    def __init__(self, state: Path) -> None:
        self.pid_file = state / "pid"
        self.mark = f"{RUN_FOLDER_VARIABLE}={state}/runs/one"
        args = [sys.executable, "-c", PARENT, str(self.pid_file), WORKERS]
        environment = {**os.environ, RUN_FOLDER_VARIABLE: f"{state}/runs/one"}
        self.parent = subprocess.Popen(args, env=environment, stdout=subprocess.PIPE)
        assert self.parent.stdout
        assert self.parent.stdout.readline() == b"ready\n"

    def remaining(self) -> list[int]:
        """Return the processes that have the run's marker in their environment, except the parent."""
        marked = (pid for pid, _ in supervise.process_parents() if self.mark.encode() in environment_of(pid))
        return [pid for pid in marked if pid != self.parent.pid]


@pytest.fixture
def begun(tmp_path: Path) -> Iterator[ProcessTree]:
    tree = ProcessTree(tmp_path)
    assert wait_until(lambda: len(tree.remaining()) == 5)
    yield tree
    tree.parent.kill()
    for pid in tree.remaining():  # they would keep the stdout pipe open for five minutes
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    tree.parent.communicate()


def test_no_process_remains_after_the_parent_is_killed(begun: ProcessTree) -> None:
    """The supervisor kills all workers after `cluster` was killed with SIGKILL."""
    os.kill(begun.parent.pid, signal.SIGKILL)
    assert wait_until(lambda: not begun.remaining())


def test_no_process_remains_after_sigterm(begun: ProcessTree) -> None:
    """The supervisor kills all workers on SIGTERM."""
    assert SupervisedCommand(begun.pid_file).stop()
    assert wait_until(lambda: not begun.remaining())


def test_the_next_run_ends_remaining_processes(begun: ProcessTree, tmp_path: Path) -> None:
    """If both `cluster` and the supervisor were killed, the next run that takes the lock kills the workers."""
    os.kill(int(begun.pid_file.read_text()), signal.SIGKILL)
    os.kill(begun.parent.pid, signal.SIGKILL)
    begun.parent.wait()
    assert begun.remaining()
    with lock.held(tmp_path / "lock", "up"):
        assert wait_until(lambda: not begun.remaining())


def test_an_exception_stops_the_program(tmp_path: Path) -> None:
    """After an exception, the context manager waits until the program has exited."""
    supervised = SupervisedCommand(tmp_path / "pid")
    program = subprocess.Popen(supervised.command(["sleep", "300"]))
    assert wait_until(lambda: list(supervise.descendants(program.pid)))
    with pytest.raises(ValueError, match="a listener failed"), supervised:
        raise ValueError("a listener failed")
    assert not Path("/proc", str(program.pid)).exists()


def test_the_exit_code_of_the_program_is_returned(tmp_path: Path) -> None:
    """The supervisor returns the exit code of its program."""
    command = SupervisedCommand(tmp_path / "pid").command(["sh", "-c", "exit 4"])
    assert subprocess.run(command, check=False).returncode == 4
