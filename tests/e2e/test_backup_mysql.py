"""Backups of MySQL Group Replication: restores to an exact GTID set, and killed backups.

`make drill` runs this module.
"""

import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from cluster_node.drill.verdict import OK, UNKNOWN
from cluster_node.mysql.gtid_sets import GtidSet

from .conftest import Stack, running_lab
from .support import dumps
from .support.backup_killed import check_killed_node_restore, check_killed_restore
from .support.backup_lab import CHECK_FROM_BACKUP, Backups
from .support.backup_points import check_random_restores
from .support.backup_shop import MysqlShop
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .test_backup import KILL_BACKUP, ROWS, TIMEOUT, check_loss_of_the_source, has_backup_source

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
FILES_DIR = "/var/lib/mysql-files"
COPY_DIR = f"{FILES_DIR}/cluster-backup"
# A backup first makes a temporary copy of the data on its source node. This script waits until the copying has
# begun, and then runs a command.
AFTER_COPY_STARTS = f"until [ -e {COPY_DIR}/ibdata1 ]; do sleep 0.01; done; {{0}}"
START_FULL_BACKUP = "systemctl start --no-block cluster-backup@full:main"
LIST_LEFTOVERS = "ls -d /var/lib/mysql?* /var/lib/mysql/.cluster-aside/* 2>/dev/null | grep -v mysql-files || true"
GTID_QUERY = "SELECT @@GLOBAL.gtid_executed"
# Deletes all data of a node. The data directory itself stays, because it is a mount point in a lab.
WIPE_DATA = "systemctl kill -s KILL mysql; systemctl stop mysql; find /var/lib/mysql -mindepth 1 -delete"

pytestmark = only_in_drills


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("backmy"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab, client="mysql --no-defaults")


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> MysqlShop:
    primary = str(lab.status()["databases"]["main"]["primary"])
    return MysqlShop(lab, tmp_path_factory.mktemp("shop"), NODES, primary)


def test_backups_start_automatically(backups: Backups) -> None:
    wait_for("the first full backup", lambda: backups.ids("full"), TIMEOUT, every=1)


def test_a_position_during_writes_is_restored_exactly(shop: MysqlShop, backups: Backups) -> None:
    """The test takes backups under load, and then deletes rows. A restore to an earlier position is exact."""
    with shop.ledger("orders") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        backups.run("--full")
        ledger.wait_for(ROWS, TIMEOUT)
        backup = backups.run()
        ledger.wait_for(ROWS, TIMEOUT)
        before = {record.number for record in ledger.records() if record.kind == OK}
        position, expected = shop.snapshot("orders")
        ledger.wait_for(ROWS, TIMEOUT)
    shop.execute("DELETE FROM orders WHERE writer = 0")
    done = backups.cli("restore", "main", "--to", "scratch", "--at", position, "-o", "json").json
    assert done["copies"] == [backup["id"]]
    assert backup["kind"] == "full", "the backup is not a full one, although MySQL has no incremental backups"
    restored = {int(line) for line in backups.query_scratch("SELECT id FROM shop.orders").splitlines()}
    executed = "".join(backups.query_scratch("SELECT @@GLOBAL.gtid_executed").replace("\\n", "").split())
    acknowledged = {record.number for record in ledger.records() if record.kind == OK}
    unknown = {record.number for record in ledger.records() if record.kind == UNKNOWN}
    assert restored == expected
    assert executed == position
    assert before <= restored <= acknowledged | unknown
    assert acknowledged - restored, "no row was acknowledged after the restore position"
    print(f"{len(restored)} of {len(acknowledged)} rows at {position}, in {done['seconds']} s: {done['stages']}")
    backups.cli("restore", "main", "--to", "scratch", "--discard")
    assert backup["node"] != shop.app_node, "the backup was taken from the node that applications use"


def test_random_points_in_time_are_restored(shop: MysqlShop, backups: Backups) -> None:
    check_random_restores(shop, backups, 6)


def test_a_restore_to_a_timestamp_is_exact(shop: MysqlShop, backups: Backups) -> None:
    """The row written before the timestamp is restored, and the row written after it is not."""
    shop.execute("CREATE TABLE seconds (id INT PRIMARY KEY)")
    shop.execute("INSERT INTO seconds VALUES (1)")
    clock = "date -u +%s"
    start = int(backups.stack.on(shop.app_node, clock))
    wait_for(
        "the node's clock to pass the restore timestamp",
        lambda: int(backups.stack.on(shop.app_node, clock)) > start + 1,
        10,
        every=0.2,
    )
    shop.execute("INSERT INTO seconds VALUES (2)")
    timestamp = time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(start + 1))
    backups.cli("restore", "main", "--to", "scratch", "--at", timestamp)
    assert backups.query_scratch("SELECT id FROM shop.seconds").split() == ["1"]
    backups.cli("restore", "main", "--to", "scratch", "--discard")


