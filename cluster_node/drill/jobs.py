"""Faults of a job, such as a backup. Each request names the job's unit in the list `units`."""

import os
import time
from collections.abc import Mapping
from contextlib import suppress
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


def run_with_wrong_file(request: Request) -> None:
    """Start a job that sees request["text"] in the file request["path"]. All other programs see the real file.

    If the path is a directory, the job sees an empty one, as if its file system were not mounted.
    Raises RefusedError if the job is already running.
    """
    job, path = idle_job(request), request["path"]
    drop_in = DROP_IN.format(job=job)
    os.makedirs(os.path.dirname(drop_in), exist_ok=True)
    with open(drop_in, "w", encoding="utf-8") as file:
        file.write(f"[Service]\n{hiding_setting(path, request['text'])}\n")
    run("systemctl", "daemon-reload")
    run("systemctl", "start", "--no-block", job)


def hiding_setting(path: str, text: str) -> str:
    """Return the setting of systemd.exec(5) that replaces a file with a text, or a directory with an empty one."""
    if os.path.isdir(path):
        return f"BindPaths={files.empty_substitute(path, 'job')}:{path}"
    return f"BindReadOnlyPaths={files.substitute(path, text, 'job')}:{path}"


def run_with_real_file(request: Request) -> None:
    """Start the job again, with the real file."""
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


def idle_job(request: Request) -> str:
    """Return the unit of the job. Raises RefusedError if it is running."""
    job: str = request["units"][0]
    if systemctl("show", "--property=ActiveState", "--value", job).stdout.strip() == "activating":
        raise RefusedError(f"{job} is running, and a drill does not end it")
    return job
