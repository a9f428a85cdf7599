"""Tests of standbys and spare nodes.

A standby is an extra replica, optionally delayed. Here, one node is the standby of two databases. A spare is an
unused node that can replace a lost database node.
"""

import json
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills

STANDBY = "late1"
TOPOLOGY = """
name: e2e-standby
lab: {release: trixie}
provider: podman
network: {subnet: 10.89.136.0/24}
nodes:
  g1: {}
  g2: {}
  rep1: {}
  rep2: {}
  late1: {}
  free1: {}
load_balancers:
  edge: {nodes: [late1]}
databases:
  main: # galera
    nodes: [g1, g2]
    arbiter: late1
    through: edge
    schemas: [shop]
    standby: {late1: 0s}
    spares: [free1]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
  orders:
    mode: replication
    nodes: [rep1, rep2]
    through: edge
    ports: {write: 3316, read: 3317}
    schemas: [stock]
    standby: {late1: 1h}
    spares: [free1]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
"""
MEMBERS = {"main": ("g1", "g2"), "orders": ("rep1", "rep2")}
REPLICATION_TIMEOUT = 90  # seconds; long, because a standby avoids a failed source node for a minute
pytestmark = only_in_drills


@dataclass(frozen=True)
class Shop:
    """Two databases, a standby for both, and a spare node for both."""

    stack: Stack

    def sql(self, node: str, text: str, database: str = "") -> str:
        """Run statements on a node's server, or on the standby server of a database."""
        socket = f"--socket=/run/mysqld/{database}.sock" if database else ""
        return self.stack.on(node, f'mariadb --no-defaults --skip-ssl {socket} -BNe "{text}"').strip()

    def standby_state(self, database: str) -> dict:  # type: ignore[type-arg]
        """Return the state of a database on the standby."""
        output = self.stack.on(STANDBY, "python3 -IB /usr/local/lib/cluster/standby look")
        states: dict = json.loads(output)  # type: ignore[type-arg]
        state: dict = states[database]  # type: ignore[type-arg]
        return state

    def follows(self, database: str, node: str) -> None:
        """Wait until the standby replicates from a node."""

        def is_following() -> bool:
            state = self.standby_state(database)
            return (state.get("follows"), state.get("io")) == (node, "Yes")

        wait_for(f"the standby of {database} to follow {node}", is_following, REPLICATION_TIMEOUT)

    def database_status(self, database: str) -> dict:  # type: ignore[type-arg]
        status: dict = self.stack.status()["databases"][database]  # type: ignore[type-arg]
        return status

    def has_schema(self, database: str, schema: str) -> bool:
        """Return whether a schema exists on the standby."""
        return schema in self.sql(STANDBY, "SHOW SCHEMAS", database).split()

    def has_received(self, database: str, schema: str) -> bool:
        """Return whether the name of a schema appears in the standby's relay log."""
        pattern = f"/var/lib/cluster-standby/{database}/data/relay.0*"
        return bool(self.stack.on(STANDBY, f"grep -ls {schema} {pattern} || true"))

    def check_delayed(self, schema: str) -> None:
        """Check that the standby of `orders` has received a schema, but has not applied it yet."""
        wait_for(
            f"the schema {schema} to reach the standby's relay log",
            lambda: self.has_received("orders", schema),
            REPLICATION_TIMEOUT,
        )
        assert not self.has_schema("orders", schema)

    def wait_for_schema(self, schema: str) -> None:
        wait_for(
            f"the schema {schema} to reach the standby of main",
            lambda: self.has_schema("main", schema),
            REPLICATION_TIMEOUT,
        )

    def run(self, *args: str) -> Done:
        done = cluster(*args, "-C", self.stack.folder, timeout=600)
        assert done.code == 0, done
        return done

    def refused(self, *args: str) -> str:
        done = cluster(*args, "-C", self.stack.folder, timeout=120)
        assert done.code == 1, done
        return done.err

    def up(self) -> int:
        done = cluster("up", self.stack.folder, "-o", "json", timeout=900)
        assert done.code == 0, [line for line in done.err.splitlines() if "fail" in line] or done
        changed: int = done.json["changed"]
        if changed:
            print("\n".join(line for line in done.err.splitlines() if " changed" in line))
        return changed

    def servers_up(self, backend: str) -> set[str]:
        """Return the servers of a backend that the load balancer reports as up."""
        statistics = self.stack.on(STANDBY, "echo 'show stat' | socat stdio /run/haproxy/admin.sock")
        rows = (line.split(",") for line in statistics.splitlines())
        return {row[1] for row in rows if row[0] == backend and len(row) > 17 and row[17].startswith("UP")}


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with running_lab(tmp_path_factory.mktemp("standby"), TOPOLOGY) as stack:
        yield Shop(stack)


