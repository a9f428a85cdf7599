"""Backups contain all acknowledged rows, restores are exact, and damage is reported.

`make test` runs some of the tests. `make drill` runs all of them, including the measurements.
"""

import hashlib
import itertools
import json
import os
import re
import stat
import statistics
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.operations.backups.recovery_sheet import check_value
from cluster_cli.security.secrets.store import Secrets
from cluster_node.drill.verdict import OK, UNKNOWN
from tests.figures import report

from .conftest import Stack, running_lab
from .support import dumps, sysbench
from .support.backup_lab import CHANGE_SITE, CHECK_FROM_BACKUP, CREATE_SITE, DIGESTS, Backups
from .support.backup_points import check_random_restores
from .support.backup_shop import Shop
from .support.command import Done, wait_for
from .support.data_tier import DRILL, only_in_drills
from .support.lean import without_hardening

# To save time in `make test`, an arbiter takes the place of the third server. Each restore restarts all servers.
NODES, ARBITER = (("db1", "db2", "db3"), "") if DRILL else (("db1", "db2"), "arbiter: bak1")
FILE_NODES = NODES[-2:]  # the nodes whose files are backed up
TOPOLOGY = f"""
name: e2e-backup
provider: podman
network: {{subnet: 10.89.78.0/24}}
nodes:
  db[1:{len(NODES)}]: {{}}
  bak1: {{}}
databases:
  main:
    nodes: [{", ".join(NODES)}]
    {ARBITER}
    schemas: [shop]
    accounts: {{shop: {{schemas: [shop], rights: owner}}}}
    settings: {{innodb_buffer_pool_size: 64M, performance_schema: "OFF"}}
backup:
  nodes: [bak1]
  schedule: {{binlogs: {"10s" if DRILL else "1m"}, jitter: 0s}}
  files:
    site: {{nodes: [{", ".join(FILE_NODES)}], paths: [/srv/site, /etc/issue]}}
"""
ROWS, TIMEOUT, POINTS = 300, 180, 20
BENCH_SECONDS, BASELINE_SECONDS, WARM_UP_SECONDS, COPIES = 600, 15, 3, 3  # for sysbench during backups
RATE_LIMIT, SLOWDOWN = 50, 15  # rate limit in MB/s; aim for the drop in throughput during a backup, in percent
GCACHE_MEGABYTES = 128  # default size of the write-set cache of Galera
MEGABYTES = int(os.environ.get("CLUSTER_BACKUP_MB", "300"))
KILL_BACKUP = """
systemctl start --no-block cluster-backup@full:main
until pgrep -f '[r]estic backup --json --stdin' >/dev/null; do sleep 0.02; done
{0}
until [ "$(systemctl show -P ActiveState cluster-backup@full:main)" != activating ]; do sleep 0.1; done
systemctl show -P Result cluster-backup@full:main
"""

POSITION = "mariadb --no-defaults --skip-ssl -BNe 'SELECT @@gtid_binlog_pos'"


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("backup"), without_hardening(TOPOLOGY), "--no-verify") as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab)


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Shop:
    return Shop(lab, tmp_path_factory.mktemp("shop"), NODES)


def test_backups_start_automatically(backups: Backups) -> None:
    wait_for("the first full backup", lambda: backups.ids("full"), 180, every=1)


