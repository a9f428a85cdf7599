"""The status document is built from the output of commands on the nodes."""

import subprocess
from ipaddress import IPv4Address
from pathlib import Path

import pytest

from cluster_cli.base.haproxy import haproxy_servers
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.connection import Access
from cluster_cli.nodes.collect import UNREACHABLE_CODE
from cluster_cli.operations.status import gather
from cluster_cli.operations.status.gather import build_document
from cluster_cli.operations.status.questions import node_queries
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.services.keepalived import addresses_on_node
from cluster_cli.services.load_balancer import status as load_balancer_status
from cluster_cli.services.load_balancer.status import MARKED_DOWN_COMMAND, parse_marked_down, parse_probe_output
from cluster_cli.services.ntp import clock_state
from cluster_node.sent.collector import TIMEOUT_CODE
from tests.unit.services.load_balancer.role_files import render_template

TEXT = """
name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {lb1: {}, lb2: {}, web1: {}}
time: {servers: [lb1]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.0.0.100, prefer: lb1}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80}}
web: {shop: {nodes: [web1]}}
"""
STAT = "# pxname,svname,status,\nshop,FRONTEND,OPEN,\nshop,web1,{},\nshop,BACKEND,UP,\n"
TRACKING = "0A000001,10.0.0.1,11,1.5,{},0,0,0,0,0,0,0,0,{}"


def output(text: str, rc: int = 0) -> Outcome:
    return Outcome(rc, text, "")


def node_outputs(vip_on: tuple[str, ...] = ("lb1",), web: str = "UP") -> dict[str, dict[str, Outcome]]:
    """Return the command output of each node. With the default arguments, the cluster is healthy."""
    nodes = {}
    for name in ("lb1", "lb2", "web1"):
        addresses = '[{"addr_info":[{"local":"10.0.0.100"}]}]' if name in vip_on else "[]"
        nodes[name] = {
            "system": output("0.5\n100.0\n 20%\n"),
            "units": output("ssh active\n"),
            "failed": output(""),
            "time": output(TRACKING.format("0.000012", "Normal")),
            "addresses": output(addresses),
            "backends": output(STAT.format(web)),
        }
    return nodes


def document(nodes: dict[str, dict[str, Outcome]]) -> dict:  # type: ignore[type-arg]
    topology = parse(TEXT)
    return build_document(topology, render(topology, Access("/t/topology.yml", "", "", "", "")), nodes)


def test_a_cluster_without_problems_is_healthy() -> None:
    status = document(node_outputs())
    assert status["healthy"], status["problems"]
    assert status["virtual_ips"]["10.0.0.100"]["holders"] == ["lb1"]
    server = status["load_balancers"]["edge"]["backends"]["shop"]["servers"]["web1"]
    assert server == {"up": True, "seen_by": {"lb1": True, "lb2": True}, "drained": False}
    assert status["time"]["web1"] == {"synchronised": True, "offset_seconds": 0.000012, "stratum": 11}


def test_a_virtual_ip_without_exactly_one_holder_is_a_problem() -> None:
    assert document(node_outputs(()))["problems"] == ["virtual IP 10.0.0.100 is held by no node"]
    (problem,) = document(node_outputs(("lb1", "lb2")))["problems"]
    assert "lb1 and lb2 at once (split brain)" in problem


@pytest.mark.parametrize(
    ("second", "holders"),
    [
        (node_outputs(("lb2",)), ["lb2"]),
        (node_outputs(("lb1", "lb2")), ["lb1", "lb2"]),
        (node_outputs(("lb2",)) | {"lb1": {"addresses": output("", UNREACHABLE_CODE)}}, ["lb1", "lb2"]),
        (node_outputs(("lb2",)) | {"lb1": {"addresses": output("", TIMEOUT_CODE)}}, ["lb1", "lb2"]),
    ],
    ids=["a hand-over", "a split brain", "a lost connection", "a timeout"],
)
def test_nodes_are_queried_again_if_two_hold_a_virtual_ip(monkeypatch, second, holders) -> None:
    status = gather_status(monkeypatch, TEXT, node_outputs(("lb1", "lb2")), second)
    assert status["virtual_ips"]["10.0.0.100"]["holders"] == holders


@pytest.mark.parametrize(("sizes", "is_split"), [((3, 3, 3), False), ((2, 2, 1), True)])
def test_nodes_are_queried_again_if_galera_seems_split(monkeypatch, sizes, is_split) -> None:
    def groups(*sizes):
        state = "wsrep_local_state_comment\tSynced\nwsrep_cluster_status\tPrimary\nwsrep_cluster_size\t{}\n"
        rows = zip(node_outputs().items(), sizes, strict=True)
        return {name: row | {"database": output(state.format(size))} for (name, row), size in rows}

    text = TEXT + "databases: {main: {nodes: [lb1, lb2, web1], backup: {enabled: false}}}"
    status = gather_status(monkeypatch, text, groups(2, 2, 1), groups(*sizes))
    assert any("has split" in problem for problem in status["problems"]) == is_split


