"""Manage the lock that a run (one execution of a `cluster` command) holds on a node.

The source of this file is sent to Python on the node, with a call to `main` appended.

The lock is a lease: it expires unless the run renews it. It is stored in a file in /run. If a run is interrupted,
its name stays in the file. The next run uses that name to find and stop the processes that are left over.

All times are seconds since the node booted, including time spent suspended (CLOCK_BOOTTIME, clock_gettime(2)). So
the clocks of different machines are never compared, and changing the system time does not affect the lock.
"""

import fcntl
import json
import os
import signal
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, TextIO

LOCK_FILE = "/run/cluster-run.json"
# This environment variable holds the run's name in every process that Ansible starts.
RUN_VARIABLE = "CLUSTER_RUN"
Row = dict[str, Any]


def main(request: Row) -> None:
    """Print the reply to a request on one line."""
    print("cluster-lock", json.dumps(handle_request(request)), flush=True)


def handle_request(request: Row, path: str = LOCK_FILE) -> Row:
    """Execute a request and return the reply.

    The keys of a request:
        action: "take", "renew", "release", "look" (only check the lock), or "end" (stop the processes of a run).
        run: The name of the run.
        control: The ID of the run's control machine and account.
        owner: The user, machine, process and command that started the run.
        seconds: The duration of the lease. For "end" and "release", how long to wait for the run's processes.

    The `state` of the reply is "held" (by this run), "taken" (by another run), "free", "absent" (the lock to
    renew is missing) or "unable" (the lock file cannot be used).
    """
    if request["action"] == "end":
        stop_processes(request["run"], request["seconds"])
        return {"state": "free"}
    try:
        with open_locked(Path(path)) as file:
            return ACTIONS[request["action"]](
                request, file, read_lease(file), time.clock_gettime(time.CLOCK_BOOTTIME)
            )
    except OSError as error:
        return {"state": "unable", "why": str(error)}


def take(request: Row, file: TextIO, lease: Row, now: float) -> Row:
    """Take the lock, unless a run from another machine or account holds it.

    A lock from the same machine and account can be taken over. The run that held it has certainly ended, because
    a separate lock on the control machine allows only one run at a time.

    In the reply, `interrupted` names the previous run if that run did not end properly. `remaining` lists the
    commands of that run that are still running on this node.
    """
    if is_held_elsewhere(request, lease, now):
        return taken_reply(lease, now)
    write_lease(file, request, now, now)
    previous_run = lease.get("run", "")
    return {"state": "held", "interrupted": previous_run, "remaining": running_commands(previous_run)}


def renew(request: Row, file: TextIO, lease: Row, now: float) -> Row:
    """Extend the lock.

    The lock can be missing for two reasons: the node restarted, or another run took the lock and released it.
    Only after a restart is it safe to take the lock again. The caller can rule out another run if its own lease
    has not expired yet, and it then sets `again` in the request. Without `again`, a missing lock is not taken.
    """
    if lease and lease["run"] != request["run"]:
        return taken_reply(lease, now)
    if not lease and not request["again"]:
        return {"state": "absent"}
    write_lease(file, request, lease.get("since", now), now)
    return {"state": "held"}


def release(request: Row, file: TextIO, lease: Row, now: float) -> Row:
    """Release the lock. The run's remaining commands are stopped in the background."""
    if lease.get("run") != request["run"]:
        return {"state": "free"}
    if remaining := running_commands(request["run"]):
        write_lease(file, {**request, "seconds": 0}, lease["since"], now)
        run_in_background(lambda: stop_processes(request["run"], request["seconds"]))
    else:
        Path(file.name).unlink()
    return {"state": "free", "remaining": remaining}


def check(request: Row, file: TextIO, lease: Row, now: float) -> Row:
    """Check whether a run from another machine or account holds the lock. This does not take the lock."""
    if is_held_elsewhere(request, lease, now):
        return taken_reply(lease, now)
    if not lease:
        Path(file.name).unlink()
    return {"state": "free"}


ACTIONS: dict[str, Callable[[Row, TextIO, Row, float], Row]] = {
    "take": take,
    "renew": renew,
    "release": release,
    "look": check,
}


def is_held_elsewhere(request: Row, lease: Row, now: float) -> bool:
    """Return whether a run from another machine or account holds the lock."""
    return bool(lease) and lease["until"] > now and lease["control"] != request["control"]


def taken_reply(lease: Row, now: float) -> Row:
    """Return the "taken" reply, with the lock's owner, its age in seconds, and the seconds until it expires."""
    times = {"age": round(now - lease["since"]), "ends_in": round(max(0, lease["until"] - now))}
    return {"state": "taken", "owner": lease["owner"], **times}


def open_locked(path: Path) -> TextIO:
    """Open and lock the file. If the file was removed in the meantime, open the path again."""
    while True:
        file = path.open("a+")
        fcntl.flock(file, fcntl.LOCK_EX)
        with suppress(FileNotFoundError):
            if os.path.samestat(os.fstat(file.fileno()), path.stat()):
                return file
        file.close()


def read_lease(file: TextIO) -> Row:
    """Return the lease that is stored in the file, or {} if the content is invalid."""
    file.seek(0)
    with suppress(TypeError, ValueError):
        lease = json.load(file)
        if {"run", "control", "owner", "since", "until"} <= set(lease):
            return dict(lease)
    return {}


def write_lease(file: TextIO, request: Row, since: float, now: float) -> None:
    """Write the lease to the file."""
    fields = {key: request[key] for key in ("run", "control", "owner")}
    file.truncate(0)  # the file is in append mode, so no seek is needed
    file.write(json.dumps({**fields, "since": since, "until": now + request["seconds"]}))
    file.flush()


def find_processes(run: str) -> list[Path]:
    """Return the /proc directories of the processes that a run started on this node."""
    marker = f"\0{RUN_VARIABLE}={run}\0".encode()
    directories = []
    for entry in Path("/proc").iterdir() if run else ():
        with suppress(OSError):
            if entry.name.isdecimal() and marker in b"\0" + (entry / "environ").read_bytes() + b"\0":
                directories.append(entry)
    return directories


def running_commands(run: str) -> list[str]:
    """Return the command lines of the processes that a run started on this node."""
    commands = []
    for entry in find_processes(run):
        with suppress(OSError):
            commands.append((entry / "cmdline").read_text(errors="replace").replace("\0", " ").strip()[:80])
    return [command for command in commands if command]


def stop_processes(run: str, seconds: float) -> None:
    """Wait up to `seconds` for a run's processes to exit. Then send SIGTERM, and SIGKILL ten seconds later."""
    for signal_number, timeout in ((0, seconds), (signal.SIGTERM, 10), (signal.SIGKILL, 5)):
        for entry in find_processes(run):
            with suppress(ProcessLookupError):
                os.kill(int(entry.name), signal_number)
        deadline = time.monotonic() + timeout
        while find_processes(run) and time.monotonic() < deadline:
            time.sleep(0.2)


def run_in_background(work: Callable[[], None]) -> None:
    """Run a function in a process that continues after the connection is closed."""
    if os.fork():
        return
    os.setsid()
    devnull = os.open(os.devnull, os.O_RDWR)
    for fd in (0, 1, 2):
        os.dup2(devnull, fd)
    os.closerange(3, 256)  # this also closes the lock file
    try:
        work()
    finally:
        os._exit(0)
