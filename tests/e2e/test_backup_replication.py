"""Restores of a MariaDB primary and its replica, with two backup stores.

In some tests, the data directory is a mount point. The last test destroys the cluster, and recovers it from a copy
of one store. The keys come from the recovery sheet, which `cluster backup keys --print` writes.

`make drill` runs this module.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import Stack, running_lab
from .support.backup_lab import CREATE_SITE, DIGESTS, Backups
from .support.backup_lost import check_rebuild
from .support.backup_replica import RESTORE_ARGS, check_refusal_without_binlogs, check_replica_restore
from .support.backup_shop import Shop
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.database_faults import MOVE

TOPOLOGY = """
name: e2e-back
provider: podman
network: {subnet: 10.89.79.0/24}
nodes:
  db1: {}
  db2: {}
  bak1: {}
  bak2: {}
databases:
  main:
    mode: replication
    nodes: [db1, db2]
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
backup:
  nodes: [bak1, bak2]
  schedule: {binlogs: 10s, jitter: 0s}
  files:
    site: {nodes: [db1, db2], paths: [/srv/site]}
"""
ROWS, TIMEOUT = 200, 240

pytestmark = only_in_drills


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("back"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab)


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Shop:
    return Shop(lab, tmp_path_factory.mktemp("shop"), ("db1", "db2"))


@pytest.mark.parametrize("kind", ["a folder", "a mount point"])
def test_a_primary_is_restored_and_the_restore_undone(shop: Shop, backups: Backups, kind: str) -> None:
    """Rows are deleted by mistake. The restore brings them back on both nodes, and the undo removes them."""
    if kind == "a mount point":
        for node in reversed(shop.nodes):
            backups.stack.on(
                node,
                MOVE.format(
                    unit="mariadb", look="systemctl restart 'cluster-doorbell*.service' cluster-backup-source"
                ),
                180,
            )
        done = cluster("up", backups.stack.folder, "--only", "database", timeout=600)
        assert done.code == 0, done
        backups.stack.settle(TIMEOUT)
    table = kind.replace(" ", "_")
    wait_for("a full backup", lambda: backups.ids("full"), TIMEOUT, every=1)
    with shop.ledger(table) as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
    expected = shop.ids_per_node(table)[0]
    shop.execute(f"DELETE FROM {table} WHERE id > 0")
    args = ("restore", "main", "--to", "cluster", "--before-query", f"delete from {table}", "--yes")
    backups.run_and_kill("start", *args, after=3.0)
    done = backups.cli("restore", "main", "--to", "cluster", "--yes", "-o", "json").json
    print(f"{kind}: back in service after {done['seconds']} s: {done['stages']}, {done.get('aside')}")
    assert shop.ids_per_node(table) == [expected] * 2
    shop.execute(f"INSERT INTO {table} (id, writer, sequence, payload) VALUES (2, 0, 1, '')")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    undone = backups.cli("restore", "main", "--undo", "--yes", "-o", "json").json
    print(f"{kind}: taken back after {undone['seconds']} s: {undone['stages']}")
    assert shop.ids_per_node(table) == [set(), set()]
    backups.cli("restore", "main", "--delete-previous", "--yes")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    marker_counts = [len(Backups(backups.stack, node).ids("restored")) for node in ("bak1", "bak2")]
    assert marker_counts[0] == marker_counts[1] >= 2
    backups.stack.settle(TIMEOUT)


def test_a_replica_with_damaged_data_is_restored(shop: Shop, backups: Backups) -> None:
    """The data directory is a mount point. No write is lost. Restores of the primary are refused."""
    wait_for("a full backup", lambda: backups.ids("full"), TIMEOUT, every=1)
    check_replica_restore(shop, backups)
    backups.cli(*RESTORE_ARGS, "--delete-previous", "--yes")
    backups.stack.settle(TIMEOUT)
    backups.run("--full")
    backups.cli("backup", "verify", "main")


def test_a_replica_is_not_restored_if_it_could_not_catch_up(shop: Shop, backups: Backups) -> None:
    check_refusal_without_binlogs(shop, backups)


def test_a_lost_cluster_is_recovered(
    shop: Shop, backups: Backups, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """All backed-up rows and files are restored, and the cluster has the same keys as before."""
    digests = {node: backups.stack.on(node, CREATE_SITE).strip() for node in shop.nodes}
    backups.cli("backup", "run", "site")
    check_rebuild(shop, backups, tmp_path, monkeypatch)
    assert {node: backups.stack.on(node, DIGESTS).strip() for node in digests} == digests
    command = "ls -A /var/lib/cluster-backup/waiting; stat -c %U /srv/cluster-backup/* | sort -u"
    assert backups.stack.on("bak1", command).split() == ["mysql"], (
        "bak1 has files left in `waiting`, or backups that mysql does not own"
    )
