"""Validate that the packets of each virtual service can reach its real servers, and their replies the clients."""

from collections.abc import Iterator
from ipaddress import IPv4Address

from cluster_cli.base.addresses import is_address
from cluster_cli.contract.service import Cluster
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet, is_usable
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.lvs import VirtualService, lvs_balancers, real_servers, virtual_services
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.virtual_ips import network_containing
from cluster_cli.topology.walks import backends


def virtual_ips_are_usable(topology: Topology) -> Iterator[Problem]:
    """Report a load balancer without virtual IPs, IPv6 addresses, and gateways outside the cluster's network."""
    subnet = cluster_subnet(topology)
    for name, balancer in lvs_balancers(topology).items():
        path: FieldPath = ("load_balancers", name)
        if not balancer.virtual_ips:
            yield Problem((*path, "engine"), "engine lvs needs a virtual IP", "add `virtual_ips`")
        for i, vip in enumerate(balancer.virtual_ips):
            if vip.address.version == 6:
                message = "engine lvs is supported only with IPv4"
                yield Problem((*path, "virtual_ips", i, "address"), message, "use `engine: haproxy` for IPv6")
            if vip.gateway and subnet:
                is_router = topology.traits.creates_networks and vip.gateway == subnet[1]
                if is_router or not is_usable(vip.gateway, subnet):
                    message = f"{vip.gateway} is not a free address of {subnet}, in which the real servers are"
                    yield Problem((*path, "virtual_ips", i, "gateway"), message, "choose one that is")


def services_are_distinct(topology: Topology) -> Iterator[Problem]:
    """Report two frontends with the same address, protocol and port."""
    owners: dict[tuple[object, ...], FieldPath] = {}
    for service in virtual_services(topology):
        protocol, port = service.backend.transport, service.frontend.bind
        if (owner := owners.setdefault((service.vip.address, protocol, port), service.path)) != service.path:
            message = f"{protocol} port {port} of {service.vip.address} is already used by frontend {owner[3]}"
            yield Problem((*service.path, "bind"), message, "choose another port or `address`")


def ports_are_kept(topology: Topology) -> Iterator[Problem]:
    """Report a server whose port differs from the frontend's. Only NAT changes the packets."""
    for service in {service.path: service for service in virtual_services(topology)}.values():
        backend, bind = service.backend, service.frontend.bind
        ports = {server.port or backend.port for server in backend.all_servers.values()} - {bind}
        if ports and backend.forwarding != "nat":
            message = f"`forwarding: {backend.forwarding}` cannot change port {bind} to the servers' {min(ports)}"
            yield Problem((*service.path, "bind"), message, "use the same port, or `forwarding: nat`")


def servers_are_reachable(topology: Topology) -> Iterator[Problem]:
    """Report real servers that are directors, that have no IPv4 address, or that are behind a router."""
    for path, balancer, backend in backends(topology):
        if balancer.engine == "lvs":
            yield from server_problems(topology, path, backend)


def server_problems(topology: Topology, path: FieldPath, backend: Backend) -> Iterator[Problem]:
    """Yield the problems with the servers of one backend."""
    directors = {node for balancer in lvs_balancers(topology).values() for node in balancer.nodes}
    owners: dict[tuple[str, int], str] = {}
    for name, server in backend.all_servers.items():
        place = (
            (*path, "servers", name) if name in backend.servers else (*path, "nodes", backend.nodes.index(name))
        )
        address = str(server.address or cluster_addresses(topology).get(server.node or "", ""))
        needs_link = backend.forwarding == "direct" or (backend.forwarding == "nat" and server.node)
        if server.node in directors:
            message = f"{server.node} is a director, and directors would send each other's packets back and forth"
            yield Problem(place, message, "use other nodes as real servers")
        elif not address:
            continue
        elif not is_address(address) or ":" in address:
            yield Problem((*place, "address"), "engine lvs needs the IPv4 address of a server", "use that address")
        elif (owner := owners.setdefault((address, server.port or backend.port), name)) != name:
            yield Problem(place, f"has the same address and port as server {owner}", "remove one of them")
        elif needs_link and cluster_subnet(topology) and not network_containing(topology, IPv4Address(address)):
            message = f"`forwarding: {backend.forwarding}` needs {address} in a network of the directors"
            yield Problem(place, message, "use `forwarding: tunnel`")


def replies_have_one_way(topology: Topology) -> Iterator[Problem]:
    """Report servers behind NAT that could not send their replies to the director that has the connection."""
    found = (
        problem
        for node, entries in real_servers(topology).items()
        for service, port in entries
        if service.backend.forwarding == "nat"
        for problem in reply_problems(topology, node, service, port)
    )
    yield from {problem.path: problem for problem in found}.values()


def reply_problems(topology: Topology, node: str, service: VirtualService, port: int) -> Iterator[Problem]:
    """Yield the problem with the replies of one server behind NAT, if it has one."""
    vip, subnet, entries = service.vip, cluster_subnet(topology), real_servers(topology)[node]
    vip_path = (*service.path[:2], "virtual_ips", service.balancer.virtual_ips.index(vip))
    hint = f"add `gateway` with a free address of {subnet}"
    if not vip.gateway and subnet and vip.address not in subnet:
        yield Problem(vip_path, f"servers behind NAT cannot reply through an address outside of {subnet}", hint)
    elif not vip.gateway and any(other.vip == vip and other.backend.forwarding != "nat" for other, _ in entries):
        yield Problem(vip_path, f"{node} has {vip.address} itself, so it cannot reply through it for NAT", hint)
    for other, other_port in entries:
        same_port = (other.backend.transport, other_port) == (service.backend.transport, port)
        if same_port and other.backend.forwarding == "nat" and other.vip != vip:
            message = f"with NAT, port {port} of {node} can reply through only one virtual IP, but two lead to it"
            hint = "give each virtual IP a frontend with `address` and servers or ports of its own"
            yield Problem((*service.backend_path, "forwarding"), message, hint)


def servers_listen(cluster: Cluster) -> Iterator[Problem]:
    """Report a service of the cluster that does not listen on the address at which its packets arrive."""
    topology, found = cluster.topology, dict[FieldPath, Problem]()
    for node, entries in real_servers(topology).items():
        listeners = [item for item in cluster.listeners_by_node().get(node, ()) if item.is_managed]
        for service, port in entries:
            is_translated, path = service.backend.forwarding == "nat", (*service.backend_path, "port")
            needed = {cluster_addresses(topology).get(node), *([] if is_translated else [service.vip.address])}
            own = [item for item in listeners if (item.protocol, item.port) == (service.backend.transport, port)]
            addresses = {item.address for item in own}
            if own and None not in addresses and (lacking := sorted(map(str, needed - addresses))):
                message = f"{own[0].description} on {node} does not listen on {' and '.join(lacking)}"
                hint = "let it listen on all addresses" + ("" if is_translated else ", or use `forwarding: nat`")
                found.setdefault(path, Problem(path, message, hint))
    yield from found.values()


RULES = (
    virtual_ips_are_usable,
    services_are_distinct,
    ports_are_kept,
    servers_are_reachable,
    replies_have_one_way,
)
