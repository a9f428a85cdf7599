"""`cluster upgrade --release` upgrades three tiers from Debian 12 to 13 while clients read and write.

A lab with Galera is upgraded by replacing its nodes. Machines with a primary and replicas are upgraded in place.
Each upgrade is interrupted ten times. Afterwards, nodes of each kind are added to the lab, drained, replaced and
removed.
"""

import signal
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from cluster_cli.providers.containers.lab import Lab

from .conftest import Stack, running_lab
from .support import machines
from .support.command import CHECKOUT, cluster
from .support.data_tier import GALERA, REPLICATION, Database, only_in_drills
from .support.interruptions import Interruptions, random_moments
from .support.observed import assert_converged, running_clients

pytestmark = only_in_drills
EXAMPLE = (CHECKOUT / "inventories/three-tier/topology.yml").read_text(encoding="utf-8")
INTERRUPTIONS = 10
EXIT_CODES = {None: (0,), signal.SIGINT: (130, -signal.SIGINT), signal.SIGKILL: (-signal.SIGKILL,)}
MACHINES = ("db1", "db2", "db3")  # only three, because apt takes minutes per machine; db1 and db2 serve all tiers
SERVICES = """
time: {servers: [db1, db2]}
load_balancers:
  edge:
    nodes: [db1, db2]
    virtual_ips: [{address: 10.89.193.100, prefer: db1}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [db1, db2], port: 8080}}
web:
  shop: {nodes: [db1, db2], port: 8080}
databases:
  main:
    mode: replication
    nodes: [db1, db2, db3]
    through: edge
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 128M, max_connections: 100}
"""
CHANGES = (
    "add web3 --like web2 --no-apply",  # not applied yet: the third command sets up all four new nodes
    "add lb3 --like lb2 --no-apply",
    "add db4 db5 --like db3",
    "drain web1 lb1 db5",
    "undrain web1 lb1 db5",
    "replace web2",
    "replace lb1",
    "replace {writer}",
    "remove web1 lb1 {readers}",
)


def topology() -> str:
    """Return the three-tier example with Debian 12."""
    text = EXAMPLE.replace("{release: trixie} # Debian 13", "{release: bookworm}")
    text = text.replace("name: three-tier", "name: e2e-upgrade-galera").replace("10.89.44.", "10.89.192.")
    return text.replace("    through: edge\n", "    through: edge\n    mode: galera\n")


@pytest.fixture(scope="module")
def galera(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Database]:
    """Return the database of a lab with Debian 12."""
    with running_lab(tmp_path_factory.mktemp("upgrade-galera"), topology(), "--no-verify") as stack:
        (address,) = stack.status()["virtual_ips"]
        yield Database(stack, address, tmp_path_factory.mktemp("records"), GALERA)


@pytest.fixture
def replication(tmp_path: Path) -> Iterator[Database]:
    """Return the database of machines with Debian 12."""
    releases = dict.fromkeys(MACHINES, "bookworm")
    with machines.running("e2e-in-place", "10.89.193.0/24", releases, tmp_path / "key") as hosts:
        (folder := tmp_path / "cluster").mkdir()
        (folder / "topology.yml").write_text(yaml.safe_dump(hosts.topology()) + SERVICES)
        stack = Stack(folder, cluster("up", folder, "--no-verify", timeout=1800))
        assert stack.first.code == 0, stack.first
        yield database_on_machines(stack, hosts, tmp_path)


def database_on_machines(stack: Stack, hosts: machines.Machines, records: Path) -> Database:
    """Return a `Database` for existing machines. Tests access their containers like the nodes of a lab."""
    stack.lab = Lab(hosts.name, hosts.engine, {}, "")
    mode = replace(REPLICATION, database=GALERA.database, nodes=GALERA.nodes, port=GALERA.port)
    return Database(stack, str(hosts.subnet[100]), records, mode)


def upgrade(database: Database, node_seconds: float) -> None:
    """Interrupt an upgrade several times, then let it finish. One node takes about `node_seconds` seconds."""
    nodes = tuple(database.stack.workspace.topology.nodes)
    interruptions = Interruptions(
        random_moments(database.mode.name, INTERRUPTIONS, len(nodes), node_seconds), len(nodes)
    )
    with running_clients(database) as clients:
        for _ in range(INTERRUPTIONS + 1):
            interruptions.begin()
            code = clients.run("upgrade", "--release", "trixie", interrupter=interruptions)
            assert code in EXIT_CODES[interruptions.sent]
    assert (code, interruptions.remaining) == (0, [])
    assert all("trixie" in database.stack.on(node, "cat /etc/os-release") for node in nodes)
    assert all(database.asked(node, "SELECT VERSION()").startswith("11.8") for node in database.nodes)
    with closing(database.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE after_upgrade (id INT PRIMARY KEY)")
    assert_converged(database)


def test_machines_are_upgraded_in_place(replication: Database) -> None:
    updated = cluster("upgrade", "--all", "-C", replication.stack.folder, "--yes", timeout=1800)
    assert updated.code == 0, updated
    upgrade(replication, node_seconds=120)


def test_a_lab_is_upgraded_by_replacing_its_nodes(galera: Database) -> None:
    upgrade(galera, node_seconds=45)


def test_nodes_of_each_kind_are_added_and_removed(galera: Database) -> None:
    with running_clients(galera) as clients:
        for change in CHANGES:
            writer = galera.writer()
            args = change.format(writer=writer, readers=" ".join(galera.others(writer)[:2])).split()
            assert clients.run("node", *args) == 0
    assert_converged(galera)
