"""Write, test and restore snapshots of etcd for backups. Usage: etcd-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py). `prove` is the restore test. It runs
on backup nodes, which do not have etcd's settings file.
"""

import json
import os
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from cluster_node.base.commands import command_output
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.etcd import contents
from cluster_node.etcd.client import SETTINGS, Client
from cluster_node.etcd.server import DATA_DIR, peer_url
from cluster_node.etcd.temporary_server import TemporaryServer, restore

SNAPSHOT_FILE, ABOUT_FILE = "snapshot.db", "about.json"
# A restore adds this to the revision. It is a constant, because all members must add the same number, even if an
# interrupted restore is continued later. It exceeds the writes of a month at 3,000 a second.
REVISION_BUMP = 10_000_000_000


def local_client() -> Client:
    """Return a client for this member, logged in as root."""
    settings = read_json(SETTINGS)
    client = Client(settings, settings["node"])
    client.log_in()
    return client


def count_keys() -> int:
    """Return the number of keys."""
    return contents.count_keys(local_client())


def write_snapshot(folder: str) -> None:
    """Write a snapshot of this member to a directory."""
    save_snapshot(local_client(), folder)


def save_snapshot(member: Client, folder: str) -> None:
    """Write a snapshot to a directory, along with a digest of all keys taken just before the snapshot."""
    revision = contents.current_revision(member)
    entries, digest = contents.compute_digest(member, revision)
    with open(f"{folder}/{SNAPSHOT_FILE}", "wb") as file:
        file.writelines(member.snapshot())
    metadata = {"revision": revision, "entries": entries, "digest": digest}
    Path(folder, ABOUT_FILE).write_text(json.dumps(metadata), encoding="utf-8")


def verify_snapshot(folder: str) -> dict[str, int]:
    """Test a snapshot: start a server on it, and compare its keys with the stored digest. Raises RefusedError."""
    metadata = read_json(f"{folder}/{ABOUT_FILE}")
    with TemporaryServer(folder, SNAPSHOT_FILE) as server:
        entries, digest = contents.compute_digest(server, metadata["revision"])
    if digest != metadata["digest"]:
        raise RefusedError(f"the keys differ: the service had {metadata['entries']}; the snapshot has {entries}")
    return {"entries": entries, "compared": entries}


def restore_snapshot(folder: str, target: str) -> None:
    """Create this member's data below `target` from a snapshot. The restored members form a new cluster."""
    settings, metadata = read_json(SETTINGS), read_json(f"{folder}/{ABOUT_FILE}")
    urls = {name: peer_url(settings, name) for name in settings["addresses"]}
    restore(
        f"{folder}/{SNAPSHOT_FILE}",
        f"{target}{DATA_DIR}",
        f"--name={settings['node']}",
        f"--initial-cluster={','.join(f'{name}={url}' for name, url in urls.items())}",
        f"--initial-advertise-peer-urls={urls[settings['node']]}",
        # The new token keeps out any member that still has the data from before the restore.
        f"--initial-cluster-token={settings['cluster']}-{metadata['revision']}",
        *bump_options(),
    )


def bump_options() -> list[str]:
    """Return the options that keep revisions from going backwards; none if any member's etcd lacks them.

    Watches then fail with "compacted" instead of missing changes, and no revision is used twice (etcd's
    documentation, "Disaster recovery"). etcd 3.4.23 of Debian 12 does not have these options.
    """
    usage = command_output("env", "ETCDCTL_API=3", "etcdctl", "snapshot", "restore", "--help")
    if "--bump-revision" not in usage or os.environ.get("CLUSTER_MIXED_VERSIONS"):
        return []
    return [f"--bump-revision={REVISION_BUMP}", "--mark-compacted"]


STEPS: Mapping[str, Callable[..., Any]] = {
    "count": count_keys,
    "write": write_snapshot,
    "prove": verify_snapshot,
    "put": restore_snapshot,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS)
