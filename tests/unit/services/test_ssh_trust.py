"""Tests for the settings of SSH servers."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.services.ssh_trust import ssh_trust_vars

TOPOLOGY = """
name: shop
network: {{subnet: 10.0.0.0/24}}
nodes:
  gate: {{address: 10.0.0.11}}
  web1: {{address: 10.0.0.21, ssh: {{jump: "{jump}"}}}}
"""


@pytest.mark.parametrize(
    ("jump", "forwarding"),
    [
        ("gate", "local"),
        ("admin@10.0.0.11:22", "local"),
        ("ops@gate:22,ops@inner", "local"),
        ("outer,gate", "local"),
        ("bastion.example.com", None),
    ],
)
def test_node_that_is_a_jump_host_forwards_connections(jump: str, forwarding: str | None) -> None:
    topology = parse(TOPOLOGY.format(jump=jump))
    assert ssh_trust_vars(topology, "gate").get("ssh_trust_allow_tcp_forwarding") == forwarding
    assert "ssh_trust_allow_tcp_forwarding" not in ssh_trust_vars(topology, "web1")
