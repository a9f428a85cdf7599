"""Build the content of a cluster's diagram, and list the addresses to which clients connect."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.contract.frontends import is_tls_only, scheme
from cluster_cli.contract.host import Host
from cluster_cli.contract.picture import (
    CLIENTS,
    Group,
    Layer,
    Link,
)
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.drawing.views import NodeView, Picture
from cluster_cli.render.inventory import Inventory
from cluster_cli.topology.fields import url_host
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath


@dataclass(frozen=True)
class Endpoint:
    """An address to which clients connect.

    Attributes:
        served_by: The nodes behind the address, in order of preference.
        tls_only: Whether the address belongs to a database or a cache. Databases and caches accept only TLS
            connections, although the URL does not show this.
    """

    name: str
    url: str
    served_by: tuple[str, ...] = ()
    tls_only: bool = False


DEFAULT_PORTS = (("http", 80), ("https", 443))
# The words of `nodes[].roles` in the JSON of a report. The picture does not use them.
ROLE_NAMES = {**{role: role for role in ("haproxy", "nginx", "lvs", "keepalived", "web")}, "ntp": "time"}


def build_picture(topology: Topology, inventory: Inventory) -> Picture:
    """Return the groups and links that the services declare. Nodes in no group form the group "Nodes"."""
    declared = [item for service in cluster_of(topology).services for item in service.picture(topology)]
    groups = sorted((item for item in declared if isinstance(item, Group)), key=lambda group: group.layer)
    links = [*(item for item in declared if isinstance(item, Link)), *links_from_users(groups)]
    names = dict.fromkeys(node for group in groups for node in group.nodes)
    if remaining := tuple(name for name in topology.nodes if name not in names):
        groups.append(Group(("nodes",), "Nodes", Layer.SUPPORT, remaining))
    if any(link.source == CLIENTS for link in links):
        groups.insert(0, Group(CLIENTS, "Clients", Layer.OUTSIDE))
    nodes = tuple(node_view(topology, inventory, name) for name in (*names, *remaining))
    return Picture(topology.name, nodes, tuple(groups), merged(from_groups(links, groups)))


def from_groups(links: Iterable[Link], groups: Sequence[Group]) -> Iterator[Link]:
    """Yield the links, each from the innermost group that contains its source. Omit those that have none."""
    paths = {group.path for group in groups}
    for link in links:
        outer = (link.source[:length] for length in range(len(link.source), 0, -1))
        if source := next((path for path in outer if path in paths), None):
            yield link._replace(source=source)


def links_from_users(groups: Sequence[Group]) -> Iterator[Link]:
    """Yield a link to each group from the applications that run on the nodes of its `used_by`."""
    for user in (group for group in groups if group.layer == Layer.APPLICATIONS):
        yield from (Link(user.path, group.path) for group in groups if {*user.nodes} & {*group.used_by})


def merged(links: Iterable[Link]) -> tuple[Link, ...]:
    """Return one link for each pair of groups, with all the labels of that pair."""
    labels: dict[tuple[FieldPath, FieldPath], dict[str, None]] = {}
    for link in links:
        labels.setdefault((link.source, link.target), {})[link.label] = None
    return tuple(Link(*ends, ", ".join(filter(None, texts))) for ends, texts in labels.items())


def node_view(topology: Topology, inventory: Inventory, name: str) -> NodeView:
    """Return what the diagram shows about a node."""
    host = inventory.host(name)
    serves_time = topology.time is not None and name in topology.time.servers
    roles = tuple(
        ROLE_NAMES[role] for role in host.groups if role in ROLE_NAMES and (role != "ntp" or serves_time)
    )
    other_addresses = tuple(
        f"{network} {address}" for network, address in host.addresses.items() if address != host.address
    )
    return NodeView(name, host.address, roles, topology.nodes[name].site or "", other_addresses)


def client_address(host: Host) -> str:
    """Return the address at which clients reach a node. The service network is preferred, if there is one."""
    return host.addresses.get("service") or host.addresses.get("cluster", host.address)


def endpoints(topology: Topology, inventory: Inventory) -> tuple[Endpoint, ...]:
    """Return the addresses of all frontends, and of web services that are not behind a load balancer."""
    return (*frontend_endpoints(topology, inventory), *web_endpoints(topology, inventory))


def frontend_endpoints(topology: Topology, inventory: Inventory) -> Iterator[Endpoint]:
    """Yield the frontends' addresses. A load balancer without virtual IPs uses the addresses of its nodes."""
    for name, balancer in topology.load_balancers.items():
        vips = [str(vip.address) for vip in balancer.virtual_ips]
        hosts = vips or [client_address(inventory.host(node)) for node in balancer.nodes]
        for key, frontend in balancer.frontends.items():
            protocol = scheme(frontend)
            port = "" if (protocol, frontend.bind) in DEFAULT_PORTS else f":{frontend.bind}"
            for address in [str(frontend.address)] if frontend.address else hosts:
                url = f"{protocol}://{url_host(address)}{port}" + "/" * (frontend.mode == "http")
                yield Endpoint(f"{name}/{key}", url, balancer.nodes, tls_only=is_tls_only(frontend))


def web_endpoints(topology: Topology, inventory: Inventory) -> Iterator[Endpoint]:
    """Yield the addresses of the web servers that are in no load balancer backend."""
    balanced = {
        server
        for balancer in topology.load_balancers.values()
        for backend in balancer.backends.values()
        for server in backend.node_ports
    }
    for name, web in topology.web.items():
        for node in web.nodes:
            if (node, web.port) not in balanced:
                port = "" if web.port == 80 else f":{web.port}"
                host = url_host(client_address(inventory.host(node)))
                yield Endpoint(f"web/{name}", f"http://{host}{port}/", (node,))
