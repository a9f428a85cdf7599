"""Define the service that reports the load of the servers in backends with `follow_load`."""

from collections.abc import Iterator, Mapping

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.backends import LOAD_AGENT_PORT
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import node_sources
from cluster_cli.topology.walks import backends

UNIT = "cluster-load-agent"


@cached_per_topology
def agents(topology: Topology) -> Mapping[str, tuple[FieldPath, list[str]]]:
    """Return, for each node with an agent, a field that asks for it, and the load balancer nodes that use it."""
    found: dict[str, tuple[FieldPath, list[str]]] = {}
    for path, balancer, backend in backends(topology):
        for node, _ in backend.node_ports if backend.follow_load else ():
            found.setdefault(node, ((*path, "follow_load"), []))[1].extend(balancer.nodes)
    return found


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for a node whose load a load balancer follows."""
    if node in agents(cluster.topology):
        address = str(cluster_addresses(cluster.topology)[node])
        yield Role(
            "load_agent", {"load_agent_address": address, "load_agent_port": LOAD_AGENT_PORT}, units=(UNIT,)
        )


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port of each agent."""
    for node, (path, balancers) in agents(topology).items():
        sources, address = node_sources(topology, tuple(balancers)), cluster_addresses(topology).get(node)
        yield Listener(path, node, LOAD_AGENT_PORT, "the agent that reports the load", "python3", sources, address)


LOAD_AGENT = Service(
    name="load_agent",
    title="Report the load to load balancers",
    roles=("load_agent",),
    on_node=on_node,
    listeners=listeners,
    stop_if_removed=(UNIT,),
)
