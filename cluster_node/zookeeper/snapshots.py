"""Write, test and restore snapshots of ZooKeeper. Usage: zookeeper-snapshots STEP [FOLDER [TARGET]].

The steps are `count`, `write`, `prove` (the restore test) and `put`. See cluster_cli/contract/snapshots.py.

A snapshot consists of one member's snapshot files and transaction logs. ZooKeeper writes its snapshot files while
the data is changing, so they are consistent only together with the logs.
"""

import json
import shutil
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.zookeeper import samples
from cluster_node.zookeeper.client import ROOT, Client
from cluster_node.zookeeper.membership import initial_members
from cluster_node.zookeeper.server import DATA, settings_of_node, write_members
from cluster_node.zookeeper.temporary_server import TemporaryServer

DATA_SUBFOLDER, METADATA_FILE = "version-2", "about.json"
EPOCH_FILES = ("acceptedEpoch", "currentEpoch")  # files with the epoch, which numbers the leader elections
EPOCH_MARGIN = 10  # a restore adds this to the epoch, to cover elections held while the members were stopping
REPLY_SECONDS = 60.0


def connect_locally() -> Client:
    """Connect to this member, and log in as root, which has all permissions."""
    settings = settings_of_node()
    client = Client(settings, settings["node"], REPLY_SECONDS)
    client.log_in(ROOT, settings["password"])
    return client


def count_keys() -> int:
    """Return the number of keys."""
    with connect_locally() as member:
        return samples.count_keys(member)


def write_snapshot(folder: str) -> None:
    """Copy this member's files to a directory. Add digests of the sampled values that did not change meanwhile."""
    with connect_locally() as member:
        before = samples.sample_values(member, samples.sample_keys(member))
        copy = Path(folder, DATA_SUBFOLDER)
        copy.mkdir()
        names = required_files([path.name for path in (DATA / DATA_SUBFOLDER).iterdir()])
        run("cp", "--sparse=always", *(f"{DATA / DATA_SUBFOLDER / name}" for name in names), str(copy))
        after = samples.sample_values(member, list(before))
    metadata = {
        "epoch": highest_epoch(DATA / DATA_SUBFOLDER),
        "megabytes": settings_of_node()["memory_megabytes"],
        "values": {key: before[key] for key in before if after.get(key) == before[key]},
    }
    Path(folder, METADATA_FILE).write_text(json.dumps(metadata), encoding="utf-8")


def required_files(names: Iterable[str]) -> list[str]:
    """Return the last two snapshot files, and the logs with all changes after the older of the two.

    Two snapshot files are needed, because the newest one might be incomplete.
    """
    files = sorted((int(name.split(".")[1], 16), name) for name in names if name.startswith(("snapshot.", "log.")))
    snapshots = [file for file in files if file[1].startswith("snapshot.")][-2:]
    logs = [file for file in files if file[1].startswith("log.")]
    earlier = [file for file in logs if file[0] <= snapshots[0][0]][-1:]
    return [name for _, name in (*snapshots, *earlier, *(file for file in logs if file[0] > snapshots[0][0]))]


def highest_epoch(folder: Path) -> int:
    """Return the highest epoch that the files in a directory record."""
    paths = [folder / name for name in EPOCH_FILES]
    return max((int(path.read_text(encoding="utf-8")) for path in paths if path.exists()), default=0)


def verify_snapshot(folder: str) -> dict[str, int]:
    """Start a server on a snapshot, and compare the sampled values. Raises RefusedError if any value differs."""
    metadata = read_json(f"{folder}/{METADATA_FILE}")
    expected = {key: tuple(row) for key, row in metadata["values"].items()}
    with TemporaryServer(folder, metadata["megabytes"]) as server:
        entries, restored = samples.count_keys(server), samples.sample_values(server, list(expected))
    if mismatches := sum(1 for key in expected if restored.get(key) != expected[key]):
        raise RefusedError(f"{mismatches} values differ or are missing from the snapshot")
    return {"entries": entries, "compared": len(restored)}


def install_snapshot(folder: str, target: str) -> None:
    """Create this member's data below `target` from a snapshot. The restored members form a new ensemble.

    The epoch (the number of the leader election) is raised, so that the next leader gets a higher epoch than all
    earlier leaders. Otherwise, clients would reject the new ensemble.
    """
    data = Path(f"{target}{DATA}")
    write_members(data, *initial_members(settings_of_node()))
    shutil.move(f"{folder}/{DATA_SUBFOLDER}", data)
    last_epoch = max(read_json(f"{folder}/{METADATA_FILE}")["epoch"], highest_epoch(DATA / DATA_SUBFOLDER))
    for name in EPOCH_FILES:
        (data / DATA_SUBFOLDER / name).write_text(str(last_epoch + EPOCH_MARGIN), encoding="utf-8")


STEPS: Mapping[str, Callable[..., Any]] = {
    "count": count_keys,
    "write": write_snapshot,
    "prove": verify_snapshot,
    "put": install_snapshot,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS)
