"""Run a program, and stop all processes that it leaves behind.

Usage: python supervise.py PARENT PROGRAM [ARGUMENT...], where PARENT is the ID of the parent process.

Ansible's workers and Mitogen create their own process sessions. They are therefore outside the process group of
PROGRAM, and can outlive PROGRAM. The kernel makes this supervisor the parent of such orphans
(PR_SET_CHILD_SUBREAPER, prctl(2)). The supervisor stops them in three cases: PROGRAM exits, SIGTERM arrives, or
PARENT dies.

Shared SSH connections are not stopped, because other programs might be using them. They exit by themselves.

This file uses only the standard library, so that it starts in a few milliseconds.
"""

import ctypes
import os
import signal
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from time import monotonic, sleep

PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36  # linux/prctl.h
GRACE_SECONDS = 5  # time for the remaining processes to exit by themselves
POLL_SECONDS = 0.1  # descendants must be polled, because SIGCHLD reports only the exit of a direct child
KILL_SECONDS = 10  # give up after this time, because a process that waits for a failed disk cannot be killed
SHARED_CONNECTION = b"[mux]"  # in the process title of OpenSSH's ControlMaster


class Terminated(Exception):  # noqa: N818  # not an error
    """Raised on SIGTERM, to stop the program."""


def supervise(parent: int, program: list[str]) -> int:
    """Run the program. Return its exit code after all its processes have exited."""
    call_prctl(PR_SET_CHILD_SUBREAPER, 1)
    signal.signal(signal.SIGTERM, raise_terminated)
    call_prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    if os.getppid() != parent:  # the parent died before the signal was set up
        return 128 + signal.SIGTERM
    try:
        code = wait_for_child(start_child(program))
        wait_for_descendants(GRACE_SECONDS)
    except Terminated:
        code = 128 + signal.SIGTERM
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    kill_descendants(KILL_SECONDS)
    return code


def raise_terminated(_signal: int, _frame: object) -> None:
    """Handle SIGTERM."""
    raise Terminated


def call_prctl(option: int, value: int) -> None:
    """Call prctl(2)."""
    ctypes.CDLL(None).prctl(option, value, 0, 0, 0)


def start_child(program: list[str]) -> int:
    """Start the program as a child that dies with this process. Return its process ID."""
    if child := os.fork():
        return child
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    call_prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    try:
        os.execvp(program[0], program)  # noqa: S606
    except OSError as error:
        print(f"ERROR: {program[0]}: {error.strerror}", file=sys.stderr, flush=True)
        os._exit(127)


def wait_for_child(child: int) -> int:
    """Wait for a child, and reap orphans meanwhile. Return the child's exit code as a shell reports it."""
    while True:
        pid, status = os.wait()
        if pid == child:
            code = os.waitstatus_to_exitcode(status)
            return code if code >= 0 else 128 - code


def wait_for_descendants(seconds: float) -> None:
    """Wait for the remaining processes to exit by themselves.

    Reading the process list is slow on a machine that runs a lab (a test cluster in local containers). The list is
    therefore read again only when a child exits, or after POLL_SECONDS.
    """
    deadline = monotonic() + seconds
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    while remaining_processes() and monotonic() < deadline:
        signal.sigtimedwait([signal.SIGCHLD], POLL_SECONDS)
        reap()


def kill_descendants(seconds: float) -> None:
    """Kill the remaining processes, repeatedly if necessary."""
    deadline = monotonic() + seconds
    while (remaining := remaining_processes()) and monotonic() < deadline:
        for pid in remaining:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        reap()
        sleep(0.01)


def reap() -> None:
    """Collect the exit codes of children that have exited."""
    with suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass


def remaining_processes() -> list[int]:
    """Return the processes that this supervisor must stop."""
    return list(descendants(os.getpid())) if has_children() else []


def descendants(ancestor: int) -> Iterator[int]:
    """Yield the descendants of a process, except shared SSH connections and their children."""
    children: dict[int, list[int]] = {}
    for pid, parent in process_parents():
        children.setdefault(parent, []).append(pid)
    pending = list(children.get(ancestor, ()))
    while pending:
        pid = pending.pop()
        if not is_shared_connection(pid):
            yield pid
            pending += children.get(pid, ())


def has_children() -> bool:
    """Return whether this process has a child. This is much faster than reading the process list."""
    try:
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def process_ids() -> list[int]:
    """Return the IDs of all processes."""
    return [int(entry.name) for entry in os.scandir("/proc") if entry.name.isdecimal()]


def process_parents() -> Iterator[tuple[int, int]]:
    """Yield the ID and the parent's ID of every process, from /proc/PID/stat (proc(5))."""
    for pid in process_ids():
        with suppress(OSError):
            yield pid, int(Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[1])


def is_shared_connection(pid: int) -> bool:
    """Return whether a process is an OpenSSH ControlMaster in the background."""
    try:
        return SHARED_CONNECTION in Path("/proc", str(pid), "cmdline").read_bytes()
    except OSError:
        return False


if __name__ == "__main__":
    sys.exit(supervise(int(sys.argv[1]), sys.argv[2:]))
