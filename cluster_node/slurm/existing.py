"""Report what this machine has of any Slurm.

The arguments are JSON: the IDs of the users that it is to get, and the nodes of each partition.
"""

import grp
import json
import os
import pwd
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

CONFIGS = ("/etc/slurm/slurm.conf", "/etc/slurm-llnl/slurm.conf", "/usr/local/etc/slurm.conf")
OWN_MARK, USER_MARK = "# Written by cluster", "cluster Slurm user"
SECONDS = 45  # for all questions to the controller; the inspection of a node has twice as long
AT_WORK = "--states=RUNNING,SUSPENDED,CONFIGURING"


def conflicts(users: dict[str, int]) -> Iterator[str]:
    """Yield each account and group that has only the name, or only the ID, of one of these users."""
    for name, uid in users.items():
        for kind, by_name, by_id in (("user", pwd.getpwnam, pwd.getpwuid), ("group", grp.getgrnam, grp.getgrgid)):
            with suppress(KeyError):
                if (other := by_name(name)[2]) != uid:
                    yield f"the {kind} {name} has the ID {other}"
                break
            with suppress(KeyError):
                yield f"the ID {uid} belongs to the {kind} {by_id(uid)[0]}"


def runs_jobs() -> bool:
    """Return whether a step of a job runs here."""
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            if path.read_bytes().startswith(b"slurmstepd: ["):
                return True
    return False


def ask(deadline: float, *args: str) -> list[list[str]]:
    """Return the words of each line that a command of Slurm prints. Raises OSError or SubprocessError."""
    command, seconds = [*args, "--all", "--noheader"], deadline - time.monotonic()
    done = subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=True)
    return [line.split() for line in done.stdout.splitlines()]


def endangered_jobs(config: str, wanted: dict[str, list[str]]) -> dict[str, object]:
    """Return the ID and user of the jobs that each partition would lose; None if the controller does not say."""
    jobs: dict[str, object] = {}
    deadline = time.monotonic() + SECONDS
    try:
        members = ask(deadline, "sinfo", "--Node", "--format=%R %N")
    except (OSError, subprocess.SubprocessError):
        return {name: None for name in re.findall(r"(?m)^PartitionName=(\S+)", config) if name not in wanted}
    for name in re.findall(r"(?m)^PartitionName=(\S+)", config):
        leaving = {node for partition, node in members if partition == name} - {*wanted.get(name, ())}
        if name not in wanted or leaving:
            only = [f"--nodelist={','.join(sorted(leaving))}", AT_WORK] if name in wanted else []
            try:
                jobs[name] = ask(deadline, "squeue", f"--partition={name}", *only, "--format=%i %u")
            except (OSError, subprocess.SubprocessError):
                jobs[name] = None
    return jobs


def moving_users(users: dict[str, int]) -> list[str]:
    """Return the users who are being removed, or who return."""
    marks = {True: f"former {USER_MARK}", False: USER_MARK}
    return [it.pw_name for it in pwd.getpwall() if it.pw_gecos == marks[it.pw_name in users]]


def jobs_of_leaving(users: dict[str, int]) -> list[list[str]]:
    """Return the ID and user of each job whose user is being removed. Without a controller, there are none."""
    ids = [str(it.pw_uid) for it in pwd.getpwall() if it.pw_gecos == USER_MARK and it.pw_name not in users]
    with suppress(OSError, subprocess.SubprocessError):
        return ask(time.monotonic() + 20, "squeue", f"--users={','.join(ids)}", "--format=%i %u") if ids else []
    return []


def main() -> None:
    """Print the report as JSON."""
    texts = {path: Path(path).read_text(errors="replace") for path in CONFIGS if os.path.exists(path)}
    own = "".join(text for text in texts.values() if text.startswith(OWN_MARK))
    controls = os.path.lexists("/run/systemd/units/invocation:slurmctld.service")
    partitions, is_controller = json.loads(sys.argv[2]), os.path.exists("/etc/slurm/slurmdbd.conf")
    report = {
        "foreign": next((path for path, text in texts.items() if not text.startswith(OWN_MARK)), ""),
        "conflicts": list(conflicts(json.loads(sys.argv[1]))),
        "state": "".join(re.findall(r"(?m)^StateSaveLocation=(.*)$", own)) if controls else "",
        "runs_jobs": bool(own) and runs_jobs(),
        "jobs": endangered_jobs(own, partitions) if partitions and own and is_controller else {},
        "moving_users": moving_users(json.loads(sys.argv[1])) if partitions and is_controller else [],
        "jobs_of_leaving": jobs_of_leaving(json.loads(sys.argv[1])) if partitions and is_controller else [],
    }
    print(json.dumps(report))
