"""Write, test and restore snapshots of ZooKeeper. Usage: zookeeper-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove (the restore test) and put (cluster_cli/contract/snapshots.py). A snapshot
consists of one member's files: ZooKeeper's own snapshot files, which it writes while data changes, and the
transaction logs that make them consistent.
"""

import json
import shutil
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import execute
from cluster_node.zookeeper import samples
from cluster_node.zookeeper.client import ROOT, Client
from cluster_node.zookeeper.membership import new_members
from cluster_node.zookeeper.server import DATA, settings_of_node, write_members
from cluster_node.zookeeper.temporary_server import TemporaryServer

FILES, ABOUT = "version-2", "about.json"
EPOCHS = ("acceptedEpoch", "currentEpoch")  # files with the epoch, which numbers the leader elections
ELECTIONS = 10  # a restore adds this to the epoch, to cover elections held while the members were stopping
SECONDS = 60.0


def here() -> Client:
    """Return a session with this member, with all rights."""
    settings = settings_of_node()
    client = Client(settings, settings["node"], SECONDS)
    client.log_in(ROOT, settings["password"])
    return client


def count() -> int:
    """Return the number of keys."""
    with here() as member:
        return samples.count(member)


def write(folder: str) -> None:
    """Copy this member's files to a directory, with digests of sampled values that did not change meanwhile."""
    with here() as member:
        before = samples.sample(member, samples.some_keys(member))
        copy = Path(folder, FILES)
        copy.mkdir()
        names = needed([path.name for path in (DATA / FILES).iterdir()])
        run("cp", "--sparse=always", *(f"{DATA / FILES / name}" for name in names), str(copy))
        after = samples.sample(member, list(before))
    about = {
        "epoch": epoch(DATA / FILES),
        "megabytes": settings_of_node()["memory_megabytes"],
        "values": {key: before[key] for key in before if after.get(key) == before[key]},
    }
    Path(folder, ABOUT).write_text(json.dumps(about), encoding="utf-8")


def needed(names: Iterable[str]) -> list[str]:
    """Return the last two snapshot files (the last may be incomplete), and the logs since the older one."""
    files = sorted((int(name.split(".")[1], 16), name) for name in names if name.startswith(("snapshot.", "log.")))
    kept = [file for file in files if file[1].startswith("snapshot.")][-2:]
    logs = [file for file in files if file[1].startswith("log.")]
    earlier = [file for file in logs if file[0] <= kept[0][0]][-1:]
    return [name for _, name in (*kept, *earlier, *(file for file in logs if file[0] > kept[0][0]))]


def epoch(folder: Path) -> int:
    """Return the highest epoch that the files in a directory record."""
    found = [folder / name for name in EPOCHS]
    return max((int(path.read_text(encoding="utf-8")) for path in found if path.exists()), default=0)


def prove(folder: str) -> dict[str, int]:
    """Start a server on a snapshot, and compare the sampled values. Raises RefusedError if one differs."""
    about = read_json(f"{folder}/{ABOUT}")
    expected = {key: tuple(row) for key, row in about["values"].items()}
    with TemporaryServer(folder, about["megabytes"]) as server:
        entries, found = samples.count(server), samples.sample(server, list(expected))
    if wrong := sum(1 for key in expected if found.get(key) != expected[key]):
        raise RefusedError(f"{wrong} values are missing in the snapshot, or differ")
    return {"entries": entries, "compared": len(found)}


def put(folder: str, target: str) -> None:
    """Create this member's data below `target` from a snapshot. The restored members form a new ensemble.

    The next leader gets a higher epoch than all earlier ones. Otherwise, clients would reject the new ensemble.
    """
    data = Path(f"{target}{DATA}")
    write_members(data, *new_members(settings_of_node()))
    shutil.move(f"{folder}/{FILES}", data)
    last = max(read_json(f"{folder}/{ABOUT}")["epoch"], epoch(DATA / FILES))
    for name in EPOCHS:
        (data / FILES / name).write_text(str(last + ELECTIONS), encoding="utf-8")


STEPS: Mapping[str, Callable[..., Any]] = {"count": count, "write": write, "prove": prove, "put": put}


def main() -> None:
    """Execute the step in the arguments."""
    execute(__doc__, STEPS)
