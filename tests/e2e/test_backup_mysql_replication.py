"""Restores of a MySQL primary and its replica to an earlier time, and their undo. No GTID is used twice.

`make drill` runs this module.
"""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_node.drill.verdict import OK

from .conftest import Stack, running
from .support.backup_killed import check_killed_restore
from .support.backup_lab import OWN, Backups
from .support.backup_lost import check_rebuild
from .support.backup_replica import WORDS, check_refusal_without_binlogs, check_replica_restore
from .support.backup_shop import MysqlShop
from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.drills import drill, end_and_lose_nothing, meet_the_objectives, replace_the_primary
from .test_backup_mysql import EMPTIED, MILLION, executed, top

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
ROWS, PATIENCE = 200, 240

pytestmark = only_in_drills


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running(tmp_path_factory.mktemp("backmyr"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab, client="mysql --no-defaults")


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> MysqlShop:
    primary = str(lab.status()["databases"]["main"]["primary"])
    return MysqlShop(lab, tmp_path_factory.mktemp("shop"), NODES, primary)


def test_a_drill_restores_deleted_rows(backups: Backups) -> None:
    """The binary logs also have the statements that created the account of the drill."""
    wait_for("a full backup", lambda: backups.ids("full"), PATIENCE, every=1)
    meet_the_objectives(drill(backups.stack, "backup/main/rows-deleted", "--force"))


def test_a_drill_ends_blocked_logins_by_a_restart(lab: Stack) -> None:
    name, primary = "database/main/logins-blocked", lab.status()["databases"]["main"]["primary"]
    server = lab.on(primary, "systemctl show -P MainPID mysql")
    end_and_lose_nothing(lab, name)
    assert lab.on(primary, "systemctl show -P MainPID mysql") != server
    [row] = drill(lab, name, "--force", "--node", min(set(NODES) - {primary})).json["drills"]
    assert "only the primary" in row["impossible"]


def test_a_primary_is_restored_and_the_restore_undone(shop: MysqlShop, backups: Backups) -> None:
    """A wrong statement deletes rows. The restore brings them back on both nodes, and the undo reverts that."""
    wait_for("a full backup", lambda: backups.ids("full"), PATIENCE, every=1)
    with shop.ledger("kept") as ledger:
        ledger.wait_for(ROWS, PATIENCE)
    position, there = shop.marker("kept")
    assert {each.number for each in ledger.records() if each.kind == OK} <= there
    shop.say("DELETE FROM kept WHERE id > 0")
    had, words = executed(shop), ("restore", "main", "--to", "cluster", "--at", position, "--yes")
    backups.killed("start", *words, after=3.0)
    assert "interrupted restore" in backups.verb("db", "unfence", "main", code=1).err
    done = backups.verb("restore", "main", "--to", "cluster", "--yes", "-o", "json").json
    print(f"back in service after {done['seconds']} s: {done['stages']}, {done.get('aside')}")
    assert shop.everywhere("kept") == [there] * len(NODES)
    assert had <= executed(shop), (
        "GTIDs from before the restore are missing from gtid_executed and could be reused"
    )
    assert top(executed(shop)) > top(had) + MILLION
    shop.say("INSERT INTO kept (id, writer, sequence, payload) VALUES (2, 0, 1, '')")
    backups.run("--full")
    backups.verb("backup", "verify", "main")
    backups.stack.settle(PATIENCE)
    given = executed(shop)
    undone = backups.verb("restore", "main", "--undo", "--yes", "-o", "json").json
    print(f"taken back after {undone['seconds']} s: {undone['stages']}")
    assert shop.everywhere("kept") == [set(), set()]
    assert top(executed(shop)) > top(given), "the undo did not skip the GTIDs that were assigned since the restore"
    backups.verb("restore", "main", "--confirm", "--yes")
    shop.say("INSERT INTO kept (id, writer, sequence, payload) VALUES (3, 0, 1, '')")
    wait_for("the new row to reach the replica", lambda: shop.everywhere("kept") == [{3}, {3}], PATIENCE)
    backups.run("--full")
    backups.verb("backup", "verify", "main")
    backups.stack.settle(PATIENCE)


@pytest.mark.parametrize(
    ("stage", "after", "way"), [("exchange", 2.0, "undo"), ("start", 1.0, "again"), ("start", 8.0, "undo")]
)
def test_a_killed_restore_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated, or undone by a command that is killed as well."""
    check_killed_restore(shop, backups, stage, after, way, undo_killed=3.0)


def test_a_replica_with_damaged_data_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """No write is lost. A restore of the primary is refused."""
    wait_for("a full backup", lambda: backups.ids("full"), PATIENCE, every=1)
    check_replica_restore(shop, backups)
    backups.stack.on("db2", OWN)
    backups.verb(*WORDS, "--undo", "--yes")  # db2 might not replicate after this, so it is cloned next
    backups.verb("rejoin", "db2", "--clone", "--yes")
    backups.verb(*WORDS, "--confirm", "--yes")
    backups.stack.settle(PATIENCE)
    backups.run("--full")
    backups.verb("backup", "verify", "main")


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [("restore", 3.0, "undo"), ("exchange", 1.0, "undo"), ("start", 0.5, "again"), ("start", 2.5, "undo")],
)
def test_a_killed_restore_of_a_replica_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated or undone, and both nodes have the same rows."""
    table = f"alone_{stage}_{after:g}_{way}".replace(".", "_")
    shop.say(f"CREATE TABLE {table} (id INT PRIMARY KEY)")
    shop.say(f"INSERT INTO {table} VALUES (1)")
    backups.killed(stage, *WORDS, "--yes", after=after)
    if way == "again" or backups.stack.status()["databases"]["main"]["restore"]:
        backups.verb(*WORDS, *([] if way == "again" else ["--undo"]), "--yes")
    backups.stack.settle(PATIENCE)
    shop.say(f"INSERT INTO {table} VALUES (2)")
    wait_for("the new row to reach both nodes", lambda: shop.everywhere(table) == [{1, 2}] * len(NODES), PATIENCE)
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.verb(*WORDS, "--confirm", "--yes")


def test_a_former_primary_fetches_its_own_transactions(shop: MysqlShop, backups: Backups) -> None:
    """A server ignores replicated transactions with its own server id, unless it is configured otherwise."""
    backups.fetched_beyond(time.time())
    with backups.nothing_fetched(NODES):
        shop.say("CREATE TABLE own (id INT PRIMARY KEY)")
        shop.say("INSERT INTO own VALUES (1), (2)")
        backups.verb("switchover", "main", "--to", "db2", "--yes")
        backups.stack.on("db1", EMPTIED)
        backups.verb("restore", "main", "--node", "db1", "--yes")
    assert shop.everywhere("own") == [{1, 2}] * len(NODES)
    backups.verb("restore", "main", "--node", "db1", "--confirm", "--yes")
    backups.verb("switchover", "main", "--to", "db1", "--yes")
    backups.stack.settle(PATIENCE)


def test_a_replica_that_could_not_follow_is_not_restored(shop: MysqlShop, backups: Backups) -> None:
    check_refusal_without_binlogs(shop, backups)


def test_a_drill_replaces_a_lost_primary(lab: Stack) -> None:
    """With two nodes, writes wait until the old primary has rejoined."""
    replace_the_primary(lab)


def test_a_lost_cluster_is_recovered(
    shop: MysqlShop, backups: Backups, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    check_rebuild(shop, backups, tmp_path, monkeypatch)
