"""Faults of a job, such as a backup. The list `units` of each request has the full name of the job's unit."""

import fcntl
import os
import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from fnmatch import fnmatch
from typing import Any

from cluster_node.base.commands import run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.drill import files, units

JOB_SECONDS = 1.0  # how long a job works before it is killed
DROP_IN = "/run/systemd/system/{job}.d/cluster-drill.conf"
Request = Mapping[str, Any]


def interrupt(request: Request) -> None:
    """Start a job, and kill it while it works. Raises RefusedError if it is already running."""
    job = idle_job(request)
    run("systemctl", "start", "--no-block", job)
    time.sleep(JOB_SECONDS)
    run("systemctl", "kill", "--signal=KILL", job)


def run_changed(request: Request) -> None:
    """Start a job with a change that no other program sees. Raises RefusedError if the job is already running.

    The request can have the keys:
        path: A file or directory. The job sees an empty directory, as if its file system were not mounted.
        text: What the job sees in the file.
        edit: Instead of `text`, a regular expression and its replacement in the real content.
        offline: If true, the job has no network.
    """
    job = idle_job(request)
    settings = ["[Service]", *changed_settings(request)]
    drop_in = DROP_IN.format(job=job)
    os.makedirs(os.path.dirname(drop_in), exist_ok=True)
    with open(drop_in, "w", encoding="utf-8") as file:
        file.writelines(f"{line}\n" for line in settings)
    run("systemctl", "daemon-reload")
    run("systemctl", "start", "--no-block", job)


def changed_settings(request: Request) -> Iterator[str]:
    """Yield the settings of systemd.exec(5) that make the change."""
    if request.get("offline"):
        yield "PrivateNetwork=yes"
    if not (path := request.get("path")):
        return
    if os.path.isdir(path):
        yield f"BindPaths={files.empty_substitute(path, 'job')}:{path}"
    else:
        text = files.edited(path, *request["edit"]) if "edit" in request else request["text"]
        yield f"BindReadOnlyPaths={files.substitute(path, text, 'job')}:{path}"


def run_unchanged(request: Request) -> None:
    """Start the job again, without the change."""
    [job] = request["units"]
    drop_in = DROP_IN.format(job=job)
    if not os.path.exists(drop_in):  # the fault was refused, or has ended
        return
    run("systemctl", "stop", job)
    os.remove(drop_in)
    with suppress(OSError):  # the directory may have other files
        os.rmdir(os.path.dirname(drop_in))
    run("systemctl", "daemon-reload")
    units.start(request)


def refuse_running(request: Request) -> None:
    """Raise RefusedError if a unit runs that matches the pattern request["jobs"], but not request["except"]."""
    lines = run("systemctl", "list-units", "--state=activating", "--plain", "--no-legend", request["jobs"])
    for job in (line.split()[0] for line in lines.splitlines()):
        if not fnmatch(job, request["except"]):
            raise RefusedError(f"{job} is running; repeat the drill when it has ended")


def idle_job(request: Request) -> str:
    """Return the unit of the job. Raises RefusedError if it is running, or if the request's `lock` is held."""
    job: str = request["units"][0]
    if systemctl("show", "--property=ActiveState", "--value", job).stdout.strip() == "activating":
        raise RefusedError(f"{job} is running, and a drill does not end it")
    try:
        with suppress(FileNotFoundError), open(request.get("lock", ""), "rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError as error:
        raise RefusedError("another backup is running; repeat the drill when it has ended") from error
    return job
