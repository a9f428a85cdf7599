"""Backups of MySQL Group Replication: restores to an exact GTID set, and killed backups.

`make drill` runs this module.
"""

import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_node.drill.verdict import OK, UNKNOWN
from cluster_node.mysql.gtid_sets import GtidSet

from .conftest import Stack, running
from .support import dumps
from .support.backup_killed import check_killed_node_restore, check_killed_restore
from .support.backup_lab import OWN, Backups
from .support.backup_points import check_random_restores
from .support.backup_shop import MysqlShop
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .test_backup import KILL, PATIENCE, ROWS, check_loss_of_the_source, fit

NODES = ("db1", "db2", "db3")
TOPOLOGY = """
name: e2e-mb
provider: podman
network: {subnet: 10.89.94.0/24}
nodes:
  db1: {release: sid}
  db2: {release: sid}
  db3: {release: sid}
  bak1: {release: sid}
databases:
  main:
    engine: mysql
    mode: group_replication
    nodes: [db1, db2, db3]
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
backup:
  nodes: [bak1]
  schedule: {binlogs: 10s, jitter: 0s}
"""
MILLION = 1_000_000
PLACE = "/var/lib/mysql-files"
COPY = f"{PLACE}/cluster-backup"
# Runs on the source node of a backup. It waits until the copy has begun, and then runs a command.
WATCH = f"until [ -e {COPY}/ibdata1 ]; do sleep 0.01; done; {{0}}"
FULL = "systemctl start --no-block cluster-backup@full:main"
LEFT = "ls -d /var/lib/mysql?* /var/lib/mysql/.cluster-aside/* 2>/dev/null | grep -v mysql-files || true"
HAS = "SELECT @@GLOBAL.gtid_executed"
# Deletes all data of a node. In a lab, the directory is a mount point.
EMPTIED = "systemctl kill -s KILL mysql; systemctl stop mysql; find /var/lib/mysql -mindepth 1 -delete"

pytestmark = only_in_drills


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running(tmp_path_factory.mktemp("backmy"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab, client="mysql --no-defaults")


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> MysqlShop:
    primary = str(lab.status()["databases"]["main"]["primary"])
    return MysqlShop(lab, tmp_path_factory.mktemp("shop"), NODES, primary)


def test_backups_start_automatically(backups: Backups) -> None:
    wait_for("the first full backup", lambda: backups.ids("full"), PATIENCE, every=1)


def test_a_position_during_writes_is_restored_exactly(shop: MysqlShop, backups: Backups) -> None:
    """After backups during writes, rows are deleted. A restore to an earlier position is exact."""
    with shop.ledger("orders") as ledger:
        ledger.wait_for(ROWS, PATIENCE)
        backups.run("--full")
        ledger.wait_for(ROWS, PATIENCE)
        made = backups.run()
        ledger.wait_for(ROWS, PATIENCE)
        before = {each.number for each in ledger.records() if each.kind == OK}
        position, there = shop.marker("orders")
        ledger.wait_for(ROWS, PATIENCE)
    shop.say("DELETE FROM orders WHERE writer = 0")
    done = backups.verb("restore", "main", "--to", "scratch", "--at", position, "-o", "json").json
    assert done["copies"] == [made["id"]]
    assert made["kind"] == "full", "the backup is not a full one, although MySQL has no incremental backups"
    found = {int(line) for line in backups.restored("SELECT id FROM shop.orders").splitlines()}
    executed = "".join(backups.restored("SELECT @@GLOBAL.gtid_executed").replace("\\n", "").split())
    acknowledged = {each.number for each in ledger.records() if each.kind == OK}
    unknown = {each.number for each in ledger.records() if each.kind == UNKNOWN}
    assert found == there
    assert executed == position
    assert before <= found <= acknowledged | unknown
    assert acknowledged - found, "no row was acknowledged after the restore position"
    print(f"{len(found)} of {len(acknowledged)} rows at {position}, in {done['seconds']} s: {done['stages']}")
    backups.verb("restore", "main", "--to", "scratch", "--discard")
    assert made["node"] != shop.app_node, "the backup was taken from the node that applications use"


def test_random_points_in_time_are_restored(shop: MysqlShop, backups: Backups) -> None:
    check_random_restores(shop, backups, 6)


def test_a_restore_to_a_timestamp_is_exact(shop: MysqlShop, backups: Backups) -> None:
    """The row written before the timestamp is restored, and the row written after it is not."""
    shop.say("CREATE TABLE seconds (id INT PRIMARY KEY)")
    shop.say("INSERT INTO seconds VALUES (1)")
    clock = "date -u +%s"
    began = int(backups.stack.on(shop.app_node, clock))
    wait_for(
        "the node's clock to pass the restore timestamp",
        lambda: int(backups.stack.on(shop.app_node, clock)) > began + 1,
        10,
        every=0.2,
    )
    shop.say("INSERT INTO seconds VALUES (2)")
    moment = time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(began + 1))
    backups.verb("restore", "main", "--to", "scratch", "--at", moment)
    assert backups.restored("SELECT id FROM shop.seconds").split() == ["1"]
    backups.verb("restore", "main", "--to", "scratch", "--discard")


