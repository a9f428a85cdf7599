"""Define the firewall service. On every node, it opens only the ports that the services declare."""

from collections.abc import Iterator

from cluster_cli.contract.kernels import NFTABLES, KernelNeed
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.firewall.rules import RULES, ports_are_free
from cluster_cli.services.firewall.variables import firewall_vars
from cluster_cli.topology.model import Topology


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for every node. If the firewall is disabled, the role removes the firewall."""
    units = ("cluster-firewall",) if cluster.topology.firewall.enabled else ()
    yield Role("firewall", firewall_vars(cluster, node), ("firewall",), units)


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield what the firewall needs from the kernel of every node."""
    if topology.firewall.enabled:
        yield KernelNeed("the firewall", topology.nodes, (NFTABLES,), works_in_container=True)


FIREWALL = Service(
    name="firewall",
    title="Set up the firewall",
    roles=("firewall",),
    on_node=on_node,
    kernels=kernels,
    rules=RULES,
    cluster_rules=(ports_are_free,),
    not_in_twin={
        "the networks of clients and operators": ("firewall.clients", "firewall.data", "firewall.operators")
    },
)
