"""Tests for the endpoints at which clients reach a cluster."""

from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.picture import endpoints
from tests.connections import ACCESS

TOPOLOGY = """
name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes: {lb1: {address: 10.0.0.1}, db1: {address: 10.0.0.2}, db2: {address: 10.0.0.3}, db3: {address: 10.0.0.4}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {mail: {bind: 25, mode: tcp, backend: mail}}
    backends: {mail: {nodes: [db1], port: 2525, mode: tcp}}
databases: {main: {nodes: [db1, db2, db3], through: edge}}
"""


def test_databases_are_reached_over_tls_only() -> None:
    """The endpoints of a database are marked as TLS-only. Other endpoints are not."""
    topology = parse(TOPOLOGY)
    result = endpoints(topology, render(topology, ACCESS))
    assert [(endpoint.url, endpoint.tls_only) for endpoint in result] == [
        ("tcp://10.0.0.1:25", False),
        ("tcp://10.0.0.1:3306", True),
        ("tcp://10.0.0.1:3307", True),
    ]
