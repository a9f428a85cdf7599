"""Print the state of systemd units as JSON. This program runs once on each node, for all units."""

import json
import pwd
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from cluster_node.base.systemd_bus import (
    call_methods,
    is_enabled_call,
    properties,
)

Names = list[str]
PROPERTIES = "Unit.Id", "Unit.ActiveState", "Service.MainPID"
RATING = re.compile(r"exposure level for (\S+): .*")


def main(request: dict[str, Names]) -> None:
    """Print the answers by kind of question and by unit: {"state": {unit: [active state, ...]}, ...}."""
    state, sandbox, account = request["state"], request["sandbox"], request["account"]
    names = sorted({*state, *sandbox, *account})
    units = dict(zip(names, properties([*map(full_name, names)], PROPERTIES), strict=True))
    boot = dict(zip(state, call_methods(is_enabled_call(full_name(name)) for name in state), strict=True))
    ratings, workers = dict(exposure_ratings(sandbox)), child_processes()
    print(
        json.dumps(
            {
                "state": {name: [units[name]["ActiveState"], boot[name] or "not-found"] for name in state},
                "sandbox": {
                    name: [ratings.get(units[name]["Id"], ""), *worker_accounts(units[name]["MainPID"], workers)]
                    for name in sandbox
                },
                "account": {name: [account_of(str(units[name]["MainPID"]))] for name in account},
            }
        )
    )


def command_output(*args: str) -> str:
    """Run a program, and return its standard output."""
    return subprocess.run(args, capture_output=True, text=True).stdout  # noqa: PLW1510


def full_name(name: str) -> str:
    """Return the name of a unit with its type suffix. The default is ".service"."""
    return name if "." in name else f"{name}.service"


def exposure_ratings(names: Names) -> Iterator[tuple[str, str]]:
    """Yield the line with the exposure of each unit, by the unit's id."""
    text = command_output("systemd-analyze", "--no-pager", "security", *names) if names else ""
    yield from ((match[1], match[0]) for match in RATING.finditer(text))


def child_processes() -> dict[int, Names]:
    """Return the IDs of the child processes of every process, as strings."""
    by_parent: dict[int, Names] = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            parent = path.read_text(errors="replace").rpartition(")")[2].split()[1]
            by_parent.setdefault(int(parent), []).append(path.parent.name)
    return by_parent


def worker_accounts(main_process: int, workers: dict[int, Names]) -> Names:
    """Return the accounts of the children and grandchildren of a service's main process."""
    first = workers.get(main_process, []) if main_process else []
    second = [pid for child in first for pid in workers.get(int(child), [])]
    return sorted({account_of(pid) for pid in [*first, *second]} - {""})


def account_of(pid: str) -> str:
    """Return the effective account of a process, or "" if the process has exited."""
    with suppress(OSError):
        lines = Path("/proc", pid, "status").read_text(errors="replace").splitlines()
        uid = next(line.split()[2] for line in lines if line.startswith("Uid:"))
        return pwd.getpwuid(int(uid)).pw_name
    return ""


main(json.loads(sys.argv[1]))
