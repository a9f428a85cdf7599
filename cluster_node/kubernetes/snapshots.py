"""Write, test and restore snapshots of the cluster's etcd. Usage: kubernetes-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py).
"""

from contextlib import suppress
from functools import partial

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.etcd import contents
from cluster_node.etcd.snapshots import ABOUT_FILE, SNAPSHOT_FILE, bump_options, save_snapshot, verify_snapshot
from cluster_node.etcd.temporary_server import restore
from cluster_node.kubernetes.members import Member
from cluster_node.kubernetes.tools import ETCD_DATA, PEER_PORT, SETTINGS, UNFINISHED, own_address

BEFORE_RESTORE = ETCD_DATA / "before-restore.db"  # moves aside with the data, and is deleted with it


def count() -> int:
    """Return the number of keys."""
    return contents.count_keys(Member()) if (ETCD_DATA / "member").exists() else 0


def put(folder: str, target: str) -> None:
    """Take a snapshot of the present objects if etcd runs. Then create this member's data below `target`."""
    with suppress(RefusedError):
        Member().call("maintenance/status")
        BEFORE_RESTORE.touch(0o600)
        with BEFORE_RESTORE.open("wb") as file:
            file.writelines(Member().snapshot())
    settings = read_json(SETTINGS)
    urls = (
        f"{node}=https://{settings['nodes'][node]['address']}:{PEER_PORT}" for node in settings["control_plane"]
    )
    restore(
        f"{folder}/{SNAPSHOT_FILE}",
        f"{target}{ETCD_DATA}",
        f"--name={settings['node']}",
        f"--initial-cluster={','.join(urls)}",
        f"--initial-advertise-peer-urls=https://{own_address(settings)}:{PEER_PORT}",
        # The new token keeps out any member that still has the data from before the restore.
        f"--initial-cluster-token=kubernetes-{read_json(f'{folder}/{ABOUT_FILE}')['revision']}",
        *bump_options(),
    )
    UNFINISHED.unlink(missing_ok=True)


def main() -> None:
    """Execute the step that the command line names."""
    write = partial(save_snapshot, Member())
    run_step(__doc__, {"count": count, "write": write, "prove": verify_snapshot, "put": put})
