"""Three separate networks: for operators, for clients, and for the nodes."""

import socket
import time
from collections.abc import Iterator

import pytest

from tests.figures import report_outage

from .conftest import Stack, running_lab
from .support.client import get
from .support.command import cluster, wait_for
from .support.faults import kill_holder, measure_outage

VIP = "10.89.73.100"
LB1 = {"cluster": "10.89.71.11", "management": "10.89.72.11", "service": "10.89.73.11"}
TOPOLOGY = """
name: e2e-networks
provider: podman
network: {subnet: 10.89.71.0/24}
networks:
  management: {subnet: 10.89.72.0/24}
  service: {subnet: 10.89.73.0/24, nodes: [lb1, lb2]}
nodes: {lb1: {}, lb2: {}, web1: {}}
system: {timezone: Asia/Tokyo} # the verification of the first `up` must see the new zone
time: {servers: [lb1]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.73.100, prefer: lb1}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 8080}}
web: {shop: {nodes: [web1], port: 8080}}
"""


@pytest.fixture(scope="module")
def apart(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run two load balancers and a web server."""
    with running_lab(tmp_path_factory.mktemp("networks"), TOPOLOGY) as stack:
        yield stack


def can_connect(address: str, port: int, timeout: float = 2.0) -> bool:
    """Return whether this machine, which is in all three networks, can connect."""
    try:
        with socket.create_connection((address, port), timeout=timeout):
            return True
    except OSError:
        return False


@pytest.mark.usefixtures("apart")
def test_ssh_is_reachable_only_on_the_management_network() -> None:
    assert {name: can_connect(address, 22) for name, address in LB1.items()} == {
        "cluster": False,
        "management": True,
        "service": False,
    }


def test_frontends_are_reachable_only_on_the_service_network(apart: Stack) -> None:
    apart.settle()
    assert {name: can_connect(address, 80) for name, address in LB1.items()} == {
        "cluster": False,
        "management": False,
        "service": True,
    }
    assert get(VIP)[0] == 200


@pytest.mark.usefixtures("apart")
def test_statistics_are_shown_only_on_the_management_network() -> None:
    assert {name: can_connect(address, 8404) for name, address in LB1.items()} == {
        "cluster": False,
        "management": True,
        "service": False,
    }


def test_nodes_talk_over_the_cluster_network(apart: Stack) -> None:
    ssh = "runuser -u admin -- ssh -o BatchMode=yes -o ConnectTimeout=3"
    assert apart.on("lb1", f"{ssh} lb2 'echo $SSH_CONNECTION'").split()[:3:2] == ["10.89.71.11", "10.89.71.12"]
    assert apart.lab.exec("lb1", ["sh", "-c", f"{ssh} lb2-service true"]).returncode != 0
    assert apart.on("lb1", "getent hosts lb2").split()[0] == "10.89.71.12"
    assert apart.on("lb1", "getent hosts lb2-management").split()[0] == "10.89.72.12"
    assert "10.89.71.13:8080" in apart.on("lb1", "grep 'server web1' /etc/haproxy/haproxy.cfg")


def test_a_web_server_has_no_address_in_the_service_network(apart: Stack) -> None:
    assert "10.89.73." not in apart.on("web1", "ip -4 -o address")
    assert "via 10.89.71.1 " in apart.on("web1", "ip -4 route show default")


def test_a_second_up_changes_nothing_and_status_shows_every_address(apart: Stack) -> None:
    done = cluster("up", apart.folder, "--no-verify", "-o", "json")
    assert done.code == 0, done
    assert done.json["changed"] == 0
    row = apart.status()["nodes"]["lb1"]
    assert row["address"] == LB1["management"]
    assert row["addresses"] == LB1


def test_virtual_ip_moves_on_the_service_network(apart: Stack) -> None:
    apart.settle()
    holder = apart.holder(VIP)
    assert "eth2" in apart.on(holder, f"ip -4 -o address show to {VIP}")
    report_outage("three networks, holder killed: outage", kill_holder(apart, VIP), aim=1)
    apart.settle()  # the virtual IP might be moving back to its preferred node
    other = apart.holder(VIP)
    assert "eth2" in apart.on(other, f"ip -4 -o address show to {VIP}")


def test_a_cut_service_cable_moves_the_virtual_ip_and_keeps_ssh(apart: Stack) -> None:
    apart.settle()
    holder = apart.holder(VIP)
    try:
        gap = measure_outage(VIP, lambda: apart.lab.set_link(holder, up=False, purpose="service"))
        report_outage("cable of the service network pulled: outage", gap, aim=1.5)
        wait_for(
            "the virtual IP to leave the node whose cable was pulled",
            lambda: apart.status()["virtual_ips"][VIP]["holders"] != [holder],
            20,
        )
        assert apart.status()["nodes"][holder]["reachable"]
    finally:
        apart.lab.set_link(holder, up=True, purpose="service")
    start = time.monotonic()
    apart.settle()
    print(f"well again {time.monotonic() - start:.0f} s after the cable was back")


def test_down_leaves_no_network_behind(apart: Stack) -> None:
    engine, name = apart.lab.engine, apart.lab.name
    assert len(engine.networks(f"io.cluster.lab={name}")) == 3
    done = cluster("down", apart.folder, "--yes")
    assert done.code == 0, done
    assert engine.networks(f"io.cluster.lab={name}") == {}
