"""Build the content of a cluster's diagram, and list the addresses to which clients connect."""

from collections.abc import Iterator
from dataclasses import dataclass

from cluster_cli.contract.frontends import port_field
from cluster_cli.contract.host import Host
from cluster_cli.render.drawing.views import CLIENTS, EdgeView, NodeView, Picture, Tier, VipView
from cluster_cli.render.inventory import Inventory
from cluster_cli.topology.fields import url_host
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology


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
ROLE_NAMES = {"haproxy": "haproxy", "nginx": "nginx", "keepalived": "keepalived", "web": "web", "ntp": "time"}


def build_picture(topology: Topology, inventory: Inventory) -> Picture:
    """Return the diagram's tiers (groups of nodes) and connections.

    The tiers are in the order in which a request passes through them.
    """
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
    remaining = tuple(name for name in topology.nodes if name not in drawn)
    if remaining:
        yield tier("Nodes", remaining)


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


def edges(balancer: LoadBalancer) -> Iterator[EdgeView]:
    """Yield the connections from clients to virtual IPs, load balancers and servers."""
    ports = ", ".join(f"{scheme(frontend)} {frontend.bind}" for frontend in balancer.frontends.values())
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
    """Yield the frontends' addresses. A load balancer without virtual IPs uses the addresses of its nodes."""
    for name, balancer in topology.load_balancers.items():
        vips = [str(vip.address) for vip in balancer.virtual_ips]
        hosts = vips or [client_address(inventory.host(node)) for node in balancer.nodes]
        for key, frontend in balancer.frontends.items():
            protocol = scheme(frontend)
            port = "" if (protocol, frontend.bind) in DEFAULT_PORTS else f":{frontend.bind}"
            for address in [str(frontend.address)] if frontend.address else hosts:
                url = f"{protocol}://{url_host(address)}{port}" + "/" * (frontend.mode == "http")
                tls_only = port_field(name, key, frontend)[0] in ("databases", "caches")
                yield Endpoint(f"{name}/{key}", url, balancer.nodes, tls_only=tls_only)


def scheme(frontend: Frontend) -> str:
    """Return the protocol of a frontend: http, https, tcp or tls."""
    plain, over_tls = {"http": ("http", "https"), "tcp": ("tcp", "tls")}[frontend.mode]
    return over_tls if frontend.tls else plain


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
