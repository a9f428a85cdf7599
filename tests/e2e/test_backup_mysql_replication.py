"""A MySQL primary and its replica are restored to an earlier time, and the restore is undone. No GTID is reused.

`make drill` runs this module.
"""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_node.drill.verdict import OK

from .conftest import Stack, running_lab
from .support.backup_killed import check_killed_restore
from .support.backup_lab import CHECK_FROM_BACKUP, Backups
from .support.backup_lost import check_rebuild
from .support.backup_replica import RESTORE_ARGS, check_refusal_without_binlogs, check_replica_restore
from .support.backup_shop import MysqlShop
from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, check_primary_replaced, drill, run_forced_drill
from .test_backup_mysql import MILLION, WIPE_DATA, executed_gtids, highest_number

TOPOLOGY = """
name: e2e-mbr
provider: podman
network: {subnet: 10.89.96.0/24}
nodes:
  db1: {release: sid}
  db2: {release: sid}
  bak1: {release: sid}
databases:
  main:
    engine: mysql
    mode: replication
    nodes: [db1, db2]
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
backup:
  nodes: [bak1]
  schedule: {binlogs: 10s, jitter: 0s}
"""
NODES = ("db1", "db2")
ROWS, TIMEOUT = 200, 240

pytestmark = only_in_drills


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("backmyr"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab, client="mysql --no-defaults")


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> MysqlShop:
    primary = str(lab.status()["databases"]["main"]["primary"])
    return MysqlShop(lab, tmp_path_factory.mktemp("shop"), NODES, primary)


def test_a_drill_restores_deleted_rows(backups: Backups) -> None:
    """`cluster drill` deletes rows and restores them from the backups.

    The restore must work although the binary logs also contain the statements that created the drill's account.
    """
    wait_for("a full backup", lambda: backups.ids("full"), TIMEOUT, every=1)
    assert_drills_passed(drill(backups.stack, "backup/main/rows-deleted", "--force"))


def test_a_drill_unblocks_logins_by_restarting_the_server(lab: Stack) -> None:
    name, primary = "database/main/logins-blocked", lab.status()["databases"]["main"]["primary"]
    pid = lab.on(primary, "systemctl show -P MainPID mysql")
    run_forced_drill(lab, name)
    assert lab.on(primary, "systemctl show -P MainPID mysql") != pid
    [row] = drill(lab, name, "--force", "--node", min(set(NODES) - {primary})).json["drills"]
    assert "only the primary" in row["impossible"]


def test_a_primary_is_restored_and_the_restore_undone(shop: MysqlShop, backups: Backups) -> None:
    """Rows are deleted by mistake. The restore brings them back on both nodes, and the undo removes them."""
    wait_for("a full backup", lambda: backups.ids("full"), TIMEOUT, every=1)
    with shop.ledger("kept") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
    position, expected = shop.snapshot("kept")
    assert {record.number for record in ledger.records() if record.kind == OK} <= expected
    shop.execute("DELETE FROM kept WHERE id > 0")
    old_gtids, args = executed_gtids(shop), ("restore", "main", "--to", "cluster", "--at", position, "--yes")
    backups.run_and_kill("start", *args, after=3.0)
    assert "interrupted restore" in backups.cli("db", "unfence", "main", code=1).err
    done = backups.cli("restore", "main", "--to", "cluster", "--yes", "-o", "json").json
    print(f"back in service after {done['seconds']} s: {done['stages']}, {done.get('aside')}")
    assert shop.ids_per_node("kept") == [expected] * len(NODES)
    assert old_gtids <= executed_gtids(shop), (
        "GTIDs from before the restore are missing from gtid_executed and could be reused"
    )
    assert highest_number(executed_gtids(shop)) > highest_number(old_gtids) + MILLION
    shop.execute("INSERT INTO kept (id, writer, sequence, payload) VALUES (2, 0, 1, '')")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    backups.stack.settle(TIMEOUT)
    new_gtids = executed_gtids(shop)
    undone = backups.cli("restore", "main", "--undo", "--yes", "-o", "json").json
    print(f"taken back after {undone['seconds']} s: {undone['stages']}")
    assert shop.ids_per_node("kept") == [set(), set()]
    assert highest_number(executed_gtids(shop)) > highest_number(new_gtids), (
        "the undo did not skip the GTIDs that were assigned since the restore"
    )
    backups.cli("restore", "main", "--delete-previous", "--yes")
    shop.execute("INSERT INTO kept (id, writer, sequence, payload) VALUES (3, 0, 1, '')")
    wait_for("the new row to reach the replica", lambda: shop.ids_per_node("kept") == [{3}, {3}], TIMEOUT)
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    backups.stack.settle(TIMEOUT)


