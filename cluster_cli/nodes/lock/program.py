"""Manage the lock of a run on a node. This file is sent to the node's Python, followed by a call of `main`.

The lock is a lease in a file in /run. All times are seconds since the node booted, including suspension
(CLOCK_BOOTTIME, clock_gettime(2)). So the clocks of different machines are never compared, and setting the time
has no effect. The name of an interrupted run stays in the file, so the next run can first stop the processes
that the interrupted run left behind.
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
MARK = "CLUSTER_RUN"  # this environment variable holds the run's name in every process that Ansible starts
Row = dict[str, Any]


def main(request: Row) -> None:
    """Print the reply to a request on one line."""
    print("cluster-lock", json.dumps(answer(request)), flush=True)


def answer(request: Row, place: str = LOCK_FILE) -> Row:
    """Execute a request and return the reply.

    The keys of a request:
        action: "take", "renew", "release", "look" (only check the lock), or "end" (stop the processes of a run).
        run: The name of the run.
        control: The ID of the run's control machine and account.
        owner: Who started the run.
        seconds: The duration of the lease. For "end" and "release", how long to wait for the run's processes.

    The `state` of the reply is "held" (by this run), "taken" (by another run), "free", "absent" (the lock to
    renew is missing) or "unable" (the lock file cannot be used).
    """
    if request["action"] == "end":
        end(request["run"], request["seconds"])
        return {"state": "free"}
    try:
        with open_locked(Path(place)) as file:
            return ACTIONS[request["action"]](request, file, read(file), time.clock_gettime(time.CLOCK_BOOTTIME))
    except OSError as error:
        return {"state": "unable", "why": str(error)}


def take(request: Row, file: TextIO, found: Row, now: float) -> Row:
    """Take the lock, unless a run from another machine or account holds it.

    A lock from the same machine and account can be taken over: its run must have ended, because the control
    machine has a lock of its own that allows only one run at a time. In the reply, `interrupted` names the
    previous run if it did not end properly, and `remaining` lists its commands that still run on this node.
    """
    if held_elsewhere(request, found, now):
        return taken(found, now)
    write(file, request, now, now)
    before = found.get("run", "")
    return {"state": "held", "interrupted": before, "remaining": commands_of(before)}


def renew(request: Row, file: TextIO, found: Row, now: float) -> Row:
    """Extend the lock.

    The lock is missing if the node restarted, or if another run took and released it meanwhile. A missing lock is
    taken again only if the request sets `again`. The caller sets `again` if its lease is still valid,
    because then only a restart can have removed the lock.
    """
    if found and found["run"] != request["run"]:
        return taken(found, now)
    if not found and not request["again"]:
        return {"state": "absent"}
    write(file, request, found.get("since", now), now)
    return {"state": "held"}


def release(request: Row, file: TextIO, found: Row, now: float) -> Row:
    """Release the lock. Remaining commands of the run are stopped in the background."""
    if found.get("run") != request["run"]:
        return {"state": "free"}
    if left := commands_of(request["run"]):
        write(file, {**request, "seconds": 0}, found["since"], now)
        in_background(lambda: end(request["run"], request["seconds"]))
    else:
        Path(file.name).unlink()
    return {"state": "free", "remaining": left}


def look(request: Row, file: TextIO, found: Row, now: float) -> Row:
    """Check whether a run from another machine or account holds the lock, without taking it."""
    if held_elsewhere(request, found, now):
        return taken(found, now)
    if not found:
        Path(file.name).unlink()
    return {"state": "free"}


ACTIONS: dict[str, Callable[[Row, TextIO, Row, float], Row]] = {
    "take": take,
    "renew": renew,
    "release": release,
    "look": look,
}


def held_elsewhere(request: Row, found: Row, now: float) -> bool:
    """Return whether a run from another machine or account holds the lock."""
    return bool(found) and found["until"] > now and found["control"] != request["control"]


def taken(found: Row, now: float) -> Row:
    """Return the owner of the lock, its age, and the time until it expires, in seconds."""
    times = {"age": round(now - found["since"]), "ends_in": round(max(0, found["until"] - now))}
    return {"state": "taken", "owner": found["owner"], **times}


def open_locked(place: Path) -> TextIO:
    """Open and lock the file. If it was removed meanwhile, open the new one."""
    while True:
        file = place.open("a+")
        fcntl.flock(file, fcntl.LOCK_EX)
        with suppress(FileNotFoundError):
            if os.path.samestat(os.fstat(file.fileno()), place.stat()):
                return file
        file.close()


def read(file: TextIO) -> Row:
    """Return the content of the file; empty if it is invalid."""
    file.seek(0)
    with suppress(TypeError, ValueError):
        found = json.load(file)
        if {"run", "control", "owner", "since", "until"} <= set(found):
            return dict(found)
    return {}


def write(file: TextIO, request: Row, since: float, now: float) -> None:
    """Write the lease to the file."""
    known = {key: request[key] for key in ("run", "control", "owner")}
    file.truncate(0)  # it is open for appending
    file.write(json.dumps({**known, "since": since, "until": now + request["seconds"]}))
    file.flush()


def processes(run: str) -> list[Path]:
    """Return the /proc directories of the processes that a run started here."""
    mark = f"\0{MARK}={run}\0".encode()
    found = []
    for entry in Path("/proc").iterdir() if run else ():
        with suppress(OSError):
            if entry.name.isdecimal() and mark in b"\0" + (entry / "environ").read_bytes() + b"\0":
                found.append(entry)
    return found


def commands_of(run: str) -> list[str]:
    """Return the command lines of the processes that a run started here."""
    found = []
    for entry in processes(run):
        with suppress(OSError):
            found.append((entry / "cmdline").read_text(errors="replace").replace("\0", " ").strip()[:80])
    return [command for command in found if command]


def end(run: str, seconds: float) -> None:
    """Wait up to `seconds` for the processes of a run. Then terminate them, and kill them ten seconds later."""
    for number, patience in ((0, seconds), (signal.SIGTERM, 10), (signal.SIGKILL, 5)):
        for entry in processes(run):
            with suppress(ProcessLookupError):
                os.kill(int(entry.name), number)
        limit = time.monotonic() + patience
        while processes(run) and time.monotonic() < limit:
            time.sleep(0.2)


def in_background(work: Callable[[], None]) -> None:
    """Run a function in a process that continues after the connection is closed."""
    if os.fork():
        return
    os.setsid()
    nowhere = os.open(os.devnull, os.O_RDWR)
    for number in (0, 1, 2):
        os.dup2(nowhere, number)
    os.closerange(3, 256)  # includes the lock file
    try:
        work()
    finally:
        os._exit(0)
