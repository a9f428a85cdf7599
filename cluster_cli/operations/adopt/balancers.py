"""Combine the load balancers found on several machines into one topology entry, if they serve the same clients."""

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import IPv4Network
from typing import Any

from cluster_cli.operations.adopt.balancer import Balancer
from cluster_cli.operations.adopt.haproxy.balancer import haproxy_balancer
from cluster_cli.operations.adopt.keepalived import Instance, common_prefix, virtual_ips
from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.machines import Machine
from cluster_cli.operations.adopt.nginx.balancer import nginx_balancer
from cluster_cli.operations.adopt.source import ReviewNote, Sourced, SourceLine, source_lines, strip_sources

DEFAULT_NAME = "edge"
NEEDS_SECOND_NODE = "a virtual IP needs a second node; also pass that machine to `cluster adopt`"
NO_BALANCER = "a virtual IP must belong to a load balancer, but this machine has none"
ONE_ENGINE = "a node can run only one load balancer, and this node already runs haproxy"
HSTS_NOTE = (
    "with `redirect`, the status is 308, and port 443 sends an HSTS header, so browsers refuse plain HTTP for "
    "half a year; to avoid that, redirect in `config`"
)
ONLY_IPV4 = "the frontends listen only on IPv4; for clients that use IPv6, see docs/how-to/networks.md"


def find_balancer(machine: Machine, nodes: Mapping[str, str], shared_ips: Sequence[str]) -> Balancer | None:
    """Return the load balancer of a machine, or None if it runs none.

    Args:
        nodes: The node name for each IP address.
        shared_ips: The virtual IPs.
    """
    files, units = machine.configuration["files"], machine.services["units"]
    haproxy, nginx, addresses = None, None, Addresses(machine.name, nodes, shared_ips)
    if units.get("haproxy"):
        haproxy = haproxy_balancer(files["haproxy"], addresses, machine.configuration["edited"])
    if units.get("nginx"):
        nginx = nginx_balancer(files["nginx"], addresses)
    if haproxy and nginx:
        haproxy.notes.append(ReviewNote(SourceLine(machine.name, "/etc/nginx/nginx.conf", 1), "nginx", ONE_ENGINE))
    if balancer := haproxy or nginx:
        balancer.notes += changes_for_clients(machine, balancer)
    return balancer


def changes_for_clients(machine: Machine, balancer: Balancer) -> Iterator[ReviewNote]:
    """Yield review notes for settings that are converted, but that will behave differently for clients."""
    for frontend in balancer.frontends.values():
        if "redirect" in frontend:
            yield ReviewNote(frontend["redirect"].source, "redirect to HTTPS", HSTS_NOTE)
    for interface, address in machine.configuration["addresses"] if balancer.frontends else ():
        if ":" in address:
            yield ReviewNote(SourceLine(machine.name, interface, 0), address, ONLY_IPV4)


def group_balancers(balancers: Sequence[Balancer], instances: Sequence[Instance]) -> list[list[Balancer]]:
    """Group the load balancers that share a virtual IP.

    A load balancer without virtual IPs joins the first group with the same configuration.
    """
    ips = {
        balancer.node: {instance.ip for instance in instances if instance.node == balancer.node}
        for balancer in balancers
    }
    grouped: list[list[Balancer]] = []
    for balancer in sorted(balancers, key=lambda balancer: not ips[balancer.node]):
        if own_ips := ips[balancer.node]:
            matching = [group for group in grouped if any(own_ips & ips[other.node] for other in group)]
        else:
            matching = [group for group in grouped if balancer.has_same_settings(group[0])][:1]
        merged = sorted([balancer, *(other for group in matching for other in group)], key=balancers.index)
        grouped = [*(group for group in grouped if group not in matching), merged]
        grouped.sort(key=lambda group: balancers.index(group[0]))
    return grouped