@pytest.mark.parametrize(
    ("stage", "after", "way"), [("exchange", 2.0, "undo"), ("start", 1.0, "again"), ("start", 8.0, "undo")]
)
def test_a_killed_restore_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated or undone. The undo command is also killed once."""
    check_killed_restore(shop, backups, stage, after, way, kill_undo_after=3.0)


def test_a_replica_with_damaged_data_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """No write is lost. A restore of the primary is refused."""
    wait_for("a full backup", lambda: backups.ids("full"), TIMEOUT, every=1)
    check_replica_restore(shop, backups)
    backups.stack.on("db2", CHECK_FROM_BACKUP)
    backups.cli(*RESTORE_ARGS, "--undo", "--yes")  # db2 might not replicate after this, so it is cloned next
    backups.cli("rejoin", "db2", "--clone", "--yes")
    backups.cli(*RESTORE_ARGS, "--delete-previous", "--yes")
    backups.stack.settle(TIMEOUT)
    backups.run("--full")
    backups.cli("backup", "verify", "main")


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [("restore", 3.0, "undo"), ("exchange", 1.0, "undo"), ("start", 0.5, "again"), ("start", 2.5, "undo")],
)
def test_a_killed_restore_of_a_replica_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated or undone, and both nodes have the same rows."""
    table = f"alone_{stage}_{after:g}_{way}".replace(".", "_")
    shop.execute(f"CREATE TABLE {table} (id INT PRIMARY KEY)")
    shop.execute(f"INSERT INTO {table} VALUES (1)")
    backups.run_and_kill(stage, *RESTORE_ARGS, "--yes", after=after)
    if way == "again" or backups.stack.status()["databases"]["main"]["restore"]:
        backups.cli(*RESTORE_ARGS, *([] if way == "again" else ["--undo"]), "--yes")
    backups.stack.settle(TIMEOUT)
    shop.execute(f"INSERT INTO {table} VALUES (2)")
    wait_for("the new row to reach both nodes", lambda: shop.ids_per_node(table) == [{1, 2}] * len(NODES), TIMEOUT)
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.cli(*RESTORE_ARGS, "--delete-previous", "--yes")


def test_a_former_primary_fetches_its_own_transactions(shop: MysqlShop, backups: Backups) -> None:
    """A former primary is restored, and must fetch transactions that it wrote itself after the last backup.

    By default, a server would ignore these transactions, because they have its own server id.
    """
    backups.wait_for_binlogs(time.time())
    with backups.sources_stopped(NODES):
        shop.execute("CREATE TABLE own (id INT PRIMARY KEY)")
        shop.execute("INSERT INTO own VALUES (1), (2)")
        backups.cli("switchover", "main", "--to", "db2", "--yes")
        backups.stack.on("db1", WIPE_DATA)
        backups.cli("restore", "main", "--node", "db1", "--yes")
    assert shop.ids_per_node("own") == [{1, 2}] * len(NODES)
    backups.cli("restore", "main", "--node", "db1", "--delete-previous", "--yes")
    backups.cli("switchover", "main", "--to", "db1", "--yes")
    backups.stack.settle(TIMEOUT)


def test_a_replica_is_not_restored_if_it_could_not_catch_up(shop: MysqlShop, backups: Backups) -> None:
    check_refusal_without_binlogs(shop, backups)


def test_a_drill_replaces_a_lost_primary(shop: MysqlShop, backups: Backups) -> None:
    """`cluster drill` replaces the primary. As there are only two nodes, writes wait for the old one to rejoin."""
    check_primary_replaced(backups.stack)
    backups.cli("switchover", "main", "--to", shop.app_node, "--yes")  # `shop` always writes to this node
    backups.stack.settle(TIMEOUT)


def test_a_lost_cluster_is_recovered(
    shop: MysqlShop, backups: Backups, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    check_rebuild(shop, backups, tmp_path, monkeypatch)