def test_a_position_during_writes_is_restored_exactly(shop: Shop, backups: Backups) -> None:
    """After a full and an incremental backup, rows are deleted. A restore to an earlier position is exact."""
    with shop.ledger("orders") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        full = backups.run("--full")
        ledger.wait_for(ROWS, TIMEOUT)
        increment = backups.run()
        ledger.wait_for(ROWS, TIMEOUT)
        before = {record.number for record in ledger.records() if record.kind == OK}
        position, expected = shop.snapshot("orders")
        ledger.wait_for(ROWS, TIMEOUT)
    with closing(shop.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("DELETE FROM orders WHERE writer = 0")
    result = backups.cli("restore", "main", "--to", "scratch", "--at", position, "-o", "json").json
    assert result["copies"] == [full["id"], increment["id"]]
    restored = {int(line) for line in backups.query_scratch("SELECT id FROM shop.orders").splitlines()}
    acknowledged = {record.number for record in ledger.records() if record.kind == OK}
    unknown = {record.number for record in ledger.records() if record.kind == UNKNOWN}
    assert restored == expected
    assert before <= restored <= acknowledged | unknown
    assert acknowledged - restored, "no row was acknowledged after the restore position"
    print(
        f"{len(restored)} of {len(acknowledged)} rows at {position}, in {result['seconds']} s: {result['stages']}"
    )
    backups.cli("restore", "main", "--to", "scratch", "--discard")
    assert full["node"] != shop.app_node, "the backup was taken from the node that applications use"
    assert increment["kind"] == "incremental"


@only_in_drills
def test_random_points_in_time_are_restored(shop: Shop, backups: Backups) -> None:
    check_random_restores(shop, backups, POINTS)


def test_a_dump_during_writes_is_consistent(shop: Shop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_consistent_dump(shop, backups, ROWS, tmp_path)


def test_a_table_is_dumped_and_loaded_elsewhere(shop: Shop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_table_dump(shop, backups, tmp_path)


@only_in_drills
def test_a_killed_dump_leaves_only_a_partial_file(shop: Shop, backups: Backups, tmp_path: Path) -> None:
    dumps.check_killed_dump(backups, tmp_path, shop.nodes)


def test_status_shows_a_passed_restore_test(backups: Backups) -> None:
    rows = backups.cli("backup", "verify", "main", "-o", "json").json["runs"]
    proof = next(entry["result"] for entry in rows if entry["step"] == "prove")
    assert proof["rows"] > ROWS
    assert [entry["id"] for entry in backups.all() if entry["proven"]] == proof["chain"]
    status = backups.stack.status()
    backup_status = status["backups"]["main"]["bak1"]
    assert status["backups"]["cluster"]["bak1"]["own"]["id"].startswith("cluster-")
    assert backup_status["proof"]["at"]
    assert backup_status["proof"]["failed"] is None
    assert not [entry for entry in status["problems"] if "bak1" in entry], status["problems"]
    print(f"proof: {proof['rows']} rows, {proof['stages']}")


def test_the_topology_and_secrets_are_restored(backups: Backups, tmp_path: Path) -> None:
    """The restored files match the originals.

    The key that `backup keys --print` writes decrypts the backup, and a wrong key does not.
    """
    assert not own_files_result(backups.cli("backup", "run", "cluster", "-o", "json"))["new"], (
        "`up` did not back up the current topology and secrets"
    )
    backups.cli("backup", "verify", "cluster")
    backups.cli("restore", "cluster", "--into", str(tmp_path / "own"))
    original = backups.stack.folder
    for name in ("topology.yml", "secrets.yml"):
        assert (tmp_path / "own" / name).is_file(), name
    assert (tmp_path / "own/topology.yml").read_bytes() == (original / "topology.yml").read_bytes()
    before, after = (
        Secrets.open(folder / "secrets.yml", "e2e-backup").entries() for folder in (original, tmp_path / "own")
    )
    assert after == before
    sheet, wrong = tmp_path / "sheet", tmp_path / "wrong"
    backups.cli("backup", "keys", "--print", code=2)
    backups.cli("backup", "keys", "--print", "--write", str(sheet))
    assert stat.S_IMODE(sheet.stat().st_mode) == 0o600
    assert "are correct" in backups.cli("backup", "keys", "--check", str(sheet)).out
    key = before["backup_recovery"].value
    other = key[::-1]
    wrong.write_text(sheet.read_text().replace(key, other).replace(check_value(key), check_value(other)))
    assert "does not open" in backups.cli("backup", "keys", "--check", str(wrong), code=1).out
    stored = backups.stack.on(backups.node, "python3 -B /usr/local/lib/cluster/backup own-give")
    assert json.loads(stored)["sealed"].startswith("$ANSIBLE_VAULT;")


def test_files_of_nodes_are_restored(backups: Backups, tmp_path: Path) -> None:
    """Files are restored to a directory and in place, with owners and modes. Then the restore is undone."""
    digests = {node: backups.stack.on(node, CREATE_SITE).strip() for node in FILE_NODES}
    backups.cli("backup", "run", "site")
    second_backup = backups.cli("backup", "run", "site", "-o", "json").json["runs"][0]["result"]
    assert second_backup["stored"] < second_backup["bytes"] / 2, "the second backup stored unchanged files again"
    backups.cli("backup", "verify", "site")
    backups.cli("restore", "site", "--into", str(tmp_path / "site"))
    page = (tmp_path / "site/db2/srv/site/deep/page").read_bytes()
    assert hashlib.sha256(page).hexdigest() == digests["db2"].splitlines()[0].split()[0]
    assert all((tmp_path / "site" / node / "etc/issue").read_text().strip() for node in FILE_NODES)
    changed = {node: backups.stack.on(node, CHANGE_SITE + DIGESTS).strip() for node in digests}
    assert all(changed[node] != digests[node] for node in digests)
    backups.cli("restore", "site", "--to", "cluster", "--yes")
    assert {node: backups.stack.on(node, DIGESTS).strip() for node in digests} == digests
    assert "kept aside" in backups.cli("restore", "site", "--to", "cluster", "--yes", code=1).err
    backups.cli("restore", "site", "--undo", "--yes")
    assert {node: backups.stack.on(node, DIGESTS).strip() for node in digests} == changed
    backups.cli("restore", "site", "--delete-previous", "--yes")


def own_files_result(result: Done) -> dict[str, Any]:
    """Return the result of a backup of the topology and the secrets."""
    backup_result: dict[str, Any] = result.json["runs"][0]["result"]
    return backup_result


@pytest.mark.parametrize(
    "kill",
    [
        "systemctl kill -s KILL cluster-backup@full:main",
        pytest.param("kill -KILL $(systemctl show -P MainPID cluster-backup@full:main)", marks=only_in_drills),
        pytest.param("pkill -KILL -u mysql -x restic", marks=only_in_drills),
    ],
    ids=["everything", "the program", "restic"],
)
def test_a_killed_backup_is_never_listed(backups: Backups, kill: str) -> None:
    before = backups.ids("full", "incremental")
    assert backups.stack.on("bak1", KILL_BACKUP.format(kill), 120).strip() != "success"
    assert backups.ids("full", "incremental") == before
    backup = backups.run("--full")
    assert backup["id"] in backups.ids("full")


def test_the_running_database_is_restored(shop: Shop, backups: Backups) -> None:
    """A restore brings back rows that were deleted by mistake, even if it is killed and has to be repeated.

    The restore starts a new series of binary logs. The backups from before the restore must remain usable.
    """
    with shop.ledger("kept") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
    expected = shop.ids_per_node("kept")[0]
    shop.execute("DELETE FROM kept WHERE id > 0")
    shop.execute("INSERT INTO kept (id, writer, sequence, payload) VALUES (1, 0, 0, '')")
    before = backups.ids("full", "incremental")
    query = ("--before-query", "delete from kept")
    dry_run = backups.cli("restore", "main", "--to", "cluster", *query, "--dry-run")
    assert "DELETE FROM kept WHERE id > 0" in dry_run.err
    position = re.findall(r"--at (\S+)", dry_run.err)[0]  # the newest
    args = ("restore", "main", "--to", "cluster", "--at", position, "--yes")
    backups.run_and_kill("exchange", *args, after=2.0)
    problems = [problem for problem in backups.stack.status()["problems"] if "interrupted restore" in problem]
    assert len(problems) == 1, problems
    assert "interrupted restore" in backups.cli("db", "unfence", "main", code=1).err
    result = backups.cli(*args, "-o", "json").json
    print(f"back in service after {result['seconds']} s: {result['stages']}")
    assert shop.ids_per_node("kept") == [expected] * len(shop.nodes)
    wait_for(
        "a new full backup after the restore", lambda: set(backups.ids("full")) - set(before), TIMEOUT, every=1
    )
    with backups.timers_stopped():  # waits until the running backup has applied the retention policy
        assert min(before) in backups.ids("full"), "the oldest full backup from before the restore was deleted"
        backups.cli("restore", "main", "--to", "scratch", "--at", position, "--dry-run")
    shop.execute("INSERT INTO kept (id, writer, sequence, payload) VALUES (2, 0, 1, '')")
    backups.cli("backup", "verify", "main")
    backups.cli("restore", "main", "--to", "scratch", "--at", position, "--dry-run")  # the old series still works
    backups.stack.settle()


@only_in_drills
def test_one_table_is_restored_beside_the_live_one(shop: Shop, backups: Backups) -> None:
    """Two tables are each restored under a new name, as they were before a mistaken UPDATE.

    A foreign key links the two tables. The live table must stay unchanged.
    """
    constraint = "CONSTRAINT which FOREIGN KEY (good) REFERENCES goods (id)"
    shop.execute("CREATE TABLE goods (id INT PRIMARY KEY, name VARCHAR(20), twice INT AS (id * 2) STORED)")
    shop.execute(f"CREATE TABLE sold (id INT PRIMARY KEY, good INT, {constraint})")
    shop.execute("INSERT INTO goods (id, name) VALUES (1, 'Käse'), (2, 'a\\'b'), (3, NULL)")
    shop.execute("INSERT INTO sold VALUES (7, 1), (8, 3)")
    shop.execute("UPDATE sold SET good = 2")
    expected = {"goods": ((1, "Käse", 2), (2, "a'b", 4), (3, None, 6)), "sold": ((7, 1), (8, 3))}
    for name in expected:
        args = ("restore", "main", "--table", f"shop.{name}", "--before-query", "update sold")
        result = backups.cli(*args, "-o", "json").json
        with closing(shop.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(f"SELECT * FROM {result['table']} ORDER BY id")
            assert cursor.fetchall() == expected[name]
            cursor.execute("SELECT * FROM sold ORDER BY id")
            assert cursor.fetchall() == ((7, 2), (8, 2))
    shop.execute("INSERT INTO sold VALUES (9, 1)")  # the backup node has not fetched this yet
    assert backups.cli("restore", "main", "--table", "shop.sold", "-o", "json").json["rows"] == 3


def test_a_restore_is_undone_and_confirmed(shop: Shop, backups: Backups) -> None:
    """An undo of an earlier test's restore brings the previous data back on every node.

    Like the restore, the undo starts a new series of binary logs.
    """
    result = backups.cli("restore", "main", "--undo", "--yes", "-o", "json").json
    print(f"taken back after {result['seconds']} s: {result['stages']}")
    assert shop.ids_per_node("kept") == [{1}] * len(shop.nodes)
    backups.cli("restore", "main", "--delete-previous", "--yes")
    assert backups.stack.on("db1", "ls -d /var/lib/mysql?* || true").strip() == ""
    backups.stack.settle()


@only_in_drills
def test_writes_continue_while_the_last_node_receives_the_restored_data(shop: Shop, backups: Backups) -> None:
    with shop.ledger("through") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        position, expected = shop.snapshot("through")
        ledger.wait_for(ROWS, TIMEOUT)
        result = backups.cli("restore", "main", "--to", "cluster", "--at", position, "--yes", "-o", "json").json
        end_time = time.monotonic()
        ledger.wait_for(ROWS, TIMEOUT)
    fill_start = end_time - result["stages"]["fill"]
    since_fill = {
        record.number for record in ledger.records() if record.kind == OK and fill_start < record.timestamp
    }
    during_fill = {
        record.number
        for record in ledger.records()
        if record.kind == OK and fill_start < record.timestamp < end_time
    }
    print(f"{len(during_fill)} rows while the last node copied; {result['stages']}")
    assert during_fill
    ids = shop.ids_per_node("through")
    assert ids == [ids[0]] * len(shop.nodes)
    assert expected | since_fill <= ids[0]
    backups.cli("restore", "main", "--delete-previous", "--yes")


@only_in_drills
def test_a_node_with_damaged_data_is_restored(shop: Shop, backups: Backups) -> None:
    """A node is restored while clients write, although the restore is killed once and repeated.

    No other node has to send a full copy of the data, and no write is lost.
    """
    args = ("restore", "main", "--node", "db3")
    with shop.ledger("rotten") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        assert "db1 accepts writes" in backups.cli("restore", "main", "--node", "db1", "--yes", code=1).err
        backups.corrupt_data("db3")
        output = backups.cli(*args, "--dry-run").err
        assert "no full copy is needed" in output, output
        backups.run_and_kill("exchange", *args, "--yes", after=0.5)
        problems = [entry for entry in backups.stack.status()["problems"] if "interrupted restore of db3" in entry]
        assert len(problems) == 1, problems
        before = ledger.acknowledged
        result = backups.cli(*args, "--yes", "-o", "json").json
        ledger.wait_for(ROWS, TIMEOUT)
        print(
            f"db3 after {result['seconds']} s: {result['stages']}; {ledger.acknowledged - before} rows meanwhile"
        )
    backups.stack.on("db3", CHECK_FROM_BACKUP)
    ids = shop.ids_per_node("rotten")
    assert ids == [ids[0]] * len(shop.nodes)
    assert {entry.number for entry in ledger.records() if entry.kind == OK} <= ids[0]
    assert len({backups.stack.on(node, POSITION) for node in shop.nodes}) == 1, (
        "the nodes have different GTID positions"
    )
    backups.run()
    backups.cli("backup", "verify", "main")
    assert "db3 was restored separately" in backups.cli("restore", "main", "--undo", "--yes", code=2).err
    backups.cli(*args, "--delete-previous", "--yes")
    assert backups.stack.on("db3", "ls -d /var/lib/mysql?* || true").strip() == ""
    backups.stack.settle()


@only_in_drills
def test_a_node_with_a_lost_disk_is_restored(shop: Shop, backups: Backups) -> None:
    """The node has no data before the restore, so the undo empties it again."""
    shop.execute("CREATE TABLE kept_elsewhere (id INT PRIMARY KEY)")
    shop.execute("INSERT INTO kept_elsewhere VALUES (1)")
    backups.stack.on("db2", "systemctl kill -s KILL mariadb; systemctl stop mariadb; rm -r /var/lib/mysql")
    args = ("restore", "main", "--node", "db2")
    backups.cli(*args, "--yes")
    backups.stack.on("db2", CHECK_FROM_BACKUP)
    assert shop.ids_per_node("kept_elsewhere") == [{1}] * len(shop.nodes)
    backups.cli(*args, "--undo", "--yes")
    assert shop.ids_per_node("kept_elsewhere") == [{1}] * len(shop.nodes)  # refilled from another node
    backups.cli(*args, "--delete-previous", "--yes")
    backups.stack.settle(TIMEOUT)


@only_in_drills
def test_a_node_that_could_not_catch_up_is_not_restored(shop: Shop, backups: Backups) -> None:
    """The restore is refused if the other nodes no longer have all changes made after the last backup.

    The error names an alternative.
    """
    backups.wait_for_binlogs(time.time())
    shop.execute("CREATE TABLE forgotten (id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(1300))")
    with backups.sources_stopped(shop.nodes):
        for _ in range(GCACHE_MEGABYTES // 6 + 6):
            shop.execute("INSERT INTO forgotten (v) SELECT RPAD(MD5(seq), 1300, MD5(RAND())) FROM seq_1_to_5000")
        result = backups.cli("restore", "main", "--node", "db3", "--yes", code=1)
    assert "have only changes after" in result.err
    assert "cluster up --only database" in result.err
    assert backups.stack.status()["databases"]["main"]["restore"] is None
    assert backups.stack.on("db3", "ls -d /var/lib/mysql?* || true").strip() == ""
    backups.cli("restore", "main", "--node", "db3", "--dry-run")  # the dry run fetches the missing logs


@only_in_drills
@pytest.mark.parametrize("trouble", ["small", "away"])
def test_an_unwritable_store_is_reported(shop: Shop, backups: Backups, trouble: str) -> None:
    """If the backup disk is full or unmounted, the errors are reported.

    No partial backup is listed, and no binary logs are lost.
    """
    before = backups.ids()
    shop.execute(f"CREATE TABLE {trouble}_store (id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(1200))")
    with getattr(backups, trouble)():
        noise = "RPAD(SHA2(RAND(), 512), 1200, SHA2(RAND(), 512))"
        shop.execute(f"INSERT INTO {trouble}_store (v) SELECT {noise} FROM seq_1_to_9000")
        reason = backups.cli("backup", "run", "main", "--full", "-o", "json", code=1).json["error"]["why"]
        print(f"{trouble}: {reason}")
        assert re.search("no space left" if trouble == "small" else "is it mounted|unable to open", reason), reason
        wait_for(
            "the status to report a failed fetch of the binary logs",
            lambda: backups.state().get("binlogs", {}).get("bad"),
            TIMEOUT,
            every=1,
        )
        assert not backups.stack.status()["healthy"]
        ended = time.time()  # afterwards, the drill's fault repeats its backup
    listed = {backup["id"] for backup in backups.all() if backup["kind"] != "binlogs" and backup["at"] < ended}
    assert listed <= {*before}, "an incomplete backup is listed"
    shop.execute(f"INSERT INTO {trouble}_store (v) VALUES ('after')")
    backups.wait_for_binlogs(time.time())
    backups.cli("backup", "verify", "main")
    backups.run("--full")
    backups.cli("backup", "verify", "main")


@only_in_drills
def test_a_killed_backup_source_is_reported(backups: Backups) -> None:
    before = backups.ids("full", "incremental")
    lines = [
        "systemctl start --no-block cluster-backup@full:main",
        "until pgrep -f '[r]estic backup --json --stdin' >/dev/null; do sleep 0.02; done",
    ]
    backups.stack.on("bak1", "\n".join(lines))
    for node in ("db1", "db2", "db3"):
        backups.stack.on(node, "systemctl kill -s KILL cluster-backup-source")
    wait_for(
        "the status to report the interrupted backup",
        lambda: backups.state()["copies"].get("bad"),
        TIMEOUT,
        every=0.5,
    )
    assert "was interrupted" in backups.state()["copies"]["bad"]["why"]
    assert backups.ids("full", "incremental") == before
    wait_for("a node to be able to provide a backup", lambda: has_backup_source(backups), TIMEOUT, every=0.5)
    backups.run("--full")


def has_backup_source(backups: Backups) -> bool:
    """Return whether any database node reports that it can provide a backup."""
    output = json.loads(backups.stack.on("bak1", "python3 -B /usr/local/lib/cluster/backup look"))
    return any(state["fit"] for state in output["main"]["nodes"].values())


DAMAGES: dict[str, tuple[Callable[[Backups], str], str]] = {
    "a flipped bit": (Backups.bit_flip_command, "was changed or is damaged"),
    "a file cut short": (Backups.truncate_command, "truncated|damaged"),
    "a missing increment": (
        lambda backups: backups.forget_command(backups.ids("incremental")[-2]),
        "not in the repository",
    ),
    "missing binlogs": (lambda backups: backups.forget_command(backups.ids("binlogs")[-2]), "binlogs are missing"),
    "another key": (lambda _: "echo wrong > /etc/cluster/backup.key", "the key does not open"),
}


QUICK_DAMAGES = ("a flipped bit",)


@pytest.fixture
def whole(shop: Shop, backups: Backups) -> None:
    """Make a full backup. In `make drill`, add two incremental backups, then at least three binlog backups."""
    if not DRILL:
        backups.run("--full")
        return
    if [backup["kind"] for backup in backups.all() if backup["kind"] != "binlogs"][-2:] != ["incremental"] * 2:
        backups.run("--full")
        for _ in range(2):
            backups.run()
    with closing(shop.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE IF NOT EXISTS ticks (id INT PRIMARY KEY AUTO_INCREMENT, v INT)")
        for number in range(3):
            cursor.execute("INSERT INTO ticks (v) VALUES (%s)", (number,))
            backups.wait_for_binlogs(time.time())


@pytest.mark.usefixtures("whole")
@pytest.mark.parametrize(
    "what",
    [
        *QUICK_DAMAGES,
        *(pytest.param(each, marks=only_in_drills) for each in DAMAGES if each not in QUICK_DAMAGES),
    ],
)
def test_damage_is_detected_and_reported(backups: Backups, what: str) -> None:
    damage, error = DAMAGES[what]
    with backups.damaged(damage(backups)):
        result = backups.cli("backup", "verify", "main", "-o", "json", code=1)
        reason = result.json["error"]["why"]
    assert re.search(error, reason), reason
    print(f"{what}: {reason}")
    if DRILL:  # check the repaired repository before the next case
        backups.cli("backup", "verify", "main")


@only_in_drills
def test_a_lost_node_leaves_no_gap_in_the_binary_logs(shop: Shop, backups: Backups) -> None:
    check_loss_of_the_source(shop, backups)


def check_loss_of_the_source(shop: Shop, backups: Backups) -> None:
    """Check that the backup node fetches binary logs from another database node if its current source fails."""
    with shop.ledger("more") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        backups.wait_for_binlogs(time.time())
        source = str(backups.state()["binlogs"]["good"]["node"])
        assert source != shop.app_node
        backups.stack.lab.kill(source)
        ledger.wait_for(ROWS, TIMEOUT)
        backups.wait_for_binlogs(time.time())
        successor = str(backups.state()["binlogs"]["good"]["node"])
        ledger.wait_for(ROWS, TIMEOUT)
    assert successor != source
    backups.cli("backup", "verify", "main")
    backups.stack.lab.start(source)
    backups.stack.settle(TIMEOUT)


@only_in_drills
def test_duration_and_size_of_backups(shop: Shop, backups: Backups) -> None:
    """Compare the time of a full backup with that of running mariabackup by hand.

    After 1 % of the rows have changed, an incremental backup has less than a fifth of the full backup's size.
    """
    with closing(shop.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE big (id INT PRIMARY KEY, v VARCHAR(1300))")
        for start in range(0, MEGABYTES * 760, 5000):
            cursor.execute(
                f"INSERT INTO big SELECT seq, RPAD(MD5(seq), 1300, CONCAT(MD5(RAND()), ' amber ')) "
                f"FROM seq_{start}_to_{start + 4999}"
            )
    full = backups.run("--full")
    manual = manual_backup_seconds(backups, full["node"])
    with closing(shop.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("UPDATE big SET v = REVERSE(v) WHERE id < %s", (MEGABYTES * 760 // 100,))
    increment = backups.run()
    assert increment["kind"] == "incremental"
    base = next(backup for backup in backups.all() if backup["id"] == full["id"])
    manual_increment = manual_backup_seconds(backups, increment["node"], f"--incremental-lsn={base['to_lsn']}")
    proof = backups.cli("backup", "verify", "main", "-o", "json").json["runs"][1]["result"]
    with closing(shop.connect()) as connection, connection.cursor() as cursor:
        for start in range(0, MEGABYTES * 760, 5000):  # rewrite all rows, so that restic cannot deduplicate
            rewrite = "UPDATE big SET v = RPAD(SHA2(v, 512), 1300, CONCAT(SHA2(v, 256), ' slate '))"
            cursor.execute(f"{rewrite} WHERE id BETWEEN %s AND %s", (start, start + 4999))
    with backups.with_separate_cores():
        isolated = backups.run("--full")
        isolated_manual = manual_backup_seconds(backups, isolated["node"])
    print(f"where nodes share no cores: {isolated['seconds']:.1f} s, by hand {isolated_manual:.1f} s")
    for name, backup, by_hand in (("full copy", full, manual), ("incremental copy", increment, manual_increment)):
        report(f"{name}: size", backup["bytes"] / 1e6, "MB")
        report(f"{name}: time", backup["seconds"], "s")
        report(f"{name}: time by hand", by_hand, "s")
    print(f"proof of {proof['bytes'] / 1e6:.0f} MB in {proof['seconds']:.1f} s: {proof['stages']}")
    print(backups.compression_report())
    report("full backup", full["seconds"] / manual, "times as long as by hand", aim=3)
    assert increment["bytes"] < full["bytes"] / 5


@only_in_drills
def test_effect_of_a_backup_on_applications(shop: Shop, backups: Backups) -> None:
    """Measure how much sysbench's throughput drops during a backup. The nodes use separate cores."""
    target = sysbench.Target(shop.stack, shop.app_node, shop.app_node, "main", shop.address, 3306, shop.password)
    sysbench.install(target)
    with backups.with_separate_cores():
        baseline, during = measure_throughput(target, backups)
        with backups.rate_limited(RATE_LIMIT):
            limited_baseline, limited = measure_throughput(target, backups)
    report("backup: slowdown of sysbench", 100 - 100 * during / baseline, "%", aim=SLOWDOWN)
    report(
        f"backup at {RATE_LIMIT} MB/s: slowdown of sysbench",
        100 - 100 * limited / limited_baseline,
        "%",
        aim=SLOWDOWN,
    )


@only_in_drills
def test_downtime_of_a_restore(shop: Shop, backups: Backups) -> None:
    """Print the downtime of a restore. For comparison, also print how long `cp` needs to copy the data files."""
    shop.execute("CREATE TABLE IF NOT EXISTS big (id INT PRIMARY KEY, v VARCHAR(1300))")
    rows = shop.ids_per_node("big")[0]
    victim = min(rows)
    shop.execute(f"DELETE FROM big WHERE id = {victim}")
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.cli("restore", "main", "--delete-previous", "--yes")
    query = ("--before-query", f"delete from big where id = {victim}")
    result = backups.cli("restore", "main", "--to", "cluster", *query, "--yes", "-o", "json").json
    downtime = sum(result["stages"][stage] for stage in ("fence", "exchange", "start", "open"))
    copy = "cp -a /var/lib/mysql /var/tmp/by-hand; sync"
    timed_copy = f"s=$(date +%s.%N); {copy}; echo $(date +%s.%N) $s; rm -r /var/tmp/by-hand"
    end, start = map(float, backups.stack.on("db1", timed_copy, 600).split())
    report("restore: size", result["bytes"] / 1e6, "MB")
    report("restore: time", result["seconds"], "s")
    report("restore: downtime", downtime, "s")
    report("restore: time of cp", end - start, "s")
    print(f"stages: {result['stages']}; on the backup node: {result['restored']['stages']}")
    assert shop.ids_per_node("big") == [rows] * len(shop.nodes)


def manual_backup_seconds(backups: Backups, node: str, options: str = "") -> float:
    """Return how many seconds mariabackup needs to write a backup to a file on the database node's disk."""
    start_time = time.monotonic()
    backups.stack.on(
        node,
        "mariabackup --backup --user=root --socket=/run/mysqld/mysqld.sock --stream=xbstream "
        f"--target-dir=/var/tmp/hand {options} "
        "2>/dev/null > /var/tmp/hand.xbstream; rm /var/tmp/hand.xbstream",
        300,
    )
    return time.monotonic() - start_time


def measure_throughput(target: sysbench.Target, backups: Backups) -> tuple[float, float]:
    """Return sysbench's transactions per second between full backups, and during them, from a single run."""
    spans: list[tuple[float, float]] = []
    with sysbench.running(target, BENCH_SECONDS) as bench:
        time.sleep(BASELINE_SECONDS)
        for _ in range(COPIES):
            start_time = time.time()
            backups.run("--full")
            spans.append((start_time, time.time()))
            time.sleep(BASELINE_SECONDS)
        bench.stop()
        bench.wait(60)
    edges = [
        spans[0][0] - BASELINE_SECONDS + WARM_UP_SECONDS,
        *itertools.chain(*spans),
        spans[-1][1] + BASELINE_SECONDS,
    ]
    baseline = [
        tps for begin, end in zip(edges[::2], edges[1::2], strict=True) for tps in bench.between(begin, end)
    ]
    during = [tps for span in spans for tps in bench.between(*span)]
    return statistics.mean(baseline), statistics.mean(during)
