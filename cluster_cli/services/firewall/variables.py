"""Build the variables of role firewall, which list the connections that a node accepts."""

from ipaddress import IPv6Network, ip_network
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.service import Cluster, Services, managed_listeners
from cluster_cli.services.firewall.lvs import lvs_openings, tunnel_rules, untracked
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import SECOND, IPAddress
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import collapse_sources
from cluster_cli.topology.virtual_ips import NodeNetwork, node_networks, vrrp_network

VRRP_GROUP = "224.0.0.18"  # the multicast address for advertisements (RFC 5798 section 5.1.1.2)
VRRP_GROUP_IPV6 = "ff02::12"  # RFC 5798 section 5.1.2.2
LINK_LOCAL = (IPv6Network("fe80::/10"),)
MAX_COMMENT_LENGTH = 100  # nft limits a comment to 128 bytes
Rule = dict[str, Any]


def firewall_vars(cluster: Cluster, name: str) -> dict[str, Any]:
    """Return a node's firewall variables. If `firewall_enabled` is false, the role removes the firewall."""
    topology = cluster.topology
    enabled, existing = topology.firewall.enabled, topology.firewall.existing
    may_open = existing == "open" or not (existing or topology.traits.disposable)  # in ufw or firewalld
    resets = reset_rules(cluster, name) if enabled else []
    stateless = untracked(topology, name) if enabled else []
    listeners = cluster.listeners_by_node().get(name, ()) if enabled else ()
    guarded = [[listener.port, listener.ports[-1]] for listener in listeners if listener.forwarded]
    return {
        "firewall_enabled": enabled,
        "firewall_rules": rules(cluster, name) if enabled or may_open else [],
        **({"firewall_resets": resets} if resets else {}),
        **({"firewall_guards": guards} if enabled and (guards := guard_rules(cluster, name)) else {}),
        **({"firewall_untracked": stateless} if stateless else {}),
        **({"firewall_forwarded": guarded} if guarded else {}),
        **({"firewall_existing": existing} if existing else {}),
        **({"firewall_trust_docker": True} if topology.firewall.trust_docker else {}),
        "firewall_rollback": -(-topology.firewall.rollback // SECOND),
    }


def rules(cluster: Cluster, name: str) -> list[Rule]:
    """Return a rule for each port or range with all its sources, and rules for VRRP and tunnels."""
    listeners_by_port: dict[tuple[str, int, int, str], list[Listener]] = {}
    for listener in (*cluster.listeners_by_node().get(name, ()), *lvs_openings(cluster.topology, name)):
        if listener.sources:
            address = str(listener.destination or listener.address or "")
            key = (listener.protocol, listener.port, listener.ports[-1], address)
            listeners_by_port.setdefault(key, []).append(listener)
    port_rules = [
        port_rule(cluster.topology, *key, listeners) for key, listeners in sorted(listeners_by_port.items())
    ]
    without_ports = vrrp_rules(cluster.topology, name) + tunnel_rules(cluster.topology, name)
    return [rule for rule in port_rules if rule["sources"]] + without_ports


def port_rule(
    topology: Topology, protocol: str, port: int, last: int, address: str, listeners: list[Listener]
) -> Rule:
    """Return the rule for the ports from `port` to `last`. An empty `address` means all addresses of the node."""
    sources = collapse_sources(topology, *(listener.sources for listener in listeners))
    if address and any(is_ipv6(source) != is_ipv6(address) for source in sources):
        sources = [source for source in sources if is_ipv6(source) == is_ipv6(address)]
    name = f"{protocol}_{port}" if last == port else f"{protocol}_{port}_{last}"
    return {
        "name": name + (f"_{counter_name(address)}" if address else ""),
        "who": ", ".join(dict.fromkeys(listener.description for listener in listeners))[:MAX_COMMENT_LENGTH],
        "protocol": protocol,
        "port": port,
        **({"last_port": last} if last != port else {}),
        "addresses": [address] if address else [],
        "sources": sources,
        "limited": any(listener.rate_limited for listener in listeners),
    }


def reset_rules(cluster: Cluster, name: str) -> list[Rule]:
    """Return the servers on other nodes whose packets on stale connections this node answers with a TCP reset."""
    by_node = cluster.listeners_by_node()
    service_paths = {listener.path for listener in by_node.get(name, ()) if listener.needs_resets}
    others = (listener for node in by_node if service_paths and node != name for listener in by_node[node])
    return [
        {"address": str(listener.address), "port": listener.port}
        for listener in others
        if listener.needs_resets and listener.path in service_paths and listener.address
    ]


def guard_rules(cluster: Cluster, name: str) -> list[Rule]:
    """Return the ports, on this node or on those that it may reach, that only some of its accounts may use."""
    topology, rows = cluster.topology, []
    addresses = cluster_addresses(topology)
    for listener in guarded_listeners(topology, cluster.services):
        is_own = listener.node == name
        if is_own or any(addresses[name] in source for source in listener.sources):
            address = listener.address or (None if is_own else addresses[listener.node])
            ports = [listener.port, listener.ports[-1]]
            rows.append({"address": str(address or ""), "ports": ports, "accounts": list(listener.accounts or ())})
    return rows


@cached_per_topology
def guarded_listeners(topology: Topology, services: Services) -> list[Listener]:
    """Return the ports that admit only some accounts."""
    return [listener for listener in managed_listeners(topology, services) if listener.accounts is not None]


def is_ipv6(text: str) -> bool:
    """Return whether an address or a network is IPv6."""
    return ":" in text


def counter_name(address: str) -> str:
    """Return an address for use in the name of an nft counter. Such a name cannot contain colons."""
    return address.replace(":", "_")


def vrrp_rules(topology: Topology, name: str) -> list[Rule]:
    """Return the rules for VRRP advertisements (RFC 5798) from the load balancer's other nodes.

    The rules allow both unicast and multicast.
    """
    balancer = balancer_of(topology, name)
    if balancer is None:
        return []
    networks = [network for vip in balancer[1].virtual_ips if (network := vrrp_network(topology, vip))]
    peers = [node for node in topology.nodes if node in balancer[1].nodes and node != name]
    return [
        vrrp_rule(
            topology, balancer[0], network, network.addresses[name], [network.addresses[peer] for peer in peers]
        )
        for network in {network.name: network for network in networks}.values()
    ]


def vrrp_rule(
    topology: Topology, balancer: str, network: NodeNetwork, address: IPAddress, peers: list[IPAddress]
) -> Rule:
    """Return the rule for the VRRP advertisements in one network."""
    uses_ipv6, main_network = network.name == "ipv6", next(node_networks(topology), network).name
    sources = tuple(ip_network(peer) for peer in peers)
    return {
        "name": "vrrp" if network.name == main_network else f"vrrp_{network.name}",
        "who": f"VRRP of {balancer}",
        "protocol": "vrrp",
        "port": 0,
        "addresses": [str(address), VRRP_GROUP_IPV6 if uses_ipv6 else VRRP_GROUP],
        # IPv6 multicast advertisements come from the sender's link-local address, so allow those addresses too.
        "sources": collapse_sources(topology, sources, LINK_LOCAL if uses_ipv6 else ()),
        "limited": False,
    }
