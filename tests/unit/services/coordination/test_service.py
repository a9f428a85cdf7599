"""Tests for the ports of coordination services."""

from cluster_cli.render.load import parse
from cluster_cli.services.coordination.service import listeners

TOPOLOGY = """
name: shop
provider: podman
nodes: {n1: {}, n2: {}, n3: {}, former: {}}
coordination:
  locks: {nodes: [n1, n2, n3]}
  flags: {engine: zookeeper, nodes: [n1, n2, n3]}
"""


def test_a_former_member_stays_reachable_for_members_but_not_for_clients() -> None:
    """A node that was removed from a coordination service keeps its peer ports open, but not its client port.

    The node's firewall is updated before its successor joins, and the successor might have to copy the data from
    that node.
    """
    former = [listener for listener in listeners(parse(TOPOLOGY)) if listener.node == "former"]
    assert {(listener.port, listener.is_managed) for listener in former} == {
        (2380, False),
        (2888, False),
        (3888, False),
    }
