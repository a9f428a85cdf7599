"""The content of a cluster's drawing, and the addresses for clients."""

from collections.abc import Iterator
from dataclasses import dataclass

from cluster_cli.contract.frontends import port_field
from cluster_cli.contract.host import Host
from cluster_cli.render.drawing.views import CLIENTS, EdgeView, NodeView, Picture, Tier, VipView
from cluster_cli.render.inventory import Inventory
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology


@dataclass(frozen=True)
class Endpoint:
    """An address for clients.

    Attributes:
        served_by: The nodes behind the address, in order of preference.
        tls_only: Whether the address is that of a database or a cache. These accept only TLS, although the URL
            does not show it.
    """

    name: str
    url: str
    served_by: tuple[str, ...] = ()
    tls_only: bool = False


USUAL_PORTS = (("http", 80), ("https", 443))
ROLE_NAMES = {"haproxy": "haproxy", "nginx": "nginx", "keepalived": "keepalived", "web": "web", "ntp": "time"}


def picture(topology: Topology, inventory: Inventory) -> Picture:
    """Return the content of the drawing: tiers in the order in which requests pass them, and connections."""
    return Picture(
        cluster=topology.name,
        virtual_ips=tuple(
            VipView(str(vip.address), vip.prefer or "")
            for balancer in topology.load_balancers.values()
            for vip in balancer.virtual_ips
        ),
        tiers=tuple(tiers(topology, inventory)),
        edges=tuple(edge for balancer in topology.load_balancers.values() for edge in edges(balancer)),
    )


def tiers(topology: Topology, inventory: Inventory) -> Iterator[Tier]:
    """Yield groups of nodes with titles. Nodes that are in no other group get the title "Nodes"."""
    drawn: set[str] = set()

    def tier(title: str, names: tuple[str, ...]) -> Tier:
        drawn.update(names)
        return title, tuple(node_view(topology, inventory, name) for name in names)

    for name, balancer in topology.load_balancers.items():
        yield tier(f"Load balancer · {name}", balancer.nodes)
    for name, web in topology.web.items():
        yield tier(f"Web · {name}", web.nodes)
    for name, database in topology.databases.items():
        yield tier(f"Database · {name}", database.nodes)
    if topology.time:
        yield tier("Time", topology.time.servers)
    if topology.monitoring:
        yield tier("Monitoring", topology.monitoring.nodes)
    rest = tuple(name for name in topology.nodes if name not in drawn)
    if rest:
        yield tier("Nodes", rest)


def node_view(topology: Topology, inventory: Inventory, name: str) -> NodeView:
    """Return a node for the drawing."""
    host = inventory.host(name)
    serves_time = topology.time is not None and name in topology.time.servers
    roles = tuple(
        ROLE_NAMES[role] for role in host.groups if role in ROLE_NAMES and (role != "ntp" or serves_time)
    )
    others = tuple(
        f"{network} {address}" for network, address in host.addresses.items() if address != host.address
    )
    return NodeView(name, host.address, roles, topology.nodes[name].site or "", others)


def client_address(host: Host) -> str:
    """Return the address of a node for clients, on the service network if there is one."""
    return host.addresses.get("service") or host.addresses.get("cluster", host.address)


def edges(balancer: LoadBalancer) -> Iterator[EdgeView]:
    """Yield the connections from clients to virtual IPs, load balancers and servers."""
    ports = ", ".join(f"{scheme(front)} {front.bind}" for front in balancer.frontends.values())
    for vip in balancer.virtual_ips:
        yield EdgeView(CLIENTS, str(vip.address), ports)
        yield from (EdgeView(str(vip.address), node) for node in balancer.nodes)
    if not balancer.virtual_ips:
        yield from (EdgeView(CLIENTS, node, ports) for node in balancer.nodes)
    for backend in balancer.backends.values():
        for node in balancer.nodes:
            yield from (EdgeView(node, server, f"{backend.mode} {port}") for server, port in backend.node_ports)


def endpoints(topology: Topology, inventory: Inventory) -> tuple[Endpoint, ...]:
    """Return the addresses of all frontends, and of web services that are not behind a load balancer."""
    return (*frontend_endpoints(topology, inventory), *web_endpoints(topology, inventory))


def frontend_endpoints(topology: Topology, inventory: Inventory) -> Iterator[Endpoint]:
    """Yield the addresses of frontends: on the virtual IPs, or else on the load balancer's nodes."""
    for name, balancer in topology.load_balancers.items():
        vips = [str(vip.address) for vip in balancer.virtual_ips]
        hosts = vips or [client_address(inventory.host(node)) for node in balancer.nodes]
        for key, frontend in balancer.frontends.items():
            protocol = scheme(frontend)
            port = "" if (protocol, frontend.bind) in USUAL_PORTS else f":{frontend.bind}"
            for address in [str(frontend.address)] if frontend.address else hosts:
                url = f"{protocol}://{address}{port}" + "/" * (frontend.mode == "http")
                tls_only = port_field(name, key, frontend)[0] in ("databases", "caches")
                yield Endpoint(f"{name}/{key}", url, balancer.nodes, tls_only=tls_only)


def scheme(frontend: Frontend) -> str:
    """Return the protocol of a frontend: http, https, tcp or tls."""
    plain, over_tls = {"http": ("http", "https"), "tcp": ("tcp", "tls")}[frontend.mode]
    return over_tls if frontend.tls else plain


def web_endpoints(topology: Topology, inventory: Inventory) -> Iterator[Endpoint]:
    """Yield the addresses of web services that no backend uses."""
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
                yield Endpoint(f"web/{name}", f"http://{client_address(inventory.host(node))}{port}/", (node,))