def test_a_dump_during_writes_is_consistent(shop: MysqlShop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_consistent_dump(shop, backups, ROWS, tmp_path)


def test_a_table_is_dumped_and_loaded_elsewhere(shop: MysqlShop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_table_dump(shop, backups, tmp_path)


def test_a_killed_dump_leaves_only_a_partial_file(shop: MysqlShop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_killed_dump(backups, tmp_path, shop.nodes)


def test_status_shows_a_passed_restore_test(backups: Backups) -> None:
    rows = backups.verb("backup", "verify", "main", "-o", "json").json["runs"]
    proof = next(each["result"] for each in rows if each["step"] == "prove")
    assert proof["rows"] > ROWS
    assert [each["id"] for each in backups.all() if each["proven"]] == proof["chain"]
    status = backups.stack.status()
    assert status["backups"]["main"]["bak1"]["proof"]["failed"] is None
    assert not [each for each in status["problems"] if "bak1" in each], status["problems"]
    print(f"proof: {proof['rows']} rows, {proof['stages']}")


def nothing_left(backups: Backups) -> bool:
    """Return whether no node has a copy on its disk."""
    return not any(backups.stack.on(node, f"ls -d {COPY} 2>/dev/null || true").strip() for node in NODES)


@pytest.mark.parametrize(
    "kill",
    ["systemctl kill -s KILL cluster-backup@full:main", "pkill -KILL -u mysql -x restic"],
    ids=["everything", "restic"],
)
def test_a_killed_backup_is_never_listed(backups: Backups, kill: str) -> None:
    with backups.quiet():
        before = backups.ids("full")
        assert backups.stack.on("bak1", KILL.format(kill), 120).strip() != "success"
        assert backups.ids("full") == before
        made = backups.run("--full")
        assert made["id"] in backups.ids("full")
    wait_for(
        "the temporary copies to be removed from all nodes", lambda: nothing_left(backups), PATIENCE, every=0.5
    )
    backups.verb("backup", "verify", "main")


@pytest.mark.parametrize("what", ["cluster-backup-source", "mysql"])
def test_a_killed_source_leaves_no_files(shop: MysqlShop, backups: Backups, what: str) -> None:
    """The sender or the server is killed during a copy. The remains are removed, and the next copy succeeds."""
    with backups.quiet():
        node = str(backups.run("--full")["node"])
        before = backups.ids("full")
        backups.stack.on("bak1", FULL)
        backups.stack.on(node, WATCH.format(f"systemctl kill -s KILL {what}"), 120)
        wait_for(
            "the status to report the interrupted backup",
            lambda: backups.state()["copies"].get("bad"),
            PATIENCE,
            every=0.5,
        )
        print(backups.state()["copies"]["bad"]["why"])
        assert backups.ids("full") == before
        wait_for("a node to be able to provide a backup", lambda: fit(backups), PATIENCE, every=0.5)
        made = backups.run("--full")
        assert made["id"] not in before
        wait_for(
            "the temporary copies to be removed from all nodes", lambda: nothing_left(backups), PATIENCE, every=0.5
        )
    shop.say("CREATE TABLE IF NOT EXISTS after_kills (id INT PRIMARY KEY AUTO_INCREMENT)")
    shop.say("INSERT INTO after_kills VALUES ()")
    backups.verb("backup", "verify", "main")


def test_a_backup_is_refused_if_the_source_nodes_lack_disk_space(backups: Backups) -> None:
    """The error comes before anything is written."""
    small = f"mount -t tmpfs -o size=64m,mode=700,uid=$(id -u mysql),gid=$(id -g mysql) none {PLACE}"
    again = "systemctl restart cluster-backup-source"
    with backups.quiet():
        for node in NODES:
            backups.stack.on(node, f"{small} && {again}")
        try:
            done = backups.verb("backup", "run", "main", "--full", "-o", "json", code=1)
        finally:
            for node in NODES:
                backups.stack.on(node, f"systemctl stop cluster-backup-source; umount {PLACE}; {again}")
        assert re.search(
            r"there is no room for a copy .* MB are needed, \d+ MB are free", done.json["error"]["why"]
        )
        backups.run("--full")


def test_one_table_is_restored_beside_the_live_one(shop: MysqlShop, backups: Backups) -> None:
    shop.say("CREATE TABLE goods (id INT PRIMARY KEY, name VARCHAR(20), twice INT AS (id * 2) STORED)")
    shop.say("INSERT INTO goods (id, name) VALUES (1, 'Käse'), (2, 'a\\'b'), (3, NULL)")
    position, there = shop.marker("goods")
    shop.say("DELETE FROM goods WHERE id > 0")
    done = backups.verb("restore", "main", "--table", "shop.goods", "--at", position, "-o", "json").json
    assert there == {1, 2, 3}
    found = backups.stack.on(
        shop.app_node,
        f"{shop.client} --default-character-set=utf8mb4 -e 'SELECT * FROM {done['table']} ORDER BY id'",
    )
    assert [line.split("\t") for line in found.splitlines()] == [["1", "Käse", "2"], ["2", "a'b", "4"],
                                                                  ["3", "NULL", "6"]]  # fmt: skip


def spare(backups: Backups) -> str:
    """Return a node that does not accept writes."""
    primary = backups.stack.status()["databases"]["main"]["primary"]
    return [node for node in NODES if node != primary][-1]


def test_a_node_with_damaged_data_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """The restore is killed once during writes. The other nodes provide no copy, and no write is lost."""
    node = spare(backups)
    words = ("restore", "main", "--node", node)
    with shop.ledger("rotten") as ledger:
        ledger.wait_for(ROWS, PATIENCE)
        primary = str(backups.stack.status()["databases"]["main"]["primary"])
        refused = backups.verb("restore", "main", "--node", primary, "--yes", code=1)
        assert f"{primary} takes the writes" in refused.err
        backups.rot(node)
        output = backups.verb(*words, "--dry-run").err
        assert "no full copy is needed" in output, output
        backups.killed("exchange", *words, "--yes", after=0.5)
        problems = [
            each for each in backups.stack.status()["problems"] if f"interrupted restore of {node}" in each
        ]
        assert len(problems) == 1, problems
        before = ledger.acknowledged
        done = backups.verb(*words, "--yes", "-o", "json").json
        ledger.wait_for(ROWS, PATIENCE)
        print(f"{node} after {done['seconds']} s: {done['stages']}; {ledger.acknowledged - before} rows meanwhile")
    check_restored_member(shop, backups, node)
    there = shop.everywhere("rotten")
    assert there == [there[0]] * len(NODES)
    assert {each.number for each in ledger.records() if each.kind == OK} <= there[0]
    backups.run()
    backups.verb("backup", "verify", "main")
    assert f"{node} was restored separately" in backups.verb("restore", "main", "--undo", "--yes", code=2).err
    backups.verb(*words, "--confirm", "--yes")
    assert "restore" not in backups.stack.on(node, LEFT)
    backups.stack.settle(PATIENCE)


def answers_of_all(backups: Backups, sql: str) -> set[str]:
    """Return the answers of all nodes' servers."""
    return {backups.stack.on(node, f'{backups.client} -BN -e "{sql}"') for node in NODES}


def check_restored_member(shop: MysqlShop, backups: Backups, node: str) -> None:
    """Check that a node got no copy, is a full member of the group, accepts no writes, and has its settings."""
    backups.stack.on(node, OWN)
    wait_for("all nodes to have the same GTID set", lambda: len(answers_of_all(backups, HAS)) == 1, 60)
    sql = "SELECT @@super_read_only, @@group_replication_clone_threshold, @@group_replication_bootstrap_group"
    assert backups.stack.on(node, f"{shop.client} -e '{sql}'").split() == ["1", "1000000", "0"]
    assert len(answers_of_all(backups, "SELECT @@server_uuid")) == len(NODES)
    rights = backups.stack.on(node, f"{shop.client} -e \"SHOW GRANTS FOR 'mysql'@'localhost'\"")
    assert "INSERT" not in rights, "mysql@localhost still has the INSERT privilege that only the replay needs"


def test_a_node_with_a_lost_disk_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """The node has no data before the restore. The undo empties it again, so its server cannot start."""
    node = spare(backups)
    shop.say("CREATE TABLE kept_elsewhere (id INT PRIMARY KEY)")
    shop.say("INSERT INTO kept_elsewhere VALUES (1)")
    backups.stack.on(node, EMPTIED)
    words = ("restore", "main", "--node", node)
    backups.verb(*words, "--yes")
    check_restored_member(shop, backups, node)
    assert shop.everywhere("kept_elsewhere") == [{1}] * len(NODES)
    undone = backups.verb(*words, "--undo", "--yes")
    assert "cannot rejoin the database with it" in undone.err
    done = cluster("up", backups.stack.folder, "--only", "database", timeout=600)
    assert done.code == 0, done
    assert shop.everywhere("kept_elsewhere") == [{1}] * len(NODES)  # an empty node gets a copy from another one
    backups.verb(*words, "--confirm", "--yes")
    backups.stack.settle(PATIENCE)


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [
        ("restore", 3.0, "again"),
        ("restore", 8.0, "undo"),
        ("exchange", 0.2, "undo"),
        ("exchange", 2.5, "undo"),
        ("start", 0.5, "again"),
        ("start", 2.0, "undo"),
        ("start", 4.0, "again"),
        ("start", 7.0, "undo"),
    ],
)
def test_a_killed_restore_of_a_node_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated or undone. Writes continue, and every node has all rows."""
    check_killed_node_restore(shop, backups, stage, after, way, spare(backups))


def test_a_restored_node_has_the_current_password(shop: MysqlShop, backups: Backups) -> None:
    """The password was changed after the backup and the last fetched logs."""
    node = spare(backups)
    backups.fetched_beyond(time.time())
    with backups.nothing_fetched(NODES):
        backups.verb("secrets", "rotate", "database_main.cluster_replication")
        shop.say("CREATE TABLE rotated (id INT PRIMARY KEY)")
        shop.say("INSERT INTO rotated VALUES (1)")
        backups.verb("restore", "main", "--node", node, "--yes")
    check_restored_member(shop, backups, node)
    assert shop.everywhere("rotated") == [{1}] * len(NODES)
    backups.verb("restore", "main", "--node", node, "--confirm", "--yes")
    backups.stack.settle(PATIENCE)


def test_a_node_that_could_not_continue_is_not_restored(shop: MysqlShop, backups: Backups) -> None:
    """The other nodes no longer have the binary logs after the last backup. Nothing is changed."""
    node = spare(backups)
    backups.fetched_beyond(time.time())
    with backups.nothing_fetched(NODES):
        shop.say("CREATE TABLE purged (id INT PRIMARY KEY)")
        for other in NODES:
            if other != node:
                backups.purge(other)
        done = backups.verb("restore", "main", "--node", node, "--yes", code=1)
    assert "in its binary logs; removed" in done.err
    assert f"cluster rejoin {node} --clone" in done.err
    assert backups.stack.status()["databases"]["main"]["restore"] is None
    backups.stack.settle(PATIENCE)
    backups.fetched_beyond(time.time())  # fetches from `node`, which still has all logs
    backups.verb("restore", "main", "--node", node, "--dry-run")


def test_the_moment_before_a_statement_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """`--before-query` works for a statement that changes rows, and for one that drops the table."""
    shop.say("CREATE TABLE hasty (id INT PRIMARY KEY)")
    shop.say("INSERT INTO hasty VALUES (1), (2), (3)")
    shop.say("DELETE FROM hasty WHERE id > 1")
    shop.say("DROP TABLE hasty")
    for query, there in (("delete from hasty", {1, 2, 3}), ("drop table `?hasty", {1})):
        backups.verb("restore", "main", "--to", "scratch", "--before-query", query)
        assert set(map(int, backups.restored("SELECT id FROM shop.hasty").split())) == there


def test_the_running_database_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """A wrong statement deletes rows. The restore is killed and repeated. No GTID is used twice."""
    with shop.ledger("kept") as ledger:
        ledger.wait_for(ROWS, PATIENCE)
        position, there = shop.marker("kept")
        shop.say("DELETE FROM kept WHERE id % 2 = 0")
        ledger.wait_for(ROWS, PATIENCE)
        before, had = backups.ids("full"), executed(shop)
        words = ("restore", "main", "--to", "cluster", "--at", position, "--yes")
        backups.killed("exchange", *words, after=2.0)
        problems = [each for each in backups.stack.status()["problems"] if "interrupted restore" in each]
        assert len(problems) == 1, problems
        assert "interrupted restore" in backups.verb("db", "unfence", "main", code=1).err
        done = backups.verb(*words, "-o", "json").json
        wrote = ledger.acknowledged
        ledger.wait_for(ROWS, PATIENCE)
    print(f"back in service after {done['seconds']} s: {done['stages']}; {ledger.acknowledged - wrote} rows since")
    found = shop.everywhere("kept")
    assert found == [found[0]] * len(NODES)
    since = found[0] - there
    assert there <= found[0]
    assert since <= {each.number for each in ledger.records()}
    assert had <= executed(shop), (
        "GTIDs from before the restore are missing from gtid_executed and could be reused"
    )
    assert top(executed(shop)) > top(had) + MILLION
    wait_for(
        "a new full backup after the restore", lambda: set(backups.ids("full")) - set(before), PATIENCE, every=1
    )
    with backups.quiet():
        assert min(before) in backups.ids("full"), "the oldest full backup from before the restore was deleted"
        backups.verb("restore", "main", "--to", "scratch", "--at", position, "--dry-run")
    backups.run("--full")
    backups.verb("backup", "verify", "main")
    backups.stack.settle(PATIENCE)


def test_a_restore_is_undone_and_confirmed(shop: MysqlShop, backups: Backups) -> None:
    """The undo brings the previous data back on every node, and starts a third history."""
    had = executed(shop)
    done = backups.verb("restore", "main", "--undo", "--yes", "-o", "json").json
    print(f"taken back after {done['seconds']} s: {done['stages']}")
    found = shop.everywhere("kept")
    assert found == [found[0]] * len(NODES)
    assert top(executed(shop)) > top(had), "the undo did not skip the GTIDs that were assigned since the restore"
    backups.verb("restore", "main", "--confirm", "--yes")
    for node in NODES:
        assert "restore" not in backups.stack.on(node, LEFT)
    shop.say("CREATE TABLE after_undo (id INT PRIMARY KEY)")
    backups.run("--full")
    backups.verb("backup", "verify", "main")
    backups.stack.settle(PATIENCE)


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [("fence", 0.5, "undo"), ("exchange", 3.5, "undo"), ("start", 10.0, "undo"), ("start", 20.0, "again")],
)
def test_a_killed_restore_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated or undone. The nodes then have the restored rows, or the previous ones."""
    check_killed_restore(shop, backups, stage, after, way)


def executed(shop: MysqlShop) -> GtidSet:
    """Return the executed GTIDs of the node that accepts writes."""
    output = shop.stack.on(shop.app_node, f"{shop.client} -e 'SELECT @@GLOBAL.gtid_executed'")
    return GtidSet.parse(output.replace("\\n", "").replace("\n", ""))


def top(numbers: GtidSet) -> int:
    """Return the highest transaction number of a GTID set."""
    return max(rows[-1][1] for rows in numbers.parts.values())


def test_verify_reports_missing_binary_logs(shop: MysqlShop, backups: Backups) -> None:
    for _ in range(3):
        shop.say("INSERT INTO after_kills VALUES ()")
        backups.fetched_beyond(time.time())
    with backups.damaged(backups.without(backups.ids("binlogs")[-2])):
        done = backups.verb("backup", "verify", "main", "-o", "json", code=1)
    assert "binlogs are missing" in done.json["error"]["why"], done
    backups.verb("backup", "verify", "main")


def test_a_lost_node_leaves_no_gap(shop: MysqlShop, backups: Backups) -> None:
    check_loss_of_the_source(shop, backups)
