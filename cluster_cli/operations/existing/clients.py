"""Name the clients that are connected now, and that the firewall would no longer admit."""

from collections.abc import Iterator, Mapping
from ipaddress import ip_address, ip_network
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.holdings import Loss
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.data_sources import named_clients
from cluster_cli.topology.fields import IPAddress
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import names_by_address

PROBE, STAGE, MAX_NAMED = "clients", "firewall", 8


def limited_listeners(topology: Topology, node: str) -> list[Listener]:
    """Return a node's ports for users' clients that are not open to everybody."""
    own = cluster_of(topology).listeners_by_node().get(node, ()) if topology.firewall.enabled else ()
    return [it for it in own if it.widened_by and all(source.prefixlen for source in it.sources)]


def probe_arguments(topology: Topology, node: str) -> list[str]:
    """Return the ports whose clients the probe lists."""
    return sorted({str(listener.port) for listener in limited_listeners(topology, node)})


def is_at(listener: Listener, address: IPAddress, port: int) -> bool:
    """Return whether a listener has an address and a TCP port."""
    has_address = (listener.destination or listener.address) in (None, address)
    return has_address and port in listener.ports and listener.protocol == "tcp"


def shut_out(topology: Topology, node: str, report: Mapping[str, Any]) -> Iterator[tuple[Listener, IPAddress]]:
    """Yield each client of a node that would be refused, with its port. Nodes that are removed do not count."""
    removed = {*report["nodes"]} - names_by_address(topology).keys()
    for own, port, text in report["connections"]:
        address, client = ip_address(own), ip_address(text)
        listeners = [it for it in cluster_of(topology).listeners_by_node()[node] if is_at(it, address, port)]
        if text not in removed and not any(client in source for it in listeners for source in it.sources):
            yield from ((listener, client) for listener in listeners if listener.widened_by)


def advice(topology: Topology, field: str, clients: list[IPAddress]) -> str:
    """Return the line of the topology that keeps these clients."""
    if field == "applications":
        return "add their nodes to an entry of `applications` that names the cache"
    key, firewall = field.partition(".")[2], topology.firewall
    networks = (*(getattr(firewall, key) or named_clients(topology)), *map(ip_network, clients[:MAX_NAMED]))
    more = ", and the networks of the others" if len(clients) > MAX_NAMED else ""
    return f"set `firewall: {{{key}: [{', '.join(map(str, networks))}]}}`{more}"


def losses(topology: Topology, reports: Mapping[str, Mapping[str, Any]]) -> Iterator[Loss]:
    """Yield a loss for each field that lacks connected clients."""
    found: dict[str, dict[IPAddress, set[str]]] = {}
    for node, report in reports.items():
        for listener, client in shut_out(topology, node, report):
            found.setdefault(listener.widened_by, {}).setdefault(client, set()).add(listener.description)
    for field, ports in found.items():
        clients, names = sorted(ports, key=lambda it: (it.version, int(it))), names_by_address(topology)
        named = [
            f"{names.get(str(client), [client])[-1]} ({', '.join(sorted(ports[client]))})"
            for client in clients[:MAX_NAMED]
        ]
        more = f" and {len(clients) - MAX_NAMED} more" if len(clients) > MAX_NAMED else ""
        text = f"lacks clients that are connected now, and that could not connect again: {', '.join(named)}{more}"
        yield Loss(field, text, advice(topology, field, clients))
