"""Declare the network service, which configures the interfaces of existing machines and validates addresses."""

from collections.abc import Iterator

from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.network import address_rules, interface_rules, network_rules
from cluster_cli.services.network.variables import network_vars


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes whose interfaces are in the topology."""
    if variables := network_vars(cluster.topology, node):
        yield Role("network", variables)


NETWORK = Service(
    name="network",
    title="Configure network interfaces",
    roles=("network",),
    on_node=on_node,
    rules=(*address_rules.RULES, *network_rules.RULES, *interface_rules.RULES),
)
