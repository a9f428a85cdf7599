"""Combine the load balancers of machines that serve the same clients into one load balancer of the topology."""

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import IPv4Network
from typing import Any

from cluster_cli.operations.adopt.balancer import Balancer
from cluster_cli.operations.adopt.haproxy.balancer import haproxy_balancer
from cluster_cli.operations.adopt.keepalived import Instance, common_prefix, virtual_ips
from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.machines import Machine
from cluster_cli.operations.adopt.nginx.balancer import nginx_balancer
from cluster_cli.operations.adopt.source import From, Left, SourceLine, plain, source_lines

NAME = "edge"
SECOND_NODE = "a virtual IP needs a second node; give that machine to `cluster adopt`, too"
NO_BALANCER = "a virtual IP belongs to a load balancer, and this machine has none"
ONE_ENGINE = "a node runs one load balancer, and this node already runs haproxy"
HSTS = (
    "with `redirect`, port 443 sends an HSTS header, so browsers refuse plain HTTP for half a year; "
    "to avoid that, redirect in `config`"
)
ONLY_IPV4 = "the frontends listen only on IPv4; for clients that use IPv6, see docs/how-to/networks.md"


def found_on(machine: Machine, nodes: Mapping[str, str], shared: Sequence[str]) -> Balancer | None:
    """Return the load balancer of a machine, or None if it runs none.

    Args:
        nodes: The node name for each IP address.
        shared: The virtual IPs.
    """
    files, runs = machine.configuration["files"], machine.services["units"]
    haproxy, nginx, addresses = None, None, Addresses(machine.name, nodes, shared)
    if runs.get("haproxy"):
        haproxy = haproxy_balancer(files["haproxy"], addresses, machine.configuration["statuses"])
    if runs.get("nginx"):
        nginx = nginx_balancer(files["nginx"], addresses)
    if haproxy and nginx:
        haproxy.left.append(Left(SourceLine(machine.name, "/etc/nginx/nginx.conf", 1), "nginx", ONE_ENGINE))
    if found := haproxy or nginx:
        found.left += changes_for_clients(machine, found)
    return found


def changes_for_clients(machine: Machine, found: Balancer) -> Iterator[Left]:
    """Yield what clients will notice, although the topology expresses the configuration lines."""
    for frontend in found.frontends.values():
        if "redirect" in frontend:
            yield Left(frontend["redirect"].source, "redirect to HTTPS", HSTS)
    for interface, address in machine.configuration["addresses"] if found.frontends else ():
        if ":" in address:
            yield Left(SourceLine(machine.name, interface, 0), address, ONLY_IPV4)


def groups(found: Sequence[Balancer], instances: Sequence[Instance]) -> list[list[Balancer]]:
    """Group the load balancers that share a virtual IP.

    One without virtual IPs joins the first group with the same configuration.
    """
    ips = {each.node: {row.ip for row in instances if row.node == each.node} for each in found}
    joined: list[list[Balancer]] = []
    for each in sorted(found, key=lambda each: not ips[each.node]):
        if own := ips[each.node]:
            mates = [group for group in joined if any(own & ips[other.node] for other in group)]
        else:
            mates = [group for group in joined if each.same(group[0])][:1]
        merged = sorted([each, *(other for group in mates for other in group)], key=found.index)
        joined = [*(group for group in joined if group not in mates), merged]
        joined.sort(key=lambda group: found.index(group[0]))
    return joined


def section(
    found: Sequence[Balancer], instances: Sequence[Instance], network: IPv4Network, left: list[Left]
) -> dict[str, Any]:
    """Return the section `load_balancers`. `network` is the subnet of the nodes."""
    balancers = {}
    for number, group in enumerate(groups(found, instances), 1):
        nodes = [each.node for each in group]
        own = [row for row in instances if row.node in nodes]
        if len(nodes) < 2:
            left += [Left(row.source, row.address, SECOND_NODE) for row in own]
            own = []
        left += [row for each in group[1:] for row in differences(group[0], each)]
        left += [*other_vrrp(own), *other_prefixes(own)]
        settings = {key: value for key, value in group[0].settings.items() if key not in ("engine", "frontends")}
        balancers[NAME if number == 1 else f"{NAME}-{number}"] = {
            **{key: group[0].settings[key] for key in ("engine",) if key in group[0].settings},
            "nodes": nodes,
            **({"virtual_ips": virtual_ips(own, network), "vrrp": vrrp(own)} if own else {}),
            "frontends": group[0].frontends,
            **settings,
        }
    served = [each.node for each in found]
    left += [Left(row.source, row.address, NO_BALANCER) for row in instances if row.node not in served]
    return balancers


def vrrp(instances: Sequence[Instance]) -> dict[str, Any]:
    """Return the VRRP settings of a load balancer."""
    first = instances[0]
    interval = f"{first.interval:g}s" if first.interval >= 1 else f"{first.interval * 1000:g}ms"
    return {
        "advert_interval": From(interval, first.source),
        **({} if first.unicast else {"mode": "multicast"}),
        **({} if first.preempt else {"preempt": False}),
    }


def other_vrrp(instances: Sequence[Instance]) -> Iterator[Left]:
    """Yield the virtual IPs whose VRRP settings differ from those of the first one."""
    for each in instances:
        if plain(vrrp([each])) != plain(vrrp(instances)):
            why = f"`advert_int`, `nopreempt` and `unicast_peer` become those of {instances[0].address}"
            yield Left(each.source, each.address, f"{why} on {instances[0].node}")


def other_prefixes(instances: Sequence[Instance]) -> Iterator[Left]:
    """Yield the virtual IPs whose prefix length changes."""
    for each in instances:
        if each.prefix != (prefix := common_prefix(each.ip, instances)):
            yield Left(each.source, each.address, f"its prefix length becomes {prefix}, as on another node")


def differences(one: Balancer, other: Balancer) -> Iterator[Left]:
    """Yield the settings in which a machine differs from another one of the same load balancer."""
    first, second = dict(parts(one)), dict(parts(other))
    for name, value in second.items():
        if plain(value) != plain(first.get(name)):
            source = next(source_lines(value), SourceLine(other.node, "", 0))
            yield Left(source, name, f"it differs from {one.node}, whose settings are used")
    for name in first.keys() - second.keys():
        source = next(source_lines(first[name]), SourceLine(one.node, "", 0))
        yield Left(source, name, f"it is only on {one.node}; {other.node} gets it, too")


def parts(balancer: Balancer) -> Iterator[tuple[str, Any]]:
    """Yield the settings of a load balancer, and each frontend and backend, by name."""
    for name, value in balancer.settings.items():
        if name in ("frontends", "backends"):
            yield from ((f"{name}.{each}", inner) for each, inner in value.items())
        else:
            yield name, value
