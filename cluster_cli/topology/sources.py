"""Compute the source networks that may connect to frontends, backend servers, SSH and statistics pages."""

from collections.abc import Iterable, Iterator, Mapping
from ipaddress import IPv4Address, IPv4Network, IPv6Network, collapse_addresses
from urllib.parse import urlsplit

from cluster_cli.topology.addresses import (
    NetworkName,
    address_texts,
    cluster_subnet,
    ipv6_addresses,
    traffic_addresses,
    traffic_subnet,
)
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import IPNetwork
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import host_names
from cluster_cli.topology.walks import backends

Sources = tuple[IPNetwork, ...]
# The allowed sources of a port, grouped by the network on which their traffic arrives.
SourcesByNetwork = Mapping[NetworkName, Sources]
# Maps (target, port) to the nodes that connect to that port. The target is a node, or the host of a URL.
NodesByPort = Mapping[tuple[str, int], tuple[str, ...]]
ANY_IPV4: Sources = (IPv4Network("0.0.0.0/0"),)
ANY_IPV6: Sources = (IPv6Network("::/0"),)


def balancers_using(topology: Topology, node: str, port: int) -> tuple[str, ...]:
    """Return the load balancer nodes that connect to this node and port, to forward traffic or to check health."""
    return all_balancers_using(topology).get((node, port), ())


@cached_per_topology
def all_balancers_using(topology: Topology) -> NodesByPort:
    """Return the load balancer nodes that connect to each backend port. The key is (node, port)."""
    users: dict[tuple[str, int], tuple[str, ...]] = {}
    for _, balancer, backend in backends(topology):
        for node, port in backend.node_ports:
            for target_port in {port, backend.check.port or port}:
                users[node, target_port] = (*users.get((node, target_port), ()), *balancer.nodes)
    return users


def web_nodes_using(topology: Topology, node: str, port: int) -> tuple[str, ...]:
    """Return the web nodes that forward requests to this node and port."""
    users = all_web_nodes_using(topology)
    names = names_of(topology, node) if users else ()
    return tuple(web_node for name in names for web_node in users.get((name, port), ()))


@cached_per_topology
def all_web_nodes_using(topology: Topology) -> NodesByPort:
    """Return the web nodes that forward requests to each upstream. The key is (host, port)."""
    users: dict[tuple[str, int], tuple[str, ...]] = {}
    for web in topology.web.values():
        if web.upstream:
            users[host_and_port(web.upstream)] = (*users.get(host_and_port(web.upstream), ()), *web.nodes)
    return users


def names_of(topology: Topology, node: str) -> set[str]:
    """Return the host names and the address by which a URL can refer to a node."""
    return {*host_names(topology, node), str(address_texts(topology, "cluster").get(node))}


@cached_per_topology
def nodes_by_name(topology: Topology) -> Mapping[str, list[str]]:
    """Map each host name or address that a URL can contain to the nodes that have it."""
    by_name: dict[str, list[str]] = {}
    for node in topology.nodes:
        for name in names_of(topology, node):
            by_name.setdefault(name, []).append(node)
    return by_name


def host_and_port(url: str) -> tuple[str, int]:
    """Return the host and the port of an application's URL. Return ("", 0) if the URL is not valid."""
    try:
        parts = urlsplit(url)
        port = {"https": 443}.get(parts.scheme, 80) if parts.port is None else parts.port
        return parts.hostname or "", port
    except ValueError:
        return "", 0


def is_loopback(host: str) -> bool:
    """Return whether the host of a URL is the machine itself."""
    return host in ("localhost", "::1") or host.startswith("127.")


def sources_by_address(
    topology: Topology, names: Iterable[str], sources_by_network: SourcesByNetwork
) -> Iterator[tuple[str, Sources, IPv4Address | None]]:
    """Yield (node, sources, address) for each address of the nodes in `names`.

    `sources` are the networks that may connect to the address. An address without any sources is skipped.
    `address` is None if the node has the same address on all networks. Nodes that have the same sources share one
    `sources` tuple object.
    """
    addresses = {network: traffic_addresses(topology, network) for network in sources_by_network}
    joined: dict[tuple[NetworkName, ...], Sources] = {}
    for node in names:
        networks_of: dict[IPv4Address | None, tuple[NetworkName, ...]] = {}
        for network in sources_by_network:
            address = addresses[network].get(node)
            networks_of[address] = (*networks_of.get(address, ()), network)
        for address, networks in networks_of.items():
            if networks not in joined:
                joined[networks] = tuple(source for network in networks for source in sources_by_network[network])
            if joined[networks]:
                yield node, joined[networks], address if len(networks_of) > 1 else None


