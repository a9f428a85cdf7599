"""A lab is stopped and started again. Its database comes back with all rows, and its firewall with its rules."""

import socket
from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

TOPOLOGY = """
name: e2e-stopped
provider: podman
network: {subnet: 10.89.239.0/24}
nodes: {db1: {}, db2: {}, db3: {}}
databases:
  main: {engine: mariadb, mode: galera, nodes: [db1, db2, db3], schemas: [shop]}
firewall:
  open:
    - {port: 9000-9010, nodes: [db1]}
    - {port: 5-15, nodes: [db2]} # includes the port with which `verify` usually tests the firewall
"""
NODES = ("db1", "db2", "db3")


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("stopped"), TOPOLOGY) as stack:
        yield stack


def passes_firewall(address: str, port: int) -> bool:
    """Return whether a node accepts or refuses a connection. The firewall drops packets without an answer."""
    try:
        socket.create_connection((address, port), timeout=3).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True


def test_a_galera_cluster_comes_back_with_its_data(lab: Stack) -> None:
    lab.on("db1", "mariadb -e 'CREATE TABLE shop.t (i INT PRIMARY KEY); INSERT INTO shop.t VALUES (1), (2), (3)'")
    lab.lab.pause("db3")
    stopped = cluster("lab", "stop", lab.folder, timeout=600)
    assert stopped.code == 0, stopped
    assert lab.lab.states() == dict.fromkeys(NODES, "exited")
    assert "no node is running" in cluster("lab", "stop", lab.folder).out
    started = cluster("lab", "start", lab.folder, timeout=1200)
    assert started.code == 0, started
    print(stopped.err, started.err)
    for node in NODES:
        assert lab.on(node, "mariadb -Ne 'SELECT COUNT(*) FROM shop.t'").strip() == "3"
    lab.settle()


def test_a_range_of_ports_is_open_and_verified(lab: Stack) -> None:
    lab.on("db1", "systemd-run --unit=own python3 -m http.server --directory /var/empty 9005")
    address = lab.workspace.host("db1").address
    assert [port for port in (8999, 9000, 9005, 9010, 9011) if passes_firewall(address, port)] == [
        9000,
        9005,
        9010,
    ]
    verified = cluster("verify", lab.folder, timeout=600)
    assert verified.code == 0, verified