def test_one_node_is_the_standby_of_both_databases(shop: Shop) -> None:
    assert shop.up() == 0
    shop.sql("g1", "CREATE SCHEMA first")
    shop.sql("rep1", "CREATE SCHEMA first")
    shop.wait_for_schema("first")
    shop.check_delayed("first")
    assert shop.standby_state("orders")["follows"] == "rep2"  # not the primary
    assert shop.database_status("orders")["acknowledging"] == 1
    shop.stack.settle(120)
    status = cluster("status", shop.stack.folder).out
    assert "late1 stands by (delayed by 1h)" in status
    assert "spares: free1" in status


def test_the_delay_of_a_standby_survives_a_restart(shop: Shop) -> None:
    shop.stack.on(STANDBY, "systemctl restart mariadb@orders mariadb@main", 120)
    shop.check_delayed("first")
    shop.stack.settle(120)


def test_a_standby_changes_its_source_when_the_source_stops(shop: Shop) -> None:
    shop.follows("orders", "rep2")  # on a busy machine, the standby sometimes chooses the primary at a restart
    for database, nodes in MEMBERS.items():
        source = shop.standby_state(database)["follows"]
        other = next(node for node in nodes if node != source)
        shop.stack.on(source, "systemctl stop mariadb", 120)
        shop.follows(database, other)
        if database == "main":
            shop.sql(other, "CREATE SCHEMA second")
            shop.wait_for_schema("second")
        shop.stack.on(source, "systemctl start mariadb", 120)
    shop.follows("orders", "rep2")  # the standby prefers the replica again
    shop.stack.settle(120)


def test_a_standby_follows_the_new_replica_after_a_switchover(shop: Shop) -> None:
    shop.run("switchover", "orders")
    assert shop.database_status("orders")["primary"] == "rep2"
    shop.follows("orders", "rep1")
    shop.sql("rep2", "CREATE SCHEMA third")
    shop.check_delayed("third")
    shop.run("switchover", "orders", "--to", "rep1")
    shop.stack.settle(120)


def test_the_standby_still_has_deleted_data(shop: Shop) -> None:
    path = shop.stack.folder / "topology.yml"
    path.write_text(TOPOLOGY.replace("{late1: 1h}", "{late1: 0s}"))
    shop.up()
    shop.sql("rep1", "CREATE TABLE stock.items (n INT PRIMARY KEY); INSERT INTO stock.items VALUES (1), (2), (3)")
    wait_for(
        "the three new rows to reach the standby",
        lambda: shop.sql(STANDBY, "SELECT COUNT(*) FROM stock.items", "orders") == "3",
        60,
    )
    path.write_text(TOPOLOGY)
    assert shop.up() > 0
    assert shop.up() == 0
    shop.sql("rep1", "DROP TABLE stock.items")
    shop.run("db", "hold", STANDBY, "orders")
    assert "applies no changes (cluster db release late1 orders)" in " ".join(shop.stack.status()["problems"])
    shop.stack.on(STANDBY, "systemctl restart mariadb@orders", 120)
    wait_for(
        "the standby to receive binary logs after its restart",
        lambda: shop.standby_state("orders").get("io") == "Yes",
        60,
    )
    assert shop.standby_state("orders")["sql"] == "No"
    dump = shop.stack.on(STANDBY, "mariadb-dump --socket=/run/mysqld/orders.sock stock items")
    load = "mariadb --no-defaults --skip-ssl stock"
    done = shop.stack.lab.exec("rep1", load.split(), stdin=dump)
    assert done.returncode == 0, done
    assert shop.sql("rep1", "SELECT COUNT(*) FROM stock.items") == "3"
    shop.run("db", "release", STANDBY, "orders")
    shop.stack.settle(120)


def test_a_standby_that_cannot_continue_gets_a_new_copy(shop: Shop) -> None:
    assert "already follows" in shop.refused("rejoin", STANDBY, "main")
    create_table = "CREATE TABLE fourth.kept (n INT PRIMARY KEY, v INT); INSERT INTO fourth.kept VALUES (1, 1)"
    shop.sql("g1", f"CREATE SCHEMA fourth; {create_table}")
    shop.wait_for_schema("fourth")
    count_tables = "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'fourth'"
    wait_for("the new table to reach the standby", lambda: shop.sql(STANDBY, count_tables, "main") == "1", 60)
    wait_for(
        "the new row to reach the standby",
        lambda: shop.sql(STANDBY, "SELECT COUNT(*) FROM fourth.kept", "main") == "1",
        60,
    )
    shop.sql(STANDBY, "SET GLOBAL read_only = OFF; DELETE FROM fourth.kept", "main")  # changed by hand
    shop.sql("g1", "UPDATE fourth.kept SET v = 2")
    wait_for(
        "the status to report that the standby stopped replicating",
        lambda: "is not replicating" in " ".join(shop.stack.status()["problems"]),
        60,
    )
    shop.run("rejoin", STANDBY, "main", "--yes")
    assert shop.sql(STANDBY, "SELECT v FROM fourth.kept", "main") == "2"
    shop.sql("g1", "DROP SCHEMA fourth")
    shop.stack.settle(120)
    assert shop.stack.on(STANDBY, "ls -d /var/lib/cluster-standby/main/before-*")


