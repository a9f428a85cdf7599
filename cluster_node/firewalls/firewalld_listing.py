"""Read the zones, policies, services and rich rules that firewall-cmd lists."""

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress

from cluster_node.firewalls.rules import Opening, UserRule, network

Section = dict[str, list[str]]
VRRP = "112"
OPENING = re.compile(
    r'rule family="ipv[46]" source address="(?P<source>[^"]+)"(?: destination address="(?P<destination>[^"]+)")? '
    r'(?:port port="(?P<ports>[\d-]+)" protocol="(?P<protocol>\w+)"'
    rf'|source-port port="(?P<source_port>\d+)" protocol="tcp"|(?P<vrrp>protocol value="{VRRP}"))? ?accept'
)


def sections(listing: str) -> dict[str, Section]:
    """Return the settings of each zone, policy or service in a listing. Rich rules are lines, others are words."""
    found: dict[str, Section] = {}
    section: Section = {}
    for line in filter(str.strip, listing.splitlines()):
        key, _, value = line.strip().partition(":")
        if not line[0].isspace():
            section = found[line.split()[0]] = {}
        elif line.strip().startswith("rule "):
            section.setdefault("rich rules", []).append(line.strip())
        else:
            section[key] = value.split()
    return found


def rich_rule(opening: Opening) -> str:
    """Return an opening in the syntax of firewalld.richlanguage(5)."""
    if opening.ports:
        packets = f'port port="{opening.ports}" protocol="{opening.protocol}"'
    elif opening.source_port:
        packets = f'source-port port="{opening.source_port}" protocol="tcp"'
    else:
        packets = f'protocol value="{VRRP}"' if opening.protocol else ""
    destination = f'destination address="{opening.destination}" ' if opening.destination else ""
    family = "ipv6" if opening.is_ipv6 else "ipv4"
    return f'rule family="{family}" source address="{opening.source}" {destination}{packets}'.strip() + " accept"


def openings_in(policy: Section) -> set[Opening]:
    """Return the rules of a policy that `rich_rule` has written."""
    matches = (OPENING.fullmatch(rule) for rule in policy.get("rich rules", ()))
    return {
        Opening(
            "vrrp" if match["vrrp"] else match["protocol"] or ("tcp" if match["source_port"] else ""),
            match["ports"] or "",
            match["source"],
            match["destination"] or "",
            match["source_port"] or "",
        )
        for match in matches
        if match
    }


def listed_ports(section: Section, service: Callable[[str], Section]) -> Iterator[tuple[str, str]]:
    """Yield the protocol and the ports of all that a zone or a service lists. `service` looks a service up."""
    for entry in section.get("ports", ()):
        ports, _, protocol = entry.partition("/")
        yield protocol, ports
    yield from ((protocol, "") for protocol in section.get("protocols", ()))
    for name in (*section.get("services", ()), *section.get("includes", ())):
        yield from listed_ports(service(name), service)


def zone_rules(zone: Section, service: Callable[[str], Section], is_partial: bool) -> Iterator[UserRule]:
    """Yield the rules of a zone. `is_partial` says that the zone applies only to some interfaces."""
    listed = [*listed_ports(zone, service), *([("", "")] if zone.get("target") == ["ACCEPT"] else [])]
    for source in zone.get("sources") or [""]:
        for rule in zone.get("rich rules", ()):
            yield from rich_user_rules(rule, service, source, is_partial)
        yield from (user_rule("allow", protocol, ports, source, is_partial) for protocol, ports in listed)


def rich_user_rules(
    rule: str, service: Callable[[str], Section], source: str, is_partial: bool
) -> Iterator[UserRule]:
    """Yield what a rich rule accepts or refuses. `source` is that of its zone."""
    action = re.search(r" (accept|reject|drop)\b", re.sub(r'"[^"]*"', "", rule))
    if not action or " icmp-" in rule.replace('type="icmp-', ""):
        return
    values: Mapping[str, str] = dict(re.findall(r'((?:source |service |protocol | port )\w+)="([^"]*)"', rule))
    protocol = re.search(r' protocol="(\w+)"', rule)
    listed = [(protocol[1] if protocol else values.get("protocol value", ""), values.get(" port port", ""))]
    if "service name" in values:
        listed = list(listed_ports(service(values["service name"]), service))
    is_partial = is_partial or bool(re.search(r" (NOT|destination|source-port|source (mac|ipset))\b", rule))
    source = values.get("source address", "0.0.0.0/0" if "ipv4" in rule and not source else source)
    for name, ports in listed:
        yield user_rule("allow" if action[1] == "accept" else "deny", name, ports, source, is_partial)


def user_rule(action: str, protocol: str, ports: str, source: str, is_partial: bool) -> UserRule:
    """Return a rule. Its source may also be a MAC address or a set."""
    with suppress(ValueError):
        return UserRule(action, protocol, ports, source and network(source), is_partial)
    return UserRule(action, protocol, ports, "", True)
