"""A range of ports becomes one firewall rule."""

from dataclasses import replace
from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.contract.declarations import Listener
from cluster_cli.operations.existing.services import closed_ports
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.services.firewall.variables import firewall_vars

TEMPLATE = Path(__file__).parents[4] / "roles/firewall/templates/firewall.nft.j2"
TOPOLOGY = """
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {app1: {address: 10.0.0.5}}
firewall:
  open:
    - {port: 60000-61000, protocol: udp, sources: [10.0.0.0/8]}
    - {port: 9000-9000}
"""


def test_a_range_is_one_rule() -> None:
    variables = firewall_vars(cluster_of(parse(TOPOLOGY)), "app1")
    variables |= {"firewall_resets": [], "firewall_limit_rate": 5, "firewall_limit_burst": 50}
    text = Templar(DataLoader(), variables).template(trust_as_template(TEMPLATE.read_text()))
    assert 'ip saddr { 10.0.0.0/8 } udp dport 60000-61000 counter name "udp_60000_61000" accept' in text
    assert 'tcp dport 9000 counter name "tcp_9000" accept' in text


def test_a_plan_warns_only_about_ports_outside_the_range() -> None:
    host = render(parse(TOPOLOGY), NO_PATHS).host("app1")
    socket = {"protocol": "udp", "address": "", "process": "mosh-server", "unit": "mosh"}
    closed = closed_ports(host, [{**socket, "port": port} for port in (59999, 60000, 60500, 61000, 61001)])
    assert [item.ports for item in closed] == [(59999,), (61001,)]


@pytest.mark.parametrize(
    ("first", "last", "conflicts"),
    [(99, None, False), (100, None, True), (200, 300, True), (201, 300, False), (1, 999, True)],
)
def test_listeners_conflict_if_they_share_a_port(first: int, last: int | None, conflicts: bool) -> None:
    listener = Listener(("service",), "app1", 100, "a service", "server", (), last_port=200)
    other = replace(listener, port=first, last_port=last)
    assert (listener.conflicts_with(other), other.conflicts_with(listener)) == (conflicts, conflicts)
