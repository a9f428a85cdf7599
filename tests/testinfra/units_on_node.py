"""Print the state of systemd units as JSON. Runs on the nodes, once for all units that the tests ask for."""

import json
import pwd
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from cluster_cli.nodes.systemd import ask, at_boot, properties

Names = list[str]
PROPERTIES = "Unit.Id", "Unit.ActiveState", "Service.MainPID"
RATED = re.compile(r"exposure level for (\S+): .*")


def main(request: dict[str, Names]) -> None:
    """Print for each kind of question the lines about each unit: {"state": {unit: [active state, ...]}, ...}."""
    state, sandbox, account = request["state"], request["sandbox"], request["account"]
    names = sorted({*state, *sandbox, *account})
    shown = dict(zip(names, properties([*map(full, names)], PROPERTIES), strict=True))
    boot = dict(zip(state, ask(at_boot(full(name)) for name in state), strict=True))
    ratings, workers = dict(rated(sandbox)), children()
    print(
        json.dumps(
            {
                "state": {name: [shown[name]["ActiveState"], boot[name] or "not-found"] for name in state},
                "sandbox": {
                    name: [ratings.get(shown[name]["Id"], ""), *accounts(shown[name]["MainPID"], workers)]
                    for name in sandbox
                },
                "account": {name: [account_of(str(shown[name]["MainPID"]))] for name in account},
            }
        )
    )


def output(*words: str) -> str:
    """Return what a program prints."""
    return subprocess.run(words, capture_output=True, text=True).stdout  # noqa: PLW1510


def full(name: str) -> str:
    """Return the name of a unit with its type."""
    return name if "." in name else f"{name}.service"


def rated(names: Names) -> Iterator[tuple[str, str]]:
    """Yield the line with the exposure of each unit, by the unit's id."""
    text = output("systemd-analyze", "--no-pager", "security", *names) if names else ""
    yield from ((found[1], found[0]) for found in RATED.finditer(text))


def children() -> dict[int, Names]:
    """Return the IDs of the child processes of every process, as strings."""
    found: dict[int, Names] = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            parent = path.read_text(errors="replace").rpartition(")")[2].split()[1]
            found.setdefault(int(parent), []).append(path.parent.name)
    return found


def accounts(main_process: int, workers: dict[int, Names]) -> Names:
    """Return the accounts of a service's processes below its main process, two levels deep."""
    first = workers.get(main_process, []) if main_process else []
    second = [pid for each in first for pid in workers.get(int(each), [])]
    return sorted({account_of(pid) for pid in [*first, *second]} - {""})


def account_of(pid: str) -> str:
    """Return the effective account of a process, empty if it has ended."""
    with suppress(OSError):
        lines = Path("/proc", pid, "status").read_text(errors="replace").splitlines()
        uid = next(line.split()[2] for line in lines if line.startswith("Uid:"))
        return pwd.getpwuid(int(uid)).pw_name
    return ""


main(json.loads(sys.argv[1]))
