"""A drill runs the clients that the services declare, on nodes that the fault spares, and checks every copy."""

import json
import socket
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.attempts import attempts
from cluster_cli.base.certificates import now, to_pem
from cluster_cli.contract.host import Host
from cluster_cli.control.drill_client import runner_input
from cluster_cli.operations.drills.baseline import HEALTHY, Baseline
from cluster_cli.operations.drills.catalogue import Drill, all_clients, drills_named, list_drills
from cluster_cli.operations.drills.clients import ClientProcess, Clients
from cluster_cli.operations.drills.declared_clients import check_entries, clients_for, nodes_for
from cluster_cli.render.load import parse
from cluster_cli.security.certificates.authority import new_root_ca

TOPOLOGY = parse("""
name: shop
provider: podman
network: {subnet: 10.89.40.0/24}
nodes: {a: {}, b: {}, c: {}, web: {}}
load_balancers: {edge: {nodes: [a, b], virtual_ips: [{address: 10.89.40.100}]}}
web: {shop: {nodes: [web]}}
databases: {main: {nodes: [a, b, c]}}
caches: {sessions: {nodes: [a, b, c]}}
coordination: {locks: {nodes: [a, b, c]}, queue: {engine: zookeeper, nodes: [a, b, c]}}
logs: {nodes: [a]}
shares:
  files:
    nodes: [a, b, c]
    mount: {path: /srv/files, nodes: [a, web]}
    nfs: {through: edge, networks: [10.89.40.0/24]}
""")
NODE = Host("a", "127.0.0.1", (), {})
CLIENTS = {client.name: client for client in all_clients(TOPOLOGY)}


def drill_named(name: str) -> Drill:
    return drills_named(list_drills(TOPOLOGY), name)[0]


@pytest.mark.parametrize(
    ("drill", "own"),
    [
        ("database/main/node-killed", {}),
        ("logs/receivers/node-killed", {"records of b": ["b"]}),
        ("share/files/node-killed", {"share files": ["web"]}),
        ("nfs/files/process-killed", {"share files with NFS": ["web"]}),
        ("coordination/locks/process-killed", {"coordination locks": ["a"]}),
        ("coordination/queue/node-killed", {"coordination queue": ["a", "b"]}),
        ("coordination/queue/two-nodes-killed", {"coordination queue": ["a", "b", "c"]}),
    ],
)
def test_clients_on_nodes_run_only_in_their_own_drills(drill: str, own: dict[str, list[str]]) -> None:
    placed = {
        client.name: nodes_for(client, drill_named(drill)) for client in clients_for(TOPOLOGY, drill_named(drill))
    }
    anywhere = [name for name, client in CLIENTS.items() if not client.nodes]
    assert [name.split()[0] for name in anywhere] == ["web/shop", "edge/nfs", "database", "cache"]
    assert placed == {name: [] for name in anywhere} | own


@pytest.mark.parametrize("name", CLIENTS)
def test_every_client_is_sent_with_all_its_modules(name: str) -> None:
    files, request = map(json.loads, runner_input(NODE, [{"program": CLIENTS[name].program}]).splitlines())
    assert "cluster_node.drill.clients" in files["__main__.py"]
    assert f"cluster_node/{CLIENTS[name].program.replace('.', '/')}.py" in files
    assert request["clients"][0]["node"] == "a"


def test_web_database_and_cache_clients_run_with_their_declared_settings() -> None:
    """They are pointed at a port on which nothing listens."""
    login = {"user": "u", "password": "p", "schema": "s", "mark": "m"}
    login["root_certificate"] = to_pem([new_root_ca("shop", now()).certificate])
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        place = {"address": "127.0.0.1", "addresses": ["127.0.0.1"], "port": unused.getsockname()[1]}
        rows = [
            {"name": name, "program": client.program, **client.settings, **login, **place}
            for name, client in CLIENTS.items()
            if not client.nodes
        ]
        with Clients([ClientProcess(rows)]) as running:
            next(_ for _ in attempts(60, 0.1) if len({row.client for row in running.results}) == len(rows))
    assert (running.failure, {row.kind for row in running.results}) == ("", {"refused"})


def test_a_client_avoids_a_node_that_is_already_down() -> None:
    assert nodes_for(CLIENTS["coordination locks"], drill_named("coordination/locks/node-killed"), {"a"}) == [
        "b",
        "c",
    ]


def test_an_unreadable_copy_is_a_problem_unless_it_was_down_before() -> None:
    control: Any = SimpleNamespace(
        client=replace(CLIENTS["coordination locks"], catch_up_seconds=0),
        workspace=SimpleNamespace(topology=TOPOLOGY),
        read=lambda _: {"a": {1, 2}, "b": {1}, "c": None},
    )
    problem = "coordination locks: the test entries on c cannot be read, so writes may be lost"
    for baseline, problems in (
        (HEALTHY, [problem]),
        (Baseline(unhealthy=frozenset({("database/main", "c")})), [problem]),
        (Baseline(unhealthy=frozenset({("coordination/locks", "c")})), []),
    ):
        assert check_entries(control, {1, 2}, baseline) == ([{1, 2}, {1}], problems)
