"""No process of a run is left on the control machine, however the run ends."""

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
from cluster_cli.runs.leftovers import MARK, Supervised, environment_of

# Workers that have their own sessions, like those of Ansible. One of them is an orphan.
WORKERS = "setsid sh -c 'sleep 300 & exec sleep 300' & sh -c 'setsid sleep 300 &' ; echo ready; exec sleep 300"
PARENT = """
import subprocess, sys
from pathlib import Path
from cluster_cli.runs.leftovers import Supervised
subprocess.run(Supervised(Path(sys.argv[1])).command(["sh", "-c", sys.argv[2]]))
"""


def until(condition: Callable[[], object]) -> bool:
    """Wait up to ten seconds for a condition, and return whether it became true."""
    end = time.monotonic() + 10
    while not condition() and time.monotonic() < end:
        time.sleep(0.02)
    return bool(condition())


class Begun:
    """A parent, its supervisor, and a program with workers."""

    def __init__(self, state: Path) -> None:
        self.pid_file = state / "pid"
        self.mark = f"{MARK}={state}/runs/one"
        words = [sys.executable, "-c", PARENT, str(self.pid_file), WORKERS]
        environment = {**os.environ, MARK: f"{state}/runs/one"}
        self.parent = subprocess.Popen(words, env=environment, stdout=subprocess.PIPE)
        assert self.parent.stdout
        assert self.parent.stdout.readline() == b"ready\n"

    def left(self) -> list[int]:
        """Return the processes with the mark, except the parent."""
        found = (pid for pid, _ in supervise.parents() if self.mark.encode() in environment_of(pid))
        return [pid for pid in found if pid != self.parent.pid]


@pytest.fixture
def begun(tmp_path: Path) -> Iterator[Begun]:
    found = Begun(tmp_path)
    assert until(lambda: len(found.left()) == 5)
    yield found
    found.parent.kill()
    for pid in found.left():  # they would keep the output open for five minutes
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    found.parent.communicate()


def test_nothing_is_left_of_a_killed_parent(begun: Begun) -> None:
    """The supervisor ends all workers after `cluster` was killed with SIGKILL."""
    os.kill(begun.parent.pid, signal.SIGKILL)
    assert until(lambda: not begun.left())


def test_no_process_is_left_after_sigterm(begun: Begun) -> None:
    """The supervisor ends all workers on SIGTERM."""
    assert Supervised(begun.pid_file).stop()
    assert until(lambda: not begun.left())


def test_the_next_run_ends_remaining_processes(begun: Begun, tmp_path: Path) -> None:
    """If the supervisor was killed, too, the next holder of the lock ends the remaining processes."""
    os.kill(int(begun.pid_file.read_text()), signal.SIGKILL)
    os.kill(begun.parent.pid, signal.SIGKILL)
    begun.parent.wait()
    assert begun.left()
    with lock.held(tmp_path / "lock", "up"):
        assert until(lambda: not begun.left())


def test_an_exception_ends_the_program(tmp_path: Path) -> None:
    """The context waits for the end of the program after an exception."""
    supervised = Supervised(tmp_path / "pid")
    program = subprocess.Popen(supervised.command(["sleep", "300"]))
    assert until(lambda: list(supervise.descendants(program.pid)))
    with pytest.raises(ValueError, match="a listener failed"), supervised:
        raise ValueError("a listener failed")
    assert not Path("/proc", str(program.pid)).exists()


def test_the_exit_code_is_the_programs(tmp_path: Path) -> None:
    """The supervisor returns the exit code of its program."""
    command = Supervised(tmp_path / "pid").command(["sh", "-c", "exit 4"])
    assert subprocess.run(command, check=False).returncode == 4
