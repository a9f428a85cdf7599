"""Find the ports of applications. An application is user-installed software that `cluster` does not manage."""

from collections.abc import Iterator
from dataclasses import replace

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import (
    any_address,
    balancers_using,
    host_and_port,
    is_loopback,
    node_sources,
    nodes_by_name,
)
from cluster_cli.topology.walks import backends


def application_listeners(topology: Topology, managed: set[tuple[str, int]]) -> Iterator[Listener]:
    """Yield the ports in the topology that belong to applications, and not to services of the cluster.

    Args:
        managed: The (node, port) pairs on which services of the cluster listen.
    """
    yield from backend_listeners(topology, managed)
    yield from upstream_listeners(topology, managed)
    yield from open_port_listeners(topology)
    yield from scraped_listeners(topology)


def backend_listeners(topology: Topology, managed: set[tuple[str, int]]) -> Iterator[Listener]:
    """Yield the ports of load balancer backends, except for the (node, port) pairs in `managed`."""
    for path, balancer, backend in backends(topology):
        for node, port in backend.node_ports:
            sources = node_sources(topology, balancers_using(topology, node, port))
            listener = Listener((*path, "port"), node, port, f"backend {path[-1]}", "", sources)
            if backend.mode == "udp":
                yield replace(listener, protocol="udp")
            elif (node, port) not in managed:
                yield listener
            if balancer.engine == "lvs" and (checked := check_listener(listener, backend, managed)):
                yield checked


def check_listener(server: Listener, backend: Backend, managed: set[tuple[str, int]]) -> Listener | None:
    """Return the port of a server's health check, if that is neither the server's own port nor in `managed`."""
    checked = replace(server, port=backend.check.port or server.port)
    if backend.check_type == "udp":
        return replace(checked, protocol="udp") if checked.port != server.port else None
    is_separate = checked.port != server.port or backend.mode == "udp"
    return (
        checked
        if is_separate and backend.check_type != "none" and (server.node, checked.port) not in managed
        else None
    )


def upstream_listeners(topology: Topology, managed: set[tuple[str, int]]) -> Iterator[Listener]:
    """Yield the ports of applications behind web servers, except for the (node, port) pairs in `managed`."""
    for name, web in topology.web.items():
        host, port = host_and_port(web.upstream or "")
        is_local = is_loopback(host)
        hosts = web.nodes if is_local else nodes_by_name(topology).get(host, ())
        for node in hosts:
            if port and (node, port) not in managed:
                sources = () if is_local else node_sources(topology, web.nodes)
                yield Listener(("web", name, "upstream"), node, port, f"the application of {name}", "", sources)


def open_port_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports that the topology opens for software that `cluster` does not manage."""
    for i, opening in enumerate(topology.firewall.open):
        path: FieldPath = ("firewall", "open", i, "port")
        first, last = opening.ports[0], opening.ports[-1]
        for node in opening.nodes or topology.nodes:
            sources = opening.sources or any_address(topology)
            yield Listener(path, node, first, "your own", "", sources, protocol=opening.protocol, last_port=last)


def scraped_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports on which the user's programs serve metrics to the monitoring nodes."""
    if monitoring := topology.monitoring:
        sources = node_sources(topology, monitoring.nodes, "management")
        for name, target in monitoring.targets.items():
            path = ("monitoring", "targets", name, "port")
            yield from (
                Listener(path, node, target.port, f"metrics of {name}", "", sources) for node in target.nodes
            )
