"""Inject faults into a job, such as a backup. In each request, `units` holds the full name of the job's unit."""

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

JOB_SECONDS = 1.0  # how long a job runs before it is killed
DROP_IN = "/run/systemd/system/{job}.d/cluster-drill.conf"
Request = Mapping[str, Any]


def interrupt(request: Request) -> None:
    """Start a job, and kill it while it runs. Raises RefusedError if the job is already running."""
    job = require_idle_job(request)
    run("systemctl", "start", "--no-block", job)
    time.sleep(JOB_SECONDS)
    run("systemctl", "kill", "--signal=KILL", job)


def run_altered(request: Request) -> None:
    """Start a job in an altered environment that only the job sees. Raises RefusedError if the job already runs.

    The request can have the keys:
        path: A file or directory. A directory appears empty to the job, as if its file system were not mounted.
        text: If `path` is a file, the content that the job sees in it.
        edit: An alternative to `text`. A regular expression and its replacement, applied to the real content.
        offline: If true, the job has no network.
    """
    job = require_idle_job(request)
    settings = ["[Service]", *altered_settings(request)]
    drop_in = DROP_IN.format(job=job)
    os.makedirs(os.path.dirname(drop_in), exist_ok=True)
    with open(drop_in, "w", encoding="utf-8") as file:
        file.writelines(f"{line}\n" for line in settings)
    run("systemctl", "daemon-reload")
    run("systemctl", "start", "--no-block", job)


def altered_settings(request: Request) -> Iterator[str]:
    """Yield the unit settings that alter the job's environment (see systemd.exec(5))."""
    if request.get("offline"):
        yield "PrivateNetwork=yes"
    if not (path := request.get("path")):
        return
    if os.path.isdir(path):
        yield f"BindPaths={files.make_empty_substitute(path, 'job')}:{path}"
    else:
        text = files.edited_text(path, *request["edit"]) if "edit" in request else request["text"]
        yield f"BindReadOnlyPaths={files.write_substitute(path, text, 'job')}:{path}"


def run_normally(request: Request) -> None:
    """Start the job again in its normal environment."""
    [job] = request["units"]
    drop_in = DROP_IN.format(job=job)
    if not os.path.exists(drop_in):  # the fault was refused, or has ended
        return
    run("systemctl", "stop", job)
    os.remove(drop_in)
    with suppress(OSError):  # the directory may contain other files
        os.rmdir(os.path.dirname(drop_in))
    run("systemctl", "daemon-reload")
    units.start(request)


def refuse_if_running(request: Request) -> None:
    """Raise RefusedError if a running job matches the pattern request["jobs"] but not request["except"]."""
    lines = run("systemctl", "list-units", "--state=activating", "--plain", "--no-legend", request["jobs"])
    for job in (line.split()[0] for line in lines.splitlines()):
        if not fnmatch(job, request["except"]):
            raise RefusedError(f"{job} is running; repeat the drill when it has ended")


def require_idle_job(request: Request) -> str:
    """Return the job's unit. Raises RefusedError if the job is running, or if the request's `lock` is held."""
    job: str = request["units"][0]
    if systemctl("show", "--property=ActiveState", "--value", job).stdout.strip() == "activating":
        raise RefusedError(f"{job} is already running, and a drill will not stop it")
    try:
        with suppress(FileNotFoundError), open(request.get("lock", ""), "rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError as error:
        raise RefusedError("another backup is running; repeat the drill when it has ended") from error
    return job
