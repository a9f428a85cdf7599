"""The ports of applications, which users install and the cluster does not manage."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import anyone, balancers_using, host_and_port, nodes, nodes_by_name
from cluster_cli.topology.walks import backends


def application_listeners(topology: Topology, managed: set[tuple[str, int]]) -> Iterator[Listener]:
    """Yield the ports in the topology that belong to applications, and not to services of the cluster.

    Args:
        managed: The (node, port) pairs on which services of the cluster listen.
    """
    yield from foreign_backends(topology, managed)
    yield from upstreams(topology, managed)
    yield from openings(topology)


def foreign_backends(topology: Topology, managed: set[tuple[str, int]]) -> Iterator[Listener]:
    """Yield the ports of load balancer backends, except for the (node, port) pairs in `managed`."""
    for path, _, backend in backends(topology):
        for node, port in backend.node_ports:
            if (node, port) not in managed:
                sources = nodes(topology, balancers_using(topology, node, port))
                yield Listener((*path, "port"), node, port, f"backend {path[-1]}", "", sources)


def upstreams(topology: Topology, managed: set[tuple[str, int]]) -> Iterator[Listener]:
    """Yield the ports of applications behind web servers, except for the (node, port) pairs in `managed`."""
    for name, web in topology.web.items():
        host, port = host_and_port(web.upstream or "")
        local = host in ("localhost", "::1") or host.startswith("127.")
        hosts = web.nodes if local else nodes_by_name(topology).get(host, ())
        for node in hosts:
            if port and (node, port) not in managed:
                sources = () if local else nodes(topology, web.nodes)
                yield Listener(("web", name, "upstream"), node, port, f"the application of {name}", "", sources)


def openings(topology: Topology) -> Iterator[Listener]:
    """Yield the ports that the topology opens for software that the cluster does not manage."""
    for i, opening in enumerate(topology.firewall.open):
        path: FieldPath = ("firewall", "open", i, "port")
        for node in opening.nodes or topology.nodes:
            sources = opening.sources or anyone(topology)
            yield Listener(path, node, opening.port, "your own", "", sources, protocol=opening.protocol)
