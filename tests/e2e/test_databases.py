"""Databases of all modes lose no acknowledged write when nodes fail.

`make test` runs some tests, with Galera only. `make drill` runs all faults in all modes, with and without lag,
and prints a table.
"""

import re
import statistics
import subprocess
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, nullcontext
from pathlib import Path

import pymysql
import pytest
import yaml

from cluster_cli.services.database.status import FENCE_FILES
from cluster_node.database.connection import connect as patient
from cluster_node.database.connection import tls_context
from cluster_node.database.ledger import Ledger
from cluster_node.mariadb import gtid
from tests.figures import report, report_outage

from .conftest import Stack, running_lab
from .support import sysbench
from .support.command import call_at_stage, cluster, wait_for
from .support.data_tier import (
    DRILL,
    GALERA,
    MODES,
    MYSQL_REPLICATION,
    REPLICATION,
    Database,
    only_in_drills,
)
from .support.database_faults import (
    AT_ONCE,
    ORDERS,
    RESTART_SECONDS,
    WRITER_ORDERS,
    Fault,
    disk_full,
    node_killed,
    old_data,
    power_on,
    server_killed,
    small_disk,
    two_writers_killed,
    wait_for_recovery,
    wait_for_writes,
    writer_disconnected,
    writer_fault,
)
from .support.full_server import all_connections_taken
from .support.interrupted import POINTS, REPAIRS, failover_killed, switchover_killed
from .support.lean import with_slow_vrrp, without_hardening
from .support.variants import chosen

# Variants: galera replication group_replication
TESTED = chosen({mode.name: mode for mode in MODES})
VIP = "10.89.75.100"
KILLS, KILLS_WITH_MANUAL_FAILOVER = (10, 3) if DRILL else (1, 1)  # number of kills in each mode
SWITCHOVER_SECONDS = 2.0
BENCH_SECONDS = 32
COPY_RATIO = 3.0  # aim for the time in which an empty node joins, relative to a plain copy of its data
ACCOUNTS = "accounts: {shop: {schemas: [shop], rights: owner}}"
SMALL_SETTINGS = 'settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}'
TOPOLOGY = f"""
name: e2e-data
provider: podman
network: {{subnet: 10.89.75.0/24}}
nodes:
  lb1: {{}}
  lb2: {{}}
  db1: {{}}
  db2: {{}}
  db3: {{}}
  rep1: {{}}
  rep2: {{}}
  rep3: {{}}
  my1: {{release: sid}}
  my2: {{release: sid}}
  my3: {{release: sid}}
time: {{servers: [lb1, lb2]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{{address: {VIP}, prefer: lb1}}]
databases:
  main:
    nodes: [db1, db2, db3]
    through: edge
    schemas: [shop]
    {ACCOUNTS}
    {SMALL_SETTINGS}
  orders:
    mode: replication
    nodes: [rep1, rep2, rep3]
    through: edge
    ports: {{write: 3316, read: 3317}}
    schemas: [shop]
    {ACCOUNTS}
    {SMALL_SETTINGS}
  books:
    engine: mysql
    mode: group_replication
    nodes: [my1, my2, my3]
    through: edge
    ports: {{write: 3326, read: 3327}}
    schemas: [shop]
    {ACCOUNTS}
    {SMALL_SETTINGS}
"""
FAULTS: dict[str, Callable[[Database], Fault]] = {
    "server killed -9": server_killed,
    "server frozen for 20 s": lambda database: writer_fault(database, "process-frozen"),
    "link cut for 20 s, and healed": writer_disconnected,
    "writer deaf to the others for 20 s": lambda database: writer_fault(database, "node-deaf"),
    "writer unheard by the others for 20 s": lambda database: writer_fault(database, "node-mute"),
    "two nodes killed, one after the other": two_writers_killed,
    "a node returns with old data": old_data,
}
under_lag = pytest.mark.parametrize("lagging", [False, True], ids=["", "under lag"])


