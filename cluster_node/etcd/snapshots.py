"""Write, test and restore snapshots of etcd for backups. Usage: etcd-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py). `prove`, the restore test, runs on
backup nodes, which do not have the settings of etcd.
"""

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import execute
from cluster_node.etcd import contents
from cluster_node.etcd.client import SETTINGS, Client
from cluster_node.etcd.server import DATA, peer_url
from cluster_node.etcd.temporary_server import TemporaryServer, restore

SNAPSHOT, ABOUT = "snapshot.db", "about.json"


def here() -> Client:
    """Return a client of this member, with all rights."""
    settings = read_json(SETTINGS)
    client = Client(settings, settings["node"])
    client.log_in()
    return client


def count() -> int:
    """Return the number of keys."""
    return contents.count(here())


def write(folder: str) -> None:
    """Write a snapshot to a directory, along with a digest of all keys taken just before the snapshot."""
    member = here()
    revision = contents.revision(member)
    entries, digest = contents.digest(member, revision)
    with open(f"{folder}/{SNAPSHOT}", "wb") as file:
        file.writelines(member.snapshot())
    about = {"revision": revision, "entries": entries, "digest": digest}
    Path(folder, ABOUT).write_text(json.dumps(about), encoding="utf-8")


def prove(folder: str) -> dict[str, int]:
    """Test a snapshot: start a server on it, and compare all keys. Raises RefusedError if they differ."""
    about = read_json(f"{folder}/{ABOUT}")
    with TemporaryServer(folder, SNAPSHOT) as server:
        entries, digest = contents.digest(server, about["revision"])
    if digest != about["digest"]:
        raise RefusedError(f"keys differ: the service had {about['entries']}, and the snapshot has {entries}")
    return {"entries": entries, "compared": entries}


def put(folder: str, target: str) -> None:
    """Create this member's data below `target` from a snapshot. The restored members form a new cluster."""
    settings, about = read_json(SETTINGS), read_json(f"{folder}/{ABOUT}")
    urls = {name: peer_url(address) for name, address in settings["addresses"].items()}
    restore(
        f"{folder}/{SNAPSHOT}",
        f"{target}{DATA}",
        f"--name={settings['node']}",
        f"--initial-cluster={','.join(f'{name}={url}' for name, url in urls.items())}",
        f"--initial-advertise-peer-urls={urls[settings['node']]}",
        # A new token keeps members with data from before the restore from connecting.
        f"--initial-cluster-token={settings['cluster']}-{about['revision']}",
    )


STEPS: Mapping[str, Callable[..., Any]] = {"count": count, "write": write, "prove": prove, "put": put}


def main() -> None:
    """Execute the step in the arguments."""
    execute(__doc__, STEPS)
