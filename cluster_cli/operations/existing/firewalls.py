"""Name what a run does to a node's ufw or firewalld, and to the connections that the user allowed in it."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from ipaddress import ip_network
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.operations.existing.replaced import UNUSED_PORTS, ReplacedService
from cluster_cli.topology.port_ranges import common_ports

STAGE = "firewall"
ALL_PORTS = range(1, 65536)
Row = Mapping[str, Any]


def findings(host: Host, firewall: Row, filtered: bool, named: Collection[int]) -> Iterator[ReplacedService]:
    """Yield what the user must know about one firewall of a node.

    Args:
        firewall: An item of `neighbours` in the output of sent/existing/services.py.
        filtered: Whether the cluster's firewall is already active.
        named: The ports that are already reported, because a program listens on them.
    """
    enabled = host.vars["firewall_enabled"]
    mode = host.vars.get("firewall_existing") or ("open" if enabled or firewall["opened"] else "ignore")
    if mode == "replace":
        yield replacement(host, firewall["name"])
    elif mode == "open":
        yield from opening(host, firewall)
    if enabled and (not filtered or (mode != "ignore" and not firewall["opened"])):
        for rule in firewall["rules"]:
            if rule["action"] == "allow":
                yield from lost_connections(host, firewall["name"], rule, named)


def replacement(host: Host, name: str) -> ReplacedService:
    """Return the entry for a firewall that the cluster's replaces."""
    return ReplacedService(
        host.name,
        name,
        STAGE,
        f"{name} will be turned off, with all its rules for filtering, forwarding and NAT, because "
        "`firewall.existing` is `replace`",
        "set `firewall: {existing: open}`",
        files=(f"/etc/{name}",),
    )


def notice(host: Host, name: str, consequence: str, advice: str) -> ReplacedService:
    """Return an entry that needs no consent."""
    return ReplacedService(host.name, name, STAGE, consequence, advice, asks=False)


def opening(host: Host, firewall: Row) -> Iterator[ReplacedService]:
    """Yield the entries for a firewall in which the cluster opens its ports."""
    name, rules = firewall["name"], host.vars["firewall_rules"]
    if not firewall["active"]:
        consequence = f"{name} is stopped but starts at boot, and may then block the cluster's ports"
        yield notice(host, name, consequence, "start it, and run `cluster up` again")
        return
    uses_ipv6 = any(":" in source for rule in rules for source in rule["sources"])
    if obstacle := firewall["obstacles"].get("ipv6" if uses_ipv6 else "ipv4"):
        reason, _, advice = obstacle.partition(". ")
        yield ReplacedService(host.name, name, STAGE, reason, advice[0].lower() + advice[1:], refused=True)
    elif not firewall["opened"]:
        consequence = f"{name} will get rules that open the cluster's ports; your own rules stay"
        yield notice(host, name, consequence, "to open the ports yourself, set `firewall: {existing: ignore}`")
        for rule in firewall["rules"]:
            if rule["action"] != "allow" and any(overlaps(rule, own) for own in rules):
                consequence = f"{name}'s rule to {rule['action']} {describe(rule)} also applies to the cluster"
                yield notice(host, name, consequence, "if it blocks nodes or this machine, allow them before it")


def ports_of(rule: Row) -> range:
    """Return the ports of a user's rule."""
    first, _, last = rule["ports"].partition("-")
    return range(int(first), int(last or first) + 1) if first else ALL_PORTS


def own_ports(rule: Row) -> range:
    """Return the ports of an item of `firewall_rules`."""
    return range(rule["port"], rule.get("last_port", rule["port"]) + 1) if rule["port"] else ALL_PORTS


def overlaps(rule: Row, own: Row) -> bool:
    """Return whether a user's rule and one of the cluster's match some of the same packets."""
    same_sources = not rule["source"] or any(
        ip_network(source).overlaps(ip_network(rule["source"])) for source in own["sources"]
    )
    return rule["protocol"] in ("", own["protocol"]) and same_sources and bool(shared_ports(rule, own))


def shared_ports(rule: Row, own: Row) -> range:
    """Return the ports that a user's rule and one of the cluster's have in common."""
    if own["protocol"] in ("vrrp", "ipip") and rule["ports"]:
        return range(0)
    return common_ports(ports_of(rule), own_ports(own))


def describe(rule: Row) -> str:
    """Return the packets of a user's rule, such as "tcp port 80 from 10.0.0.0/8"."""
    is_for_all = not rule["source"] or ip_network(rule["source"]).prefixlen == 0
    words = [
        rule["protocol"],
        f"port {rule['ports']}" if rule["ports"] else "" if rule["protocol"] else "all ports",
    ]
    return " ".join(filter(None, [*words, "" if is_for_all else f"from {rule['source']}"]))


def lost_connections(host: Host, name: str, rule: Row, named: Collection[int]) -> Iterator[ReplacedService]:
    """Yield an entry if the cluster's table drops connections that a user's rule allows."""
    own = [row for row in host.vars["firewall_rules"] if rule["protocol"] in ("", row["protocol"])]
    own = [row for row in own if shared_ports(rule, row)]
    closed = set(ports_of(rule)).difference(*map(own_ports, own))
    closed -= {*named, *(port for protocol, port in UNUSED_PORTS if protocol == rule["protocol"])}
    if rule["protocol"] in ("icmp", "ipv6-icmp"):
        return
    if closed:
        yield closed_rule(host, name, rule)
    elif own and not all(covers(row["sources"], rule["source"]) for row in own):
        sources = ", ".join(dict.fromkeys(source for row in own for source in row["sources"]))
        consequence = f"{name} allows {describe(rule)}, but the cluster's firewall accepts it only from {sources}"
        yield notice(host, name, consequence, "add the networks to `firewall.operators` or `firewall.clients`")


def covers(sources: Sequence[str], source: str) -> bool:
    """Return whether the cluster's sources include that of a user's rule. "Any address" means any in IPv4."""
    wanted = ip_network("0.0.0.0/0" if source in ("", "::/0") else source)
    return any(wanted[0] in network and wanted[-1] in network for network in map(ip_network, sources))


def closed_rule(host: Host, name: str, rule: Row) -> ReplacedService:
    """Return the entry for a user's rule that allows ports which the cluster's table closes."""
    advice = "list the ports that you need in `firewall.open`, or set `firewall: {enabled: false, existing: open}`"
    if rule["ports"] and rule["protocol"] in ("", "tcp", "udp"):
        fields = [f"port: {rule['ports']}", *(["protocol: udp"] if rule["protocol"] == "udp" else [])]
        fields += [f'sources: ["{rule["source"]}"]'] if " from " in describe(rule) else []
        advice = f"add to the topology: `firewall: {{open: [{{{', '.join(fields)}, nodes: [{host.name}]}}]}}`"
    consequence = f"{name} allows {describe(rule)}, but the cluster's firewall will drop these packets"
    return ReplacedService(host.name, f"{name} ({describe(rule)})", STAGE, consequence, advice)