def topology() -> str:
    """Return the topology with the databases of the tested modes, and their nodes."""
    document = yaml.safe_load(TOPOLOGY)
    names = {"lb1", "lb2"} | {node for mode in TESTED for node in mode.nodes}
    document["databases"] = {mode.database: document["databases"][mode.database] for mode in TESTED}
    document["nodes"] = {name: node for name, node in document["nodes"].items() if name in names}
    return str(yaml.safe_dump(document, sort_keys=False))


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    options = () if DRILL else ("--no-verify",)  # the fence test runs `cluster verify` instead
    with running_lab(
        tmp_path_factory.mktemp("data"), with_slow_vrrp(without_hardening(topology())), *options
    ) as stack:
        yield stack


@pytest.fixture(scope="module", params=TESTED, ids=lambda mode: mode.name)
def database(request: pytest.FixtureRequest, lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Database:
    return Database(lab, VIP, tmp_path_factory.mktemp(request.param.name), request.param)


def skip_other_modes_in_ci(database: Database) -> None:
    """Limit a slow test to Galera, because CI has no time for more. `make drill` runs the test in all modes."""
    if database.mode is not GALERA and not DRILL:
        pytest.skip("only make drill runs this test in modes other than Galera")


def test_killing_the_writers_node_loses_nothing(database: Database) -> None:
    gaps: list[float] = []
    kills = KILLS if database.mode.auto_failover else KILLS_WITH_MANUAL_FAILOVER
    for number in range(kills):
        rejoin_times: list[float] = []
        database.ensure_healthy()
        killed = database.writer()
        verdict = database.write_during_fault(
            f"writer's node killed, {number + 1} of {kills}", node_killed(database, rejoin_times)
        )
        assert database.writer() != killed  # even after the load balancers have seen the old writer return
        assert verdict.good, verdict.summary
        if database.mode.auto_failover:
            report(f"{database.mode.name}: return of a killed node", rejoin_times[0], "s", aim=RESTART_SECONDS)
        gaps.append(verdict.gap)
    name = f"{database.mode.name}, writer's node killed: median gap"
    report_outage(name, statistics.median(gaps), aim=database.mode.gap_seconds)


def test_a_switchover_loses_nothing(database: Database) -> None:
    def fault(ledger: Ledger) -> None:
        before = database.writer()
        done = database.cli("switchover", "-o", "json")
        ledger.wait_for(200, 60)
        assert database.writer() == done.json["node"] != before

    verdict = database.write_during_fault("switchover", fault)
    assert verdict.good, verdict.summary
    report_outage(f"{database.mode.name}: pause of a switchover", verdict.gap, aim=SWITCHOVER_SECONDS)
    assert verdict.in_a_row == 1  # one retry is enough, because the load balancer delays new connections


def test_a_fence_stops_writes_until_it_is_removed(database: Database) -> None:
    skip_other_modes_in_ci(database)
    database.settle()
    database.cli("db", "fence", "--yes")
    try:
        row = database.stack.status()["databases"][database.mode.database]
        assert (row["fenced"], row["writable"]) == (True, False)
        check_verify_while_fenced(database)
        node = database.nodes[0]
        database.stack.on(node, f"systemctl restart {database.mode.unit}", 120)  # the fence remains
        wait_for(
            f"{node} to answer queries after its restart",
            lambda: database.asked(node, "SELECT 1"),
            RESTART_SECONDS,
            every=0.5,
        )
        assert database.asked(node, "SELECT @@read_only").strip() == "1"
    finally:
        database.cli("db", "unfence")
    database.settle()


def check_verify_while_fenced(database: Database) -> None:
    """Check that `cluster verify` passes and mentions the fence, but fails if a node accepts writes."""
    role = database.mode.name.split()[0]  # both engines use the same role
    options = [arg for name in ("doorbell", "haproxy", role) for arg in ("--role", name)]
    done = cluster("verify", database.stack.folder, *options)
    assert done.code == 0, done
    assert f"database {database.mode.database} is fenced" in done.err
    node = database.nodes[-1]
    marker = FENCE_FILES[database.mode.unit]  # each unit is named after its engine
    database.stack.on(node, f"mv {marker} {marker}.away")
    try:
        assert cluster("verify", database.stack.folder, "--role", "doorbell").code == 5
    finally:
        database.stack.on(node, f"mv {marker}.away {marker}")


@pytest.mark.parametrize("order", ORDERS)
@pytest.mark.parametrize("missing", [False, True], ids=["", "one never returns"])
def test_losing_all_nodes_at_once_loses_no_write(database: Database, missing: bool, order: str) -> None:
    """After a power failure of all nodes, the database recovers, either automatically or through a command.

    With `missing`, the node that accepted writes stays off until the other nodes have recovered without it.
    """
    if (missing or order != AT_ONCE) and not DRILL:
        pytest.skip("only make drill runs this case")
    skip_other_modes_in_ci(database)
    if missing and order in WRITER_ORDERS:
        pytest.skip("this order starts the writer, but the writer is the missing node")

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        lost = writer if missing else ""
        for node in database.nodes:
            database.stack.lab.kill(node)
        power_on(database, order, writer, lost)
        recover(database, lost)
        ledger.wait_for(200, 90)
        if lost:
            database.stack.lab.start(lost)
            wait_for_recovery(database, lost)

    suffix = ", the writer's gone" if missing else ""
    assert database.write_during_fault(f"all nodes killed{suffix}, back {order}", fault).good
    if database.mode == GALERA:
        assert_same_last_gtid(database)


def assert_same_last_gtid(galera: Database) -> None:
    """Fail unless all nodes gave the last write the same GTID, in the domain of the group."""
    last = {gtid.parse_one(galera.asked(node, "SELECT WSREP_LAST_SEEN_GTID()").strip()) for node in galera.nodes}
    assert [position.domain for position in last] == [
        galera.live.host(galera.nodes[0]).vars["galera_domain_id"]
    ], last


def recover(database: Database, lost: str) -> None:
    """Recover the database as an operator does after all nodes were lost."""
    name, folder = database.mode.database, database.stack.folder
    args: tuple[object, ...] = ()
    if not database.mode.auto_failover:
        args = ("failover", name, "--yes", "-C", folder) if lost else ("up", folder, "--only", "database")
    elif lost:
        args = ("recover", name, "--without", lost, "--yes", "-C", folder)
    elif not database.mode.auto_recovery:
        args = ("recover", name, "-C", folder)
    if args:
        database.retry_command(*args)


@only_in_drills
def test_galera_restarts_after_its_nodes_failed_one_after_another(galera: Database) -> None:
    """The group restarts without an operator.

    Galera by itself would not restart here, because the node that failed first missed the last membership change.
    """

    def fault(ledger: Ledger) -> None:
        first = galera.writer()
        galera.stack.lab.kill(first)
        wait_for_writes(galera, ledger)
        for node in galera.nodes:
            if node != first:
                galera.stack.lab.kill(node)
        power_on(galera, AT_ONCE, first, "")
        ledger.wait_for(200, 90)

    assert galera.write_during_fault("all nodes killed one after another, back at once", fault).good


def diverge(galera: Database, stop: str) -> str:
    """Write a row on one node only, stop that node, and write the same row to the group. Return the node."""
    writer = galera.writer()
    node, insert = galera.others(writer)[0], "INSERT INTO twice.t VALUES (1)"
    galera.stack.on(
        writer, "mariadb -e 'CREATE OR REPLACE SCHEMA twice; CREATE TABLE twice.t (id INT PRIMARY KEY)'"
    )
    local = f"SET wsrep_sync_wait = 1; SELECT * FROM twice.t; SET wsrep_on = OFF; {insert}"
    galera.stack.on(node, f"mariadb -e '{local}' && systemctl {stop} mariadb", 120)
    galera.stack.on(writer, f"mariadb -e '{insert}'")
    return node


@only_in_drills
def test_a_crashed_galera_node_that_cannot_catch_up_gets_a_full_copy(galera: Database) -> None:
    """If a node cannot apply the missed writes after a crash, it automatically gets a full copy of the data.

    In a real crash, this happens if the recovered position is older than the node's data. The test simulates that
    with a row that the node already has when the group writes it.
    """
    node, journal = diverge(galera, "kill --signal=KILL"), "journalctl -q -u cluster-galera-catch-up -t python3"
    wait_for("a restart for a full copy", lambda: "full copy" in galera.stack.on(node, journal), 120, every=1)
    wait_for(f"{node} to serve reads again", lambda: galera.is_ready(node), 180, every=1)
    assert galera.stack.on(node, "mariadb -BNe 'SELECT * FROM twice.t; DROP SCHEMA twice'").split() == ["1"]
    galera.stack.on(node, "cd /var/lib/mysql/cluster-aside && ls before-*/twice/t.ibd && rm -r before-*")


@only_in_drills
def test_up_repairs_an_inconsistent_galera_node_and_keeps_its_data(galera: Database) -> None:
    stack, node = galera.stack, diverge(galera, "stop")
    stack.on(node, "systemctl start --no-block mariadb")
    wait_for("the inconsistency", lambda: "(Inconsistent)" in " ".join(stack.status()["problems"]), 120, every=1)
    done = cluster("up", stack.folder, "--only", "database", "--node", node, "--no-verify")
    assert done.code == 0, done
    assert stack.on(node, "mariadb -BNe 'SELECT * FROM twice.t; DROP SCHEMA twice'").split() == ["1"]
    stack.on(node, "ls /var/lib/mysql.before-*/twice/t.ibd && rm -r /var/lib/mysql.before-*")


KILL_AND_DROP_VIEW = (
    "systemctl kill --signal=KILL mariadb; systemctl stop mariadb; rm -f /var/lib/mysql/gvwstate.dat"
)


def kill_all_servers(database: Database) -> None:
    """Kill all Galera servers and delete their gvwstate.dat, so that the group cannot restart automatically."""
    for node in database.nodes:
        database.stack.on(node, KILL_AND_DROP_VIEW)


@pytest.fixture(scope="module")
def galera(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Database:
    if GALERA not in TESTED:
        pytest.skip("this test is only for Galera")
    return Database(lab, VIP, tmp_path_factory.mktemp("only-galera"), GALERA)


@only_in_drills
def test_up_restarts_a_group_whose_servers_all_stopped(galera: Database) -> None:
    """`up` must compare the positions of all nodes, to start the group from the node with the latest data."""

    def fault(_: Ledger) -> None:
        kill_all_servers(galera)
        done = cluster("up", galera.stack.folder, "-o", "json", timeout=600)
        assert done.code == 0, done

    assert galera.write_during_fault("all servers ended, brought back by up", fault).good
    assert_same_last_gtid(galera)


@only_in_drills
def test_up_completes_an_interrupted_start_of_the_group(galera: Database) -> None:
    """`up` lets the other nodes join a group that only one node has started so far.

    The test bootstraps the group by hand, as if `up` had been killed after that step. It takes half a minute.
    """
    galera.settle()
    stack, first = galera.stack, galera.nodes[-1]
    for node in galera.nodes:
        stack.on(node, "systemctl stop mariadb", 120)
    domain = galera.live.host(first).vars["galera_domain_id"]
    stack.on(first, f"echo {domain} --first > /run/cluster-galera-unnumbered; galera_new_cluster", 120)
    join_and_write(galera, first)


@only_in_drills
def test_a_lost_node_that_returns_forms_no_second_group(galera: Database) -> None:
    """A node that returns after the others have recovered without it must refuse to start.

    The node crashed while it was the only member, so it has a write that the others lack. The test takes about a
    minute.
    """
    galera.settle()
    stack, (lost, *others) = galera.stack, galera.nodes
    for node in others:
        stack.on(node, "systemctl stop mariadb", 120)
    stack.on(lost, "mariadb -e 'CREATE SCHEMA only_here'")
    stack.lab.kill(lost)
    recover(galera, lost)
    stack.lab.start(lost)
    journal = "journalctl -q -u mariadb -n 50"
    wait_for("the refusal to start", lambda: "would form a second group" in stack.on(lost, journal), 60, every=1)
    assert not galera.is_ready(lost)
    stack.on(lost, "find /var/lib/mysql -mindepth 1 -delete")
    join_and_write(galera, lost)


def join_and_write(galera: Database, node: str) -> None:
    """Start the stopped servers, and write on `node`. Fail if the schema `only_here` exists, or GTIDs differ."""
    galera.retry_command("up", galera.stack.folder, "--only", "database", "--no-verify", seconds=0)
    galera.stack.on(node, "mariadb -e 'CREATE SCHEMA only_here; DROP SCHEMA only_here'")
    galera.settle()
    assert_same_last_gtid(galera)


@only_in_drills
def test_no_group_starts_while_a_node_is_missing(galera: Database) -> None:
    galera.settle()
    kill_all_servers(galera)
    galera.stack.on("db2", "systemctl stop ssh")  # the node runs, but is unreachable
    try:
        done = cluster("up", galera.stack.folder, "--only", "database", timeout=600)
        assert done.code != 0
        assert not any(galera.is_ready(node) for node in ("db1", "db3"))
        refused = cluster("recover", "main", "-C", galera.stack.folder, "--yes")
        assert refused.code != 0
        assert "db2" in refused.err
    finally:
        galera.stack.on("db2", "systemctl start ssh")
    done = cluster("up", galera.stack.folder, "-o", "json", timeout=600)
    assert done.code == 0, done
    galera.settle()


@only_in_drills
@pytest.mark.parametrize("way", REPAIRS)
@pytest.mark.parametrize("point", range(POINTS))
def test_a_switchover_killed_half_way_loses_nothing(database: Database, point: int, way: str) -> None:
    label = f"switchover killed, moment {point + 1} of {POINTS}, then {way}"
    assert database.write_during_fault(label, switchover_killed(database, point, way)).good


@only_in_drills
@pytest.mark.parametrize("way", REPAIRS)
@pytest.mark.parametrize("point", range(POINTS))
def test_a_failover_killed_half_way_loses_nothing(database: Database, point: int, way: str) -> None:
    if database.mode.auto_failover:
        pytest.skip(f"mode {database.mode.name} has no failover")
    label = f"failover killed, moment {point + 1} of {POINTS}, then {way}"
    assert database.write_during_fault(label, failover_killed(database, point, way)).good


@only_in_drills
@under_lag
@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_loses_nothing(database: Database, name: str, lagging: bool) -> None:
    assert database.write_during_fault(name, FAULTS[name](database), lagging=lagging).good


@only_in_drills
@under_lag
def test_killing_the_node_under_lag_loses_nothing(database: Database, lagging: bool) -> None:
    if not lagging:
        pytest.skip("the case without lag has its own test")
    assert database.write_during_fault("writer's node killed", node_killed(database, []), lagging=True).good


@only_in_drills
@under_lag
def test_a_full_disk_loses_nothing(database: Database, lagging: bool) -> None:
    with small_disk(database) as node:
        assert database.write_during_fault(
            "writer's disk full for 20 s", disk_full(database, node), lagging=lagging
        ).good


OLD_DATA_PATHS = {
    "replication": "/var/lib/mysql/cluster-aside/*",
    "replication (mysql)": "/var/lib/mysql.before-*",
    "group_replication": "/var/lib/mysql-aside/*",
}


@only_in_drills
def test_a_node_whose_data_is_a_mount_point_gets_a_copy(database: Database) -> None:
    """`rejoin --clone` works and keeps the old data, although a mount point cannot be renamed.

    For MariaDB, `small_disk` turns the data directory into a mount point. MySQL's data directory is always a mount
    point in a lab.
    """
    if database.mode is GALERA:
        pytest.skip("a Galera node fetches the missing data by itself")
    database.settle()
    other = database.others(database.writer())[0]
    with small_disk(database) if database.mode is REPLICATION else nullcontext(other) as node:
        if database.mode is REPLICATION:  # The copy needs room beside the old data.
            megabytes = "$(( $(du -sm /var/lib/mysql | cut -f1) * 2 + 1024 ))"
            database.stack.on(node, f"mount -o remount,size={megabytes}m /var/lib/mysql")

        def fault(ledger: Ledger) -> None:
            if database.writer() == node:
                database.cli("switchover")
            done = cluster("rejoin", node, "--clone", "--yes", "-C", database.stack.folder, timeout=600)
            assert done.code == 0, done
            assert "old data" in done.err
            ledger.wait_for(200, 60)

        assert database.write_during_fault("a copy onto a mount point", fault).good
        old_data_path = OLD_DATA_PATHS[database.mode.name]
        assert database.stack.on(node, f"mountpoint -q /var/lib/mysql && ls -d {old_data_path}").strip()
        database.stack.on(node, f"rm -rf {old_data_path}")


@only_in_drills
def test_an_emptied_node_copies_a_gigabyte(database: Database) -> None:
    database.settle()
    grow(database, 1024)
    database.settle()
    node, unit = database.others(database.writer())[0], database.mode.unit
    donor = next(peer for peer in database.others(node) if peer != database.writer())
    copy_time, baseline = time_plain_copy(database, donor, node), time_up(database)
    database.stack.on(node, f"systemctl stop {unit}; find /var/lib/mysql -mindepth 1 -delete", 120)
    elapsed = time_up(database, node)
    name = f"{database.mode.name}: an empty node joins with 1 GB"
    report(name, (elapsed - baseline) / copy_time, "times as long as a plain copy", aim=COPY_RATIO)
    database.settle()


def time_up(database: Database, new_node: str = "") -> float:
    """Run `up` for the databases, wait until the node `new_node` serves reads, and return the seconds taken."""
    start = time.monotonic()
    done = cluster("up", database.stack.folder, "--only", "database", "--no-verify", timeout=1200)
    assert done.code == 0, done
    if new_node:
        wait_for(f"{new_node} to serve reads", lambda: database.is_ready(new_node), RESTART_SECONDS, every=0.5)
    return time.monotonic() - start


def grow(database: Database, megabytes: int) -> None:
    """Add rows of a kilobyte until the database has at least this size."""
    with closing(database.connect()) as connection, connection.cursor() as cursor:
        columns = "id BIGINT AUTO_INCREMENT PRIMARY KEY, text VARCHAR(1000)"
        cursor.execute(f"CREATE TABLE IF NOT EXISTS big ({columns})")
    with closing(connect(database)) as connection, connection.cursor() as cursor:
        for _ in range(megabytes // 8):
            rows = ", ".join(["(REPEAT(UUID(), 27))"] * 8000)
            cursor.execute(f"INSERT INTO big (text) VALUES {rows}")


def connect(database: Database) -> pymysql.Connection:
    """Return a connection with a long timeout for large statements."""
    tls = tls_context(database.ca)
    return patient(database.address, database.port, "shop", database.password, "shop", tls, 120)


def time_plain_copy(database: Database, donor: str, node: str) -> float:
    """Return how many seconds a plain pipe takes to copy all data files from `donor` to `node`."""
    lab = database.stack.lab
    start = time.monotonic()
    send = lab.engine.argv("exec", f"{lab.name}-{donor}", "tar", "-C", "/var/lib/mysql", "-cf", "-", ".")
    receive = lab.engine.argv(
        "exec", "-i", f"{lab.name}-{node}", "sh", "-c", "mkdir /root/copy; tar -C /root/copy -xf -"
    )
    with subprocess.Popen(send, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as source:
        subprocess.run(receive, stdin=source.stdout, check=True)
    elapsed = time.monotonic() - start
    database.stack.on(node, "rm -rf /root/copy")
    return elapsed


@only_in_drills
def test_sysbench_continues_after_the_writer_is_killed(database: Database) -> None:
    database.settle()
    target = sysbench.Target(
        database.stack, "lb2", database.nodes[0], database.mode.database,
        database.address, database.port, database.password,
    )  # fmt: skip
    sysbench.install(target)
    with sysbench.running(target, BENCH_SECONDS) as bench:
        time.sleep(BENCH_SECONDS / 4)  # measure the rate before the fault
        writer = database.writer()
        database.stack.lab.kill(writer)
        try:
            if not database.mode.auto_failover:
                database.cli("failover", "--yes")
            bench.wait(BENCH_SECONDS + 60)
        finally:
            database.stack.lab.start(writer)
    wait_for_recovery(database, writer)
    quarter = BENCH_SECONDS // 4
    before = [tps for second, tps in bench.tps_by_second.items() if second < quarter]
    after = [tps for second, tps in bench.tps_by_second.items() if second > 3 * quarter]
    stalled = sum(bench.tps_by_second.get(second, 0) == 0 for second in range(max(bench.tps_by_second)))
    means = [statistics.mean(rates) for rates in (before, after)]
    print(f"sysbench: {means[0]:.0f} tps before, {means[1]:.0f} after")
    assert statistics.median(before) > 0
    assert statistics.median(after) > 0  # a single idle second counts towards the reported pause
    report_outage(f"{database.mode.name}, writer killed: pause of sysbench", stalled, aim=BENCH_SECONDS / 2)
    database.settle()


def set_settings(stack: Stack, names: Iterable[str], **settings: int | str) -> None:
    """Change the settings of the named databases in the topology."""
    path = stack.folder / "topology.yml"
    document = yaml.safe_load(path.read_text())
    for name in names:
        document["databases"][name]["settings"] = {
            "innodb_buffer_pool_size": "64M",
            "performance_schema": "OFF",
            **settings,
        }
    path.write_text(yaml.safe_dump(document, sort_keys=False))


def test_dynamic_settings_are_applied_without_a_restart(lab: Stack, tmp_path: Path) -> None:
    databases = [Database(lab, VIP, tmp_path, mode) for mode in TESTED]
    for database in databases:
        database.settle()
    before = [database.invocation_ids() for database in databases]
    set_settings(lab, [database.mode.database for database in databases], max_connections=77)
    done = cluster("up", lab.folder, "--only", "database", timeout=600)
    assert done.code == 0, done
    for database in databases:
        values = {database.asked(node, "SELECT @@max_connections").strip() for node in database.nodes}
        assert values == {"77"}, database.mode.name
    assert [database.invocation_ids() for database in databases] == before


def test_up_raises_the_limit_of_a_server_that_has_no_free_connection(database: Database) -> None:
    """Clients keep knocking, so that the server mostly refuses root, too. No server restarts."""

    def set_limit(limit):
        set_settings(database.stack, [database.mode.database], max_connections=limit)
        done = cluster("up", database.stack.folder, "--only", "database", "--no-verify", timeout=600)
        assert done.code == 0, done

    def full_nodes():
        return database.stack.status()["databases"][database.mode.database]["no_connection"]

    database.settle()
    before, writer = database.invocation_ids(), database.writer()
    set_limit(20)
    try:
        with all_connections_taken(database):
            wait_for(f"the status to report that {writer} refuses root", lambda: writer in full_nodes(), 90)
            set_limit(77)
    finally:
        set_settings(database.stack, [database.mode.database], max_connections=77)
    assert {database.asked(node, "SELECT @@max_connections").strip() for node in database.nodes} == {"77"}
    assert database.invocation_ids() == before


@only_in_drills
def test_a_setting_that_breaks_the_server_is_applied_to_only_one_node(database: Database) -> None:
    """The other servers keep running, `up` names the setting and the node, and the node is rolled back."""
    database.settle()
    path, before = database.stack.folder / "topology.yml", database.invocation_ids()
    text = path.read_text()
    try:
        set_settings(
            database.stack, [database.mode.database], innodb_page_size="8K"
        )  # impossible with existing data
        done = cluster("up", database.stack.folder, "--only", "database", timeout=600)
    finally:
        path.write_text(text)
    assert done.code == 1, done
    restarted = [name for name, run_id in database.invocation_ids().items() if run_id != before[name]]
    assert len(restarted) == 1, done
    assert re.search(
        rf"error: {restarted[0]}: .*\n.*\n.*does not work with the new innodb_page_size:", done.err
    ), done
    database.settle()


@only_in_drills
def test_a_setting_that_needs_a_restart_loses_nothing(database: Database) -> None:
    before = database.invocation_ids()
    show_start_time = f"systemctl show --value -p ActiveEnterTimestampMonotonic {database.mode.unit}"

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        value = 60 + (*MODES, MYSQL_REPLICATION).index(database.mode)  # a new value for each mode
        set_settings(
            database.stack, [database.mode.database], max_connections=77, back_log=value
        )  # back_log cannot be changed without a restart
        with ExitStack() as readers:
            for _ in database.nodes:  # replicas serve clients, too, but restart before the primary
                readers.enter_context(closing(database.connect(reads=True)))
            done = cluster("up", database.stack.folder, "--only", "database", timeout=900)
        assert done.code == 0, done
        ledger.wait_for(200, 60)
        start_times = {node: int(database.stack.on(node, show_start_time)) for node in database.nodes}
        assert max(start_times, key=lambda node: start_times[node]) == writer

    verdict = database.write_during_fault("rolling restart for a setting", fault)
    set_settings(database.stack, [database.mode.database], max_connections=77)
    assert verdict.good, verdict.summary
    assert not set(database.invocation_ids().values()) & set(before.values())


@only_in_drills
def test_up_updates_the_other_nodes_while_the_first_is_unreachable(database: Database) -> None:
    """The other nodes are updated, no server restarts, and the writer stays the same."""
    database.ensure_healthy()
    # An earlier test may have left a setting in the topology that needs a restart.
    database.retry_command("up", database.stack.folder, "--only", "database")
    first, *others = database.nodes
    if database.writer() == first:
        database.cli("switchover")
    database.settle()
    before = database.invocation_ids()

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        args = ("up", database.stack.folder, "--only", "database", "--full", "-o", "json")
        try:  # cut the link only in stage `database`, because the earlier stage `lab` would restore it
            done = call_at_stage(
                "database", args, lambda: database.stack.lab.set_link(first, up=False), timeout=900
            )
            assert done.code == 4, done
            assert done.json["unreachable"] == 1
            ledger.wait_for(200, 60)
            assert database.writer() == writer
        finally:
            database.stack.lab.set_link(first, up=True)
        wait_for_recovery(database, first)

    assert database.write_during_fault("up while the first node is dead", fault).good
    after = database.invocation_ids()
    assert [after[node] for node in others] == [before[node] for node in others]


@only_in_drills
def test_certificates_and_passwords_change_while_clients_write(database: Database) -> None:
    def fault(ledger: Ledger) -> None:
        secret = f"database_{database.mode.database}.shop"
        for args in (("certs", "renew", "--force"), ("secrets", "rotate", secret)):
            done = cluster(*args, "-C", database.stack.folder, timeout=1200)
            assert done.code == 0, done
        ledger.run(1)

    before = database.invocation_ids()
    verdict = database.write_during_fault("certificates renewed, the password rotated", fault)
    database.read_credentials()
    assert verdict.good, verdict.summary
    assert database.invocation_ids() == before