def test_a_standby_stops_after_its_galera_group_has_crashed(shop: Shop) -> None:
    for action in (shop.stack.lab.kill, shop.stack.lab.start):
        for node in (*MEMBERS["main"], STANDBY):  # the standby is also the arbiter
            action(node)
    wait_for(
        "the status to report that the standby has diverged",
        lambda: "has diverged" in " ".join(shop.stack.status()["problems"]),
        300,
    )
    assert shop.standby_state("main")["sql"] == "No"
    shop.run("rejoin", STANDBY, "main", "--yes")
    shop.sql("g1", "CREATE SCHEMA recovered")
    shop.wait_for_schema("recovered")
    shop.stack.settle(120)


def test_galera_refuses_a_table_that_it_cannot_replicate(shop: Shop) -> None:
    create = "mariadb --no-defaults --skip-ssl -e 'CREATE TABLE shop.visits (n INT) ENGINE=MyISAM' 2>&1 || true"
    assert "Galera replication not supported" in shop.stack.on("g1", create)
    shop.sql("g1", "CREATE TABLE shop.keyless (n INT); INSERT INTO shop.keyless VALUES (1), (1), (2)")
    shop.sql("g1", "DELETE FROM shop.keyless WHERE n = 1 LIMIT 1")
    assert shop.sql("g2", "SET wsrep_sync_wait = 1; SELECT n FROM shop.keyless ORDER BY n").split() == ["1", "2"]


def test_a_working_node_is_not_replaced(shop: Shop) -> None:
    before = (shop.stack.folder / "topology.yml").read_text()
    assert "rep1 accepts writes" in shop.refused("db", "replace", "rep1", "--yes")
    shop.stack.on("rep2", "systemctl stop ssh; pkill sshd || true")
    assert "is running" in shop.refused("db", "replace", "rep2", "--yes")
    shop.stack.on("rep2", "systemctl start ssh")
    shop.run("db", "replace", "rep2", "--dry-run")
    assert (shop.stack.folder / "topology.yml").read_text() == before


def test_a_spare_replaces_a_dead_node(shop: Shop) -> None:
    shop.stack.lab.kill("rep2")
    done = shop.run("db", "replace", "rep2", "--yes")
    assert "+    nodes: [rep1, free1]" in done.err
    shop.up()  # in a lab, `up` also restarts the killed node rep2
    shop.stack.settle(120)
    assert set(shop.database_status("orders")["replicas"]) == {"free1"}
    assert shop.sql("free1", "SELECT COUNT(*) FROM stock.items") == "3"
    wait_for(
        "the load balancer to list free1 in orders-read", lambda: "free1" in shop.servers_up("orders-read"), 30
    )
    assert (
        shop.stack.on("rep2", "systemctl is-active mariadb cluster-doorbell || true").split() == ["inactive"] * 2
    )
    assert shop.database_status("orders")["acknowledging"] == 1
    assert shop.up() == 0
    shop.follows("orders", "rep1")  # not free1, whose binary logs begin only when it received the data


def test_a_replaced_node_that_returns_is_ignored(shop: Shop) -> None:
    shop.stack.on("rep2", "systemctl start mariadb || true", 120)
    assert shop.database_status("orders")["acknowledging"] == 1  # the firewall blocks rep2
    shop.stack.on("rep1", "nft delete table inet cluster")  # simulate a cluster without a firewall
    wait_for(
        "the status to report a replica that is not a node of the database",
        lambda: "is not a node of the database" in " ".join(shop.stack.status()["problems"]),
        60,
    )
    done = cluster("up", shop.stack.folder, "--only", "database", "-n", "rep1", "-n", "free1", timeout=600)
    assert done.code == 1, done
    assert "replicates from this database, but is not one of its nodes" in done.err
    shop.up()
    shop.stack.settle(120)


def test_a_node_added_again_keeps_its_data(shop: Shop) -> None:
    shop.run("db", "replace", "free1", "--by", "rep2", "--yes")
    shop.up()
    shop.stack.settle(120)
    assert set(shop.database_status("orders")["replicas"]) == {"rep2"}
    assert shop.stack.on("rep2", "ls -d /var/lib/mysql.before-* 2>/dev/null || true") == ""
    assert (shop.stack.folder / "topology.yml").read_text() == TOPOLOGY


def test_a_running_galera_node_is_replaced_by_a_spare(shop: Shop) -> None:
    shop.run("db", "replace", "g2", "--yes")
    shop.up()
    shop.stack.settle(120)
    row = shop.database_status("main")
    assert set(row["nodes"]) == {"g1", "free1"}
    assert row["quorum"]["present"] == 3
    assert "fourth" not in shop.sql("free1", "SHOW SCHEMAS").split()
    assert "second" in shop.sql("free1", "SHOW SCHEMAS").split()
    shop.sql("free1", "CREATE SCHEMA fifth")
    shop.wait_for_schema("fifth")
    assert shop.up() == 0
