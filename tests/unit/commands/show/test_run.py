"""The lines at the end of a run."""

from types import SimpleNamespace

import pytest

from cluster_cli.base.events import RunSummary, TimingRow
from cluster_cli.commands.show.run import show_summary
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.runs.outcome import endpoint_lines
from tests.connections import ACCESS

TOPOLOGY = """
name: shop
provider: existing
network: {subnet: 10.0.0.0/24, ipv6_subnet: "fd00::/64"}
nodes:
  lb1: {address: 10.0.0.1, ipv6_address: "fd00::1"}
  lb2: {address: 10.0.0.2, ipv6_address: "fd00::2"}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.0.0.100}, {address: "fd00::100"}]
    frontends: {shop: {bind: 8000, backend: shop}}
    backends: {shop: {nodes: [lb1], port: 8080}}
"""


def test_an_ipv6_address_is_printed_as_a_valid_url():
    topology = parse(TOPOLOGY)
    lines = endpoint_lines(SimpleNamespace(topology=topology, inventory=render(topology, ACCESS)))
    urls = [line.split()[1] for line in lines]
    assert urls == ["http://10.0.0.100:8000/", "http://[fd00::100]:8000/"]


@pytest.mark.parametrize("detail", [None, "verbose"])
def test_only_a_verbose_run_shows_where_the_time_went(capsys, detail):
    timings = [TimingRow("stage", "web", "web", 2.0, 1.0)]
    show_summary(RunSummary("shop", 0, (), (), timings, (), {"report": "report.html"}), detail=detail)
    assert ("where the time went" in capsys.readouterr().err) is (detail == "verbose")