def test_a_dump_during_writes_is_consistent(shop: MysqlShop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_consistent_dump(shop, backups, ROWS, tmp_path)


def test_a_table_is_dumped_and_loaded_elsewhere(shop: MysqlShop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_table_dump(shop, backups, tmp_path)


def test_a_killed_dump_leaves_only_a_partial_file(shop: MysqlShop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_killed_dump(backups, tmp_path, shop.nodes)


def test_status_shows_a_passed_restore_test(backups: Backups) -> None:
    rows = backups.cli("backup", "verify", "main", "-o", "json").json["runs"]
    proof = next(item["result"] for item in rows if item["step"] == "prove")
    assert proof["rows"] > ROWS
    assert [item["id"] for item in backups.all() if item["proven"]] == proof["chain"]
    status = backups.stack.status()
    assert status["backups"]["main"]["bak1"]["proof"]["failed"] is None
    assert not [item for item in status["problems"] if "bak1" in item], status["problems"]
    print(f"proof: {proof['rows']} rows, {proof['stages']}")


def has_no_copies(backups: Backups) -> bool:
    """Return whether the temporary copies that backups create are gone from all nodes."""
    return not any(backups.stack.on(node, f"ls -d {COPY_DIR} 2>/dev/null || true").strip() for node in NODES)


@pytest.mark.parametrize(
    "kill",
    ["systemctl kill -s KILL cluster-backup@full:main", "pkill -KILL -u mysql -x restic"],
    ids=["everything", "restic"],
)
def test_a_killed_backup_is_never_listed(backups: Backups, kill: str) -> None:
    with backups.timers_stopped():
        before = backups.ids("full")
        assert backups.stack.on("bak1", KILL_BACKUP.format(kill), 120).strip() != "success"
        assert backups.ids("full") == before
        backup = backups.run("--full")
        assert backup["id"] in backups.ids("full")
    wait_for(
        "the temporary copies to be removed from all nodes", lambda: has_no_copies(backups), TIMEOUT, every=0.5
    )
    backups.cli("backup", "verify", "main")


@contextmanager
def killed_on_the_source(backups: Backups, unit: str) -> Iterator[None]:
    """Kill `unit` on the node that begins a copy during the block.

    All nodes wait for that, because the choice of the source depends on their connections at that moment.
    """
    wait_for("the earlier temporary copies to be removed", lambda: has_no_copies(backups), TIMEOUT, every=0.5)
    script = AFTER_COPY_STARTS.format(f"systemctl kill -s KILL {unit}")
    try:
        for node in NODES:
            backups.stack.on(node, f"systemd-run --collect --unit=kill-source sh -c '{script}'")
        yield
    finally:
        for node in NODES:
            backups.stack.on(node, "systemctl stop kill-source || true")  # it has ended on the source


@pytest.mark.parametrize("what", ["cluster-backup-source", "mysql"])
def test_a_killed_source_leaves_no_files(shop: MysqlShop, backups: Backups, what: str) -> None:
    """The backup service or MySQL is killed during a backup. No temporary files remain; the next backup works."""
    with backups.timers_stopped():
        backups.run("--full")
        before = backups.ids("full")
        with killed_on_the_source(backups, what):
            backups.stack.on("bak1", START_FULL_BACKUP)
            wait_for(
                "the status to report the interrupted backup",
                lambda: backups.state()["copies"].get("bad"),
                TIMEOUT,
                every=0.5,
            )
        print(backups.state()["copies"]["bad"]["why"])
        assert backups.ids("full") == before
        wait_for("a node to be able to provide a backup", lambda: has_backup_source(backups), TIMEOUT, every=0.5)
        backup = backups.run("--full")
        assert backup["id"] not in before
        wait_for(
            "the temporary copies to be removed from all nodes", lambda: has_no_copies(backups), TIMEOUT, every=0.5
        )
    shop.execute("CREATE TABLE IF NOT EXISTS after_kills (id INT PRIMARY KEY AUTO_INCREMENT)")
    shop.execute("INSERT INTO after_kills VALUES ()")
    backups.cli("backup", "verify", "main")


def test_a_backup_is_refused_if_the_source_nodes_lack_disk_space(backups: Backups) -> None:
    """The backup fails before it writes anything."""
    mount_small_disk = (
        f"mount -t tmpfs -o size=64m,mode=700,uid=$(id -u mysql),gid=$(id -g mysql) none {FILES_DIR}"
    )
    restart = "systemctl restart cluster-backup-source"
    with backups.timers_stopped():
        for node in NODES:
            backups.stack.on(node, f"{mount_small_disk} && {restart}")
        try:
            done = backups.cli("backup", "run", "main", "--full", "-o", "json", code=1)
        finally:
            for node in NODES:
                backups.stack.on(node, f"systemctl stop cluster-backup-source; umount {FILES_DIR}; {restart}")
        assert re.search(
            r"there is no room for a copy .* MB are needed, \d+ MB are free", done.json["error"]["why"]
        )
        backups.run("--full")


def test_one_table_is_restored_beside_the_live_one(shop: MysqlShop, backups: Backups) -> None:
    shop.execute("CREATE TABLE goods (id INT PRIMARY KEY, name VARCHAR(20), twice INT AS (id * 2) STORED)")
    shop.execute("INSERT INTO goods (id, name) VALUES (1, 'Käse'), (2, 'a\\'b'), (3, NULL)")
    position, ids = shop.snapshot("goods")
    shop.execute("DELETE FROM goods WHERE id > 0")
    done = backups.cli("restore", "main", "--table", "shop.goods", "--at", position, "-o", "json").json
    assert ids == {1, 2, 3}
    output = backups.stack.on(
        shop.app_node,
        f"{shop.client} --default-character-set=utf8mb4 -e 'SELECT * FROM {done['table']} ORDER BY id'",
    )
    assert [line.split("\t") for line in output.splitlines()] == [["1", "Käse", "2"], ["2", "a'b", "4"],
                                                                  ["3", "NULL", "6"]]  # fmt: skip


def pick_secondary(backups: Backups) -> str:
    """Return a node that does not accept writes."""
    primary = backups.stack.status()["databases"]["main"]["primary"]
    return [node for node in NODES if node != primary][-1]


def test_a_node_with_damaged_data_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """A node is restored while clients write, although the restore is killed once and repeated.

    No other node has to send a full copy of the data, and no write is lost.
    """
    node = pick_secondary(backups)
    args = ("restore", "main", "--node", node)
    with shop.ledger("rotten") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        primary = str(backups.stack.status()["databases"]["main"]["primary"])
        refused = backups.cli("restore", "main", "--node", primary, "--yes", code=1)
        assert f"{primary} accepts writes" in refused.err
        backups.corrupt_data(node)
        output = backups.cli(*args, "--dry-run").err
        assert "no full copy is needed" in output, output
        backups.run_and_kill("exchange", *args, "--yes", after=0.5)
        problems = [
            item for item in backups.stack.status()["problems"] if f"interrupted restore of {node}" in item
        ]
        assert len(problems) == 1, problems
        before = ledger.acknowledged
        done = backups.cli(*args, "--yes", "-o", "json").json
        ledger.wait_for(ROWS, TIMEOUT)
        print(f"{node} after {done['seconds']} s: {done['stages']}; {ledger.acknowledged - before} rows meanwhile")
    check_restored_member(shop, backups, node)
    ids = shop.ids_per_node("rotten")
    assert ids == [ids[0]] * len(NODES)
    assert {item.number for item in ledger.records() if item.kind == OK} <= ids[0]
    backups.run()
    backups.cli("backup", "verify", "main")
    assert f"{node} was restored separately" in backups.cli("restore", "main", "--undo", "--yes", code=2).err
    backups.cli(*args, "--delete-previous", "--yes")
    assert "restore" not in backups.stack.on(node, LIST_LEFTOVERS)
    backups.stack.settle(TIMEOUT)


def query_all_nodes(backups: Backups, sql: str) -> set[str]:
    """Run a query on every node, and return the distinct results."""
    return {backups.stack.on(node, f'{backups.client} -BN -e "{sql}"') for node in NODES}


def check_restored_member(shop: MysqlShop, backups: Backups, node: str) -> None:
    """Check that a node was not cloned, is a full member of the group, is read-only, and has normal settings."""
    backups.stack.on(node, CHECK_FROM_BACKUP)
    wait_for("all nodes to have the same GTID set", lambda: len(query_all_nodes(backups, GTID_QUERY)) == 1, 60)
    sql = "SELECT @@super_read_only, @@group_replication_clone_threshold, @@group_replication_bootstrap_group"
    assert backups.stack.on(node, f"{shop.client} -e '{sql}'").split() == ["1", "1000000", "0"]
    assert len(query_all_nodes(backups, "SELECT @@server_uuid")) == len(NODES)
    grants = backups.stack.on(node, f"{shop.client} -e \"SHOW GRANTS FOR 'mysql'@'localhost'\"")
    assert "INSERT" not in grants, "mysql@localhost still has the INSERT privilege that only the replay needs"


def test_a_node_with_a_lost_disk_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """The test deletes a node's data, restores the node, and then undoes the restore.

    After the undo, the node is empty again, so its server cannot start.
    """
    node = pick_secondary(backups)
    shop.execute("CREATE TABLE kept_elsewhere (id INT PRIMARY KEY)")
    shop.execute("INSERT INTO kept_elsewhere VALUES (1)")
    backups.stack.on(node, WIPE_DATA)
    args = ("restore", "main", "--node", node)
    backups.cli(*args, "--yes")
    check_restored_member(shop, backups, node)
    assert shop.ids_per_node("kept_elsewhere") == [{1}] * len(NODES)
    undone = backups.cli(*args, "--undo", "--yes")
    assert "cannot rejoin the database with it" in undone.err
    done = cluster("up", backups.stack.folder, "--only", "database", timeout=600)
    assert done.code == 0, done
    assert shop.ids_per_node("kept_elsewhere") == [{1}] * len(NODES)  # an empty node gets a copy from another one
    backups.cli(*args, "--delete-previous", "--yes")
    backups.stack.settle(TIMEOUT)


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
    check_killed_node_restore(shop, backups, stage, after, way, pick_secondary(backups))
    backups.run("--full")  # Else each later restore replays what was written during this one, and takes longer.


def test_a_restored_node_has_the_current_password(shop: MysqlShop, backups: Backups) -> None:
    """A restored node rejoins its group even if no backup contains the current replication password.

    The test changes the password after the last backup of the data and of the binary logs.
    """
    node = pick_secondary(backups)
    backups.wait_for_binlogs(time.time())
    with backups.sources_stopped(NODES):
        backups.cli("secrets", "rotate", "database_main.cluster_replication")
        shop.execute("CREATE TABLE rotated (id INT PRIMARY KEY)")
        shop.execute("INSERT INTO rotated VALUES (1)")
        backups.cli("restore", "main", "--node", node, "--yes")
    check_restored_member(shop, backups, node)
    assert shop.ids_per_node("rotated") == [{1}] * len(NODES)
    backups.cli("restore", "main", "--node", node, "--delete-previous", "--yes")
    backups.stack.settle(TIMEOUT)


def test_a_node_is_not_restored_if_it_could_not_catch_up(shop: MysqlShop, backups: Backups) -> None:
    """The restore is refused if the other nodes have purged the binary logs written after the last backup."""
    node = pick_secondary(backups)
    backups.wait_for_binlogs(time.time())
    with backups.sources_stopped(NODES):
        shop.execute("CREATE TABLE purged (id INT PRIMARY KEY)")
        for other in NODES:
            if other != node:
                backups.purge_binlogs(other)
        done = backups.cli("restore", "main", "--node", node, "--yes", code=1)
    assert "in its binary logs; purged transactions" in done.err
    assert f"cluster rejoin {node} --clone" in done.err
    assert backups.stack.status()["databases"]["main"]["restore"] is None
    backups.stack.settle(TIMEOUT)
    backups.wait_for_binlogs(time.time())  # fetches from `node`, which still has all logs
    backups.cli("restore", "main", "--node", node, "--dry-run")


def test_the_state_before_a_statement_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """`--before-query` works for a statement that changes rows, and for one that drops the table."""
    shop.execute("CREATE TABLE hasty (id INT PRIMARY KEY)")
    shop.execute("INSERT INTO hasty VALUES (1), (2), (3)")
    shop.execute("DELETE FROM hasty WHERE id > 1")
    shop.execute("DROP TABLE hasty")
    for query, expected in (("delete from hasty", {1, 2, 3}), ("drop table `?hasty", {1})):
        backups.cli("restore", "main", "--to", "scratch", "--before-query", query)
        assert set(map(int, backups.query_scratch("SELECT id FROM shop.hasty").split())) == expected


def test_the_running_database_is_restored(shop: MysqlShop, backups: Backups) -> None:
    """A restore brings back rows that were deleted by mistake, even if it is killed and has to be repeated.

    No GTID is used twice.
    """
    with shop.ledger("kept") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        position, expected = shop.snapshot("kept")
        shop.execute("DELETE FROM kept WHERE id % 2 = 0")
        ledger.wait_for(ROWS, TIMEOUT)
        before, old_gtids = backups.ids("full"), executed_gtids(shop)
        args = ("restore", "main", "--to", "cluster", "--at", position, "--yes")
        backups.run_and_kill("exchange", *args, after=2.0)
        problems = [item for item in backups.stack.status()["problems"] if "interrupted restore" in item]
        assert len(problems) == 1, problems
        assert "interrupted restore" in backups.cli("db", "unfence", "main", code=1).err
        done = backups.cli(*args, "-o", "json").json
        count = ledger.acknowledged
        ledger.wait_for(ROWS, TIMEOUT)
    print(f"back in service after {done['seconds']} s: {done['stages']}; {ledger.acknowledged - count} rows since")
    ids = shop.ids_per_node("kept")
    assert ids == [ids[0]] * len(NODES)
    new_ids = ids[0] - expected
    assert expected <= ids[0]
    assert new_ids <= {item.number for item in ledger.records()}
    assert old_gtids <= executed_gtids(shop), (
        "GTIDs from before the restore are missing from gtid_executed and could be reused"
    )
    assert highest_number(executed_gtids(shop)) > highest_number(old_gtids) + MILLION
    wait_for(
        "a new full backup after the restore", lambda: set(backups.ids("full")) - set(before), TIMEOUT, every=1
    )
    with backups.timers_stopped():
        assert min(before) in backups.ids("full"), "the oldest full backup from before the restore was deleted"
        backups.cli("restore", "main", "--to", "scratch", "--at", position, "--dry-run")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    backups.stack.settle(TIMEOUT)


def test_a_restore_is_undone_and_confirmed(shop: MysqlShop, backups: Backups) -> None:
    """An undo of the previous test's restore brings the earlier data back on every node.

    After the undo, as after a restore, new transactions get GTIDs that were never used before.
    """
    old_gtids = executed_gtids(shop)
    done = backups.cli("restore", "main", "--undo", "--yes", "-o", "json").json
    print(f"taken back after {done['seconds']} s: {done['stages']}")
    ids = shop.ids_per_node("kept")
    assert ids == [ids[0]] * len(NODES)
    assert highest_number(executed_gtids(shop)) > highest_number(old_gtids), (
        "the undo did not skip the GTIDs that were assigned since the restore"
    )
    backups.cli("restore", "main", "--delete-previous", "--yes")
    for node in NODES:
        assert "restore" not in backups.stack.on(node, LIST_LEFTOVERS)
    shop.execute("CREATE TABLE after_undo (id INT PRIMARY KEY)")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    backups.stack.settle(TIMEOUT)


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [("fence", 0.5, "undo"), ("exchange", 3.5, "undo"), ("start", 10.0, "undo"), ("start", 20.0, "again")],
)
def test_a_killed_restore_is_finished_or_undone(
    shop: MysqlShop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """After a repeated restore, the nodes have the restored rows. After an undo, they have the previous rows."""
    check_killed_restore(shop, backups, stage, after, way)


def executed_gtids(shop: MysqlShop) -> GtidSet:
    """Return the executed GTIDs of the node that accepts writes."""
    output = shop.stack.on(shop.app_node, f"{shop.client} -e 'SELECT @@GLOBAL.gtid_executed'")
    return GtidSet.parse(output.replace("\\n", "").replace("\n", ""))


def highest_number(gtids: GtidSet) -> int:
    """Return the highest transaction number of a GTID set."""
    return max(ranges[-1][1] for ranges in gtids.parts.values())


def test_verify_reports_missing_binary_logs(shop: MysqlShop, backups: Backups) -> None:
    for _ in range(3):
        shop.execute("INSERT INTO after_kills VALUES ()")
        backups.wait_for_binlogs(time.time())
    with backups.damaged(backups.forget_command(backups.ids("binlogs")[-2])):
        done = backups.cli("backup", "verify", "main", "-o", "json", code=1)
    assert "binlogs are missing" in done.json["error"]["why"], done
    backups.cli("backup", "verify", "main")


def test_losing_the_source_node_leaves_no_gap_in_the_backups(shop: MysqlShop, backups: Backups) -> None:
    check_loss_of_the_source(shop, backups)