def gather_status(monkeypatch, text, *rounds):
    """Return the status of a cluster whose nodes return these outputs, one set for each round of queries."""
    remaining, topology = list(rounds), parse(text)

    def ask(queries):
        outputs = remaining.pop(0)
        return {
            host.name: {name: outputs[host.name].get(name, NOT_RUN) for name in commands}
            for host, commands in queries
        }

    monkeypatch.setattr(gather, "run_queries", ask)
    return gather.gather(topology, render(topology, Access("/t/topology.yml", "", "", "", "")))


def test_a_server_is_down_if_one_balancer_does_not_reach_it() -> None:
    nodes = node_outputs()
    nodes["lb2"]["backends"] = output(STAT.format("DOWN"))
    status = document(nodes)
    assert status["problems"] == ["edge: server web1 of backend shop is down"]
    assert status["next"] == ["cluster verify"]
    assert status["load_balancers"]["edge"]["backends"]["shop"]["servers"]["web1"]["seen_by"]["lb1"] is True


def test_an_unreachable_node_is_reported() -> None:
    nodes = node_outputs()
    nodes["web1"] = dict.fromkeys(nodes["web1"], Outcome(255, "", "ssh: no route to host"))
    status = document(nodes)
    assert status["nodes"]["web1"]["reachable"] is False
    assert status["problems"] == ["web1 does not answer (ssh: no route to host)"]
    assert status["next"] == ["cluster up"]


def test_a_wrong_or_unsynchronised_clock_is_a_problem() -> None:
    nodes = node_outputs()
    nodes["lb2"]["time"] = output(TRACKING.format("0.5", "Normal"))
    nodes["web1"]["time"] = output(TRACKING.format("0.0", "Not synchronised"))
    assert document(nodes)["problems"] == [
        "lb2: the clock is +0.500 s off",
        "web1: the clock is not synchronised",
    ]


def test_invalid_output_is_ignored() -> None:
    assert addresses_on_node(output("garbage")) == set()
    assert clock_state(output("506 Cannot talk to daemon", 1))["synchronised"] is False
    assert haproxy_servers(output("")) == {}
    assert parse_probe_output(output("garbage")) == {}


def test_each_node_is_queried_for_its_own_services() -> None:
    topology = parse(TEXT)
    inventory = render(topology, Access("/t/topology.yml", "", "", "", ""))
    assert set(node_queries(topology, inventory.host("web1"))) == {
        "system",
        "units",
        "failed",
        "at_work",
        "time",
        "ssh_certificates",
    }
    assert set(node_queries(topology, inventory.host("lb1"))) == {
        "system",
        "units",
        "failed",
        "at_work",
        "time",
        "ssh_certificates",
        "addresses",
        "backends",
        "certificates",
    }
    assert inventory.host("lb1").address == str(IPv4Address("10.0.0.11"))


def test_a_drained_server_is_a_problem_unless_the_topology_drains_it() -> None:
    """Status reports a server that is drained (gets no requests), unless the topology marks its node as drained.

    An interrupted upgrade can leave a server in that state.
    """
    status = document(node_outputs(web="DRAIN"))
    assert status["problems"] == [
        "edge: server web1 of backend shop gets no requests: a change was interrupted, or an operator drained it"
    ]
    assert status["next"] == ["cluster up"]
    topology = parse(TEXT)
    web1 = topology.nodes["web1"].model_copy(update={"drained": True})
    drained = topology.model_copy(update={"nodes": {**topology.nodes, "web1": web1}})
    assert list(load_balancer_status.problems(drained, status)) == []
    assert not document(node_outputs(web="MAINT"))["healthy"]


def test_drained_servers_are_read_from_the_nginx_configuration(tmp_path: Path) -> None:
    topology = parse(
        TEXT.replace("edge:", "edge:\n    engine: nginx")
        .replace("web1: {}", "web1: {drained: true}, web2: {}")
        .replace("[web1], port", "[web1, web2], port")
    )
    variables = render(topology, Access("/t/topology.yml", "", "", "", "")).host("lb1").vars
    file = tmp_path / "nginx.conf"
    file.write_text(render_template("nginx", "nginx.conf", variables))
    command = MARKED_DOWN_COMMAND.replace("/etc/nginx/nginx.conf", str(file))
    process = subprocess.run(command, shell=True, capture_output=True, text=True, check=True)
    assert parse_marked_down(output(process.stdout)) == {("shop", "web1")}