def balancers_section(
    discovered: Sequence[Balancer], instances: Sequence[Instance], network: IPv4Network, notes: list[ReviewNote]
) -> dict[str, Any]:
    """Return the topology's `load_balancers` section. `network` is the subnet of the nodes."""
    balancers = {}
    for number, group in enumerate(group_balancers(discovered, instances), 1):
        nodes = [balancer.node for balancer in group]
        own_instances = [row for row in instances if row.node in nodes]
        if len(nodes) < 2:
            notes += [ReviewNote(row.source, row.address, NEEDS_SECOND_NODE) for row in own_instances]
            own_instances = []
        notes += [row for balancer in group[1:] for row in differences(group[0], balancer)]
        notes += [*vrrp_conflicts(own_instances), *prefix_conflicts(own_instances)]
        settings = {key: value for key, value in group[0].settings.items() if key not in ("engine", "frontends")}
        balancers[DEFAULT_NAME if number == 1 else f"{DEFAULT_NAME}-{number}"] = {
            **{key: group[0].settings[key] for key in ("engine",) if key in group[0].settings},
            "nodes": nodes,
            **(
                {"virtual_ips": virtual_ips(own_instances, network), "vrrp": vrrp_settings(own_instances)}
                if own_instances
                else {}
            ),
            "frontends": group[0].frontends,
            **settings,
        }
    balancer_nodes = [balancer.node for balancer in discovered]
    notes += [
        ReviewNote(row.source, row.address, NO_BALANCER) for row in instances if row.node not in balancer_nodes
    ]
    return balancers


def vrrp_settings(instances: Sequence[Instance]) -> dict[str, Any]:
    """Return the VRRP settings of a load balancer."""
    first = instances[0]
    interval = f"{first.interval:g}s" if first.interval >= 1 else f"{first.interval * 1000:g}ms"
    return {
        "advert_interval": Sourced(interval, first.source),
        **({} if first.unicast else {"mode": "multicast"}),
        **({} if first.preempt else {"preempt": False}),
    }


def vrrp_conflicts(instances: Sequence[Instance]) -> Iterator[ReviewNote]:
    """Yield a review note for each virtual IP whose VRRP settings differ from those of the first virtual IP."""
    for instance in instances:
        if strip_sources(vrrp_settings([instance])) != strip_sources(vrrp_settings(instances)):
            reason = f"`advert_int`, `nopreempt` and `unicast_peer` will be taken from {instances[0].address}"
            yield ReviewNote(instance.source, instance.address, f"{reason} on {instances[0].node}")


def prefix_conflicts(instances: Sequence[Instance]) -> Iterator[ReviewNote]:
    """Yield a review note for each virtual IP whose prefix length will change."""
    for instance in instances:
        if instance.prefix != (prefix := common_prefix(instance.ip, instances)):
            yield ReviewNote(
                instance.source, instance.address, f"its prefix length will be {prefix}, as on another node"
            )


def differences(reference: Balancer, other: Balancer) -> Iterator[ReviewNote]:
    """Yield the settings that differ between two machines of the same load balancer."""
    first, second = dict(flatten_settings(reference)), dict(flatten_settings(other))
    for name, value in second.items():
        if strip_sources(value) != strip_sources(first.get(name)):
            source = next(source_lines(value), SourceLine(other.node, "", 0))
            yield ReviewNote(source, name, f"it differs from {reference.node}, whose settings will be used")
    for name in first.keys() - second.keys():
        source = next(source_lines(first[name]), SourceLine(reference.node, "", 0))
        yield ReviewNote(source, name, f"it is only on {reference.node}; {other.node} will get it too")


def flatten_settings(balancer: Balancer) -> Iterator[tuple[str, Any]]:
    """Yield (name, value) for each setting of a load balancer. Each frontend and backend is a separate entry."""
    for name, value in balancer.settings.items():
        if name in ("frontends", "backends"):
            yield from ((f"{name}.{key}", entry) for key, entry in value.items())
        else:
            yield name, value
