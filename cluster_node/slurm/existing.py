"""Report what this machine has of any Slurm. The argument is the IDs of the users that it is to get, as JSON."""

import grp
import json
import os
import pwd
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

CONFIGS = ("/etc/slurm/slurm.conf", "/etc/slurm-llnl/slurm.conf", "/usr/local/etc/slurm.conf")
OWN_MARK = "# Written by cluster"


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


def main() -> None:
    """Print the report as JSON."""
    texts = {path: Path(path).read_text(errors="replace") for path in CONFIGS if os.path.exists(path)}
    own = "".join(text for text in texts.values() if text.startswith(OWN_MARK))
    controls = os.path.lexists("/run/systemd/units/invocation:slurmctld.service")
    report = {
        "foreign": next((path for path, text in texts.items() if not text.startswith(OWN_MARK)), ""),
        "conflicts": list(conflicts(json.loads(sys.argv[1]))),
        "state": "".join(re.findall(r"(?m)^StateSaveLocation=(.*)$", own)) if controls else "",
        "runs_jobs": bool(own) and runs_jobs(),
    }
    print(json.dumps(report))
