"""Nodes are added and removed while clients read and write, in each mode of a database.

The database nodes also run Memcached.
"""

import time
from collections.abc import Iterator
from dataclasses import replace

import pytest

from cluster_node.database.ledger import Ledger

from .conftest import running_lab
from .support.command import cluster
from .support.data_tier import GALERA, GROUP_REPLICATION, REPLICATION, Database, only_in_drills
from .support.observed import Clients, assert_converged, running_clients, with_current_nodes
from .support.removed import leaving_no_trace

pytestmark = only_in_drills

ADDRESS = "10.89.214.100"
CUT_SECONDS = 40  # long enough for the group to forget a member
TOPOLOGY = """\
name: e2e-members
provider: podman
lab: {{release: trixie}}
network: {{subnet: 10.89.214.0/24}}
nodes:
  lb1: {{}}
  lb2: {{}}
  db[1:3]: {{release: {release}}}
time: {{servers: [lb1, lb2]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{{address: 10.89.214.100}}]
    frontends: {{shop: {{bind: 80, backend: shop}}}}
    backends: {{shop: {{nodes: [lb1, lb2], port: 8080}}}}
web:
  shop: {{nodes: [lb1, lb2], port: 8080}}
caches:
  pages: {{engine: memcached, nodes: [db2, db3]}}
databases:
  main:
    engine: {engine}
    mode: {mode}
    nodes: [db1, db2, db3]
    through: edge
    schemas: [shop]
    accounts: {{shop: {{schemas: [shop], rights: owner}}}}
    settings: {{innodb_buffer_pool_size: 128M}}
"""
ENGINES = {GALERA: ("mariadb", "trixie"), REPLICATION: ("mariadb", "trixie"), GROUP_REPLICATION: ("mysql", "sid")}


@pytest.fixture(params=ENGINES, ids=lambda mode: mode.name)
def database(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Database]:
    """Return the database of a new lab."""
    engine, release = ENGINES[request.param]
    text = TOPOLOGY.format(engine=engine, release=release, mode=request.param.name)
    mode = replace(request.param, database="main", nodes=("db1", "db2", "db3"), port=3306)
    with running_lab(tmp_path_factory.mktemp("members"), text, "--no-verify") as stack:
        yield Database(stack, ADDRESS, tmp_path_factory.mktemp("records"), mode)


def add_nodes_and_restart_the_others(database: Database, clients: Clients) -> None:
    """Add two nodes, and in the same run change a setting that needs a restart.

    The load balancers get the new nodes only after the restarts, so an old node must take over the writes.
    """
    path, old_writer = database.stack.folder / "topology.yml", database.writer()
    path.write_text(path.read_text().replace("settings: {", "settings: {back_log: 90, "))
    assert clients.run("node", "add", "db4", "db5", "--like", "db3") == 0
    assert {database.asked(node, "SELECT @@back_log").strip() for node in database.nodes} == {"90"}
    assert database.writer() in database.others(old_writer)


def test_nodes_are_added_drained_replaced_and_removed(database: Database) -> None:
    with leaving_no_trace(database.stack), running_clients(database) as clients:
        add_nodes_and_restart_the_others(database, clients)
        for change in ("drain db5", "undrain db5", f"replace {database.writer()}"):
            assert clients.run("node", *change.split()) == 0
        before = with_current_nodes(database).invocation_ids()
        assert clients.run("node", "remove", *database.others(database.writer())[:2]) == 0
    after = with_current_nodes(database).invocation_ids()
    assert after.items() <= before.items(), "a change of the members restarted a server"
    assert_converged(with_current_nodes(database))


@pytest.mark.parametrize("database", [GALERA], ids=["galera"], indirect=True)
def test_a_server_finds_members_that_joined_after_it_started(database: Database) -> None:
    """db1 rejoins after a cut link, although all the other members that it knew at its start are gone."""
    before = database.invocation_ids()["db1"]
    for change in ("add db4 db5 --like db3", "remove db2 db3"):
        done = cluster("node", *change.split(), "-C", database.stack.folder, "--yes", timeout=900)
        assert done.code == 0, done
    database = with_current_nodes(database)

    def fault(ledger: Ledger) -> None:
        database.stack.lab.set_link("db1", up=False)
        time.sleep(CUT_SECONDS)
        ledger.wait_for(200, 60)
        database.stack.lab.set_link("db1", up=True)

    assert database.write_during_fault("link cut after a change of the members", fault).good
    assert database.invocation_ids()["db1"] == before