@cached_per_topology
def client_sources(topology: Topology) -> Sources:
    """Return the networks that can use public frontends.

    These are `firewall.clients` and the operators' networks. If `firewall.clients` is empty, anyone has access.
    """
    clients = topology.firewall.clients
    return (*clients, *operator_sources(topology)) if clients else any_address(topology)


@cached_per_topology
def any_address(topology: Topology) -> Sources:
    """Return the networks that match any address. IPv6 is included if the cluster has an IPv6 subnet."""
    return (*ANY_IPV4, *ANY_IPV6) if topology.network.ipv6_subnet else ANY_IPV4


@cached_per_topology
def probe_sources(topology: Topology) -> Sources:
    """Return the addresses from which monitoring nodes probe the frontends."""
    monitoring_nodes = topology.monitoring.nodes if topology.monitoring else ()
    return (*node_sources(topology, monitoring_nodes, "service"), *ipv6_sources(topology, monitoring_nodes))


@cached_per_topology
def ipv6_sources(topology: Topology, names: tuple[str, ...]) -> Sources:
    """Return the IPv6 addresses of these nodes."""
    address_of = ipv6_addresses(topology)
    return tuple(IPv6Network(address_of[name]) for name in names if name in address_of)


def statistics_readers(topology: Topology, balancer: LoadBalancer) -> Sources:
    """Return the networks that can read a load balancer's statistics page."""
    allowed = balancer.stats.allow
    return (*allowed, *operator_sources(topology)) if allowed else nodes_and_operators(topology)


@cached_per_topology
def nodes_and_operators(topology: Topology) -> Sources:
    """Return the addresses of all nodes, and the operators' networks."""
    return (*all_node_sources(topology), *all_node_sources(topology, "management"), *operator_sources(topology))


@cached_per_topology
def operator_sources(topology: Topology) -> Sources:
    """Return the networks of control machines and operators. The default is the management network."""
    networks = [cluster_subnet(topology), traffic_subnet(topology, "management")]
    hosts = [
        IPv4Network(network[1])
        for network in networks
        if topology.traits.creates_networks and network and network.num_addresses > 1
    ]
    sources = (*hosts, *topology.firewall.operators)
    return sources or tuple(network for network in networks[1:] if network)


@cached_per_topology
def node_sources(topology: Topology, names: tuple[str, ...], network: NetworkName = "cluster") -> Sources:
    """Return the distinct addresses of these nodes, in the order of the topology."""
    numbered = numbered_addresses(topology, network)
    return tuple(address for _, address in sorted(numbered[name] for name in set(names) if name in numbered))


@cached_per_topology
def numbered_addresses(topology: Topology, network: NetworkName) -> Mapping[str, tuple[int, IPv4Network]]:
    """Map each node to its index in the topology and its address on a network."""
    address_of = traffic_addresses(topology, network)
    return {name: (index, IPv4Network(address)) for index, (name, address) in enumerate(address_of.items())}


@cached_per_topology
def all_node_sources(topology: Topology, network: NetworkName = "cluster") -> Sources:
    """Return the addresses of all nodes."""
    return node_sources(topology, tuple(topology.nodes), network)


def collapse_sources(topology: Topology, *sources: Sources) -> list[str]:
    """Return the shortest list of networks that covers exactly these sources.

    Calls with the same arguments return the same list object, so that an inventory stores the list only once.
    """
    cache, key = collapse_cache(topology), tuple(map(id, sources))
    if key not in cache:
        networks = [network for item in sources for network in item]
        ipv4 = collapse_addresses(item for item in networks if isinstance(item, IPv4Network))
        ipv6 = collapse_addresses(item for item in networks if isinstance(item, IPv6Network))
        cache[key] = sources, [*map(str, ipv4), *map(str, ipv6)]
    return cache[key][1]


@cached_per_topology
def collapse_cache(_: Topology) -> dict[tuple[int, ...], tuple[tuple[Sources, ...], list[str]]]:
    """Return the cache of `collapse_sources`. Each key holds the `id()` of every source tuple passed in a call.

    The cache also keeps the source tuples alive, so that Python does not reuse their IDs.
    """
    return {}
