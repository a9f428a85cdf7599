"""Run a program, and stop all processes that it leaves behind.

Usage: python supervise.py PARENT PROGRAM [ARGUMENT...], where PARENT is the process that starts this one.

Ansible's workers and Mitogen create their own process sessions. So they are not in the process group of the
program, and outlive it. The kernel reparents such orphans to this process (PR_SET_CHILD_SUBREAPER, prctl(2)). This
process stops them in three cases: the program has ended, SIGTERM arrives, or PARENT dies.

Shared SSH connections are not stopped: others may use them, and they end by themselves.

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
PATIENCE_SECONDS = 5  # time for remaining processes to end by themselves
LONGEST_PAUSE_SECONDS = 0.1  # polling is needed, because only a direct child sends SIGCHLD when it ends
KILL_SECONDS = 10  # then give up: a process that waits for a failed disk cannot be killed
SHARED_CONNECTION = b"[mux]"  # in the process title of OpenSSH's ControlMaster


class Terminated(Exception):  # noqa: N818  # not an error
    """Raised on SIGTERM, to end the program."""


def supervise(parent: int, program: list[str]) -> int:
    """Run the program. Return its exit code after all its processes have ended."""
    ask_kernel(PR_SET_CHILD_SUBREAPER, 1)
    signal.signal(signal.SIGTERM, raise_terminated)
    ask_kernel(PR_SET_PDEATHSIG, signal.SIGTERM)
    if os.getppid() != parent:  # the parent died before the signal was set up
        return 128 + signal.SIGTERM
    try:
        code = exit_code_of(start(program))
        await_descendants(PATIENCE_SECONDS)
    except Terminated:
        code = 128 + signal.SIGTERM
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    kill_descendants(KILL_SECONDS)
    return code


def raise_terminated(_signal: int, _frame: object) -> None:
    """Handle SIGTERM."""
    raise Terminated


def ask_kernel(option: int, value: int) -> None:
    """Call prctl(2)."""
    ctypes.CDLL(None).prctl(option, value, 0, 0, 0)


def start(program: list[str]) -> int:
    """Start the program as a child that dies with this process. Return its process id."""
    if child := os.fork():
        return child
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    ask_kernel(PR_SET_PDEATHSIG, signal.SIGKILL)
    try:
        os.execvp(program[0], program)  # noqa: S606
    except OSError as error:
        print(f"ERROR: {program[0]}: {error.strerror}", file=sys.stderr, flush=True)
        os._exit(127)


def exit_code_of(child: int) -> int:
    """Wait for a child, and reap orphans meanwhile. Return its exit code as a shell does."""
    while True:
        pid, status = os.wait()
        if pid == child:
            code = os.waitstatus_to_exitcode(status)
            return code if code >= 0 else 128 - code


def await_descendants(seconds: float) -> None:
    """Wait for the remaining processes to end by themselves.

    The process list is read again only when a child ends or after a pause, because reading it is slow on a
    machine that runs a lab.
    """
    end = monotonic() + seconds
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    while list(descendants(os.getpid())) and monotonic() < end:
        signal.sigtimedwait([signal.SIGCHLD], LONGEST_PAUSE_SECONDS)
        reap()


def kill_descendants(seconds: float) -> None:
    """Kill the remaining processes, repeatedly if necessary."""
    end = monotonic() + seconds
    while (left := list(descendants(os.getpid()))) and monotonic() < end:
        for pid in left:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        reap()
        sleep(0.01)


def reap() -> None:
    """Collect the exit codes of ended children."""
    with suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass


def descendants(ancestor: int) -> Iterator[int]:
    """Yield the descendants of a process, except shared SSH connections and their children."""
    children: dict[int, list[int]] = {}
    for pid, parent in parents():
        children.setdefault(parent, []).append(pid)
    found = list(children.get(ancestor, ()))
    while found:
        pid = found.pop()
        if not is_shared_connection(pid):
            yield pid
            found += children.get(pid, ())


def parents() -> Iterator[tuple[int, int]]:
    """Yield every process with its parent, from /proc/PID/stat (proc(5))."""
    for entry in Path("/proc").iterdir():
        if entry.name.isdecimal():
            with suppress(OSError):
                fields = (entry / "stat").read_text(errors="replace").rpartition(")")[2].split()
                yield int(entry.name), int(fields[1])


def is_shared_connection(pid: int) -> bool:
    """Return whether a process is an OpenSSH ControlMaster in the background."""
    try:
        return SHARED_CONNECTION in Path("/proc", str(pid), "cmdline").read_bytes()
    except OSError:
        return False


if __name__ == "__main__":
    sys.exit(supervise(int(sys.argv[1]), sys.argv[2:]))
