"""The rules of ufw and firewalld, in a form that both share."""

from collections.abc import Iterable, Iterator, Mapping
from ipaddress import ip_address, ip_network
from typing import Any, NamedTuple


class Opening(NamedTuple):
    """A rule of the cluster, which accepts packets from one network.

    Attributes:
        protocol: "tcp", "udp", "vrrp", or "" for all protocols.
        ports: A port, a range such as "6000-6010", or "" for all ports.
        destination: An address, or "" for all addresses.
    """

    protocol: str
    ports: str
    source: str
    destination: str = ""
    source_port: str = ""

    @property
    def is_ipv6(self) -> bool:
        """Whether the rule applies to IPv6."""
        return ":" in self.source

    def __str__(self) -> str:
        source = f"{self.source} port {self.source_port}" if self.source_port else self.source
        words = [self.protocol, self.ports, "from", source, f"to {self.destination}" if self.destination else ""]
        return " ".join(filter(None, words))


class UserRule(NamedTuple):
    """A rule of the user. An empty `protocol`, `ports` or `source` matches all packets.

    Attributes:
        action: "allow", "limit" or "deny".
        is_partial: Whether the rule has further conditions, such as an interface.
    """

    action: str
    protocol: str
    ports: str
    source: str = ""
    is_partial: bool = False

    def matches(self, connection: Opening) -> bool:
        """Return whether the rule's protocol, ports and source match a connection to one port."""
        first, _, last = self.ports.partition("-")
        return (
            self.protocol in ("", connection.protocol)
            and (not first or int(first) <= int(connection.ports) <= int(last or first))
            and (not self.source or ip_network(connection.source)[0] in ip_network(self.source))
        )


def network(text: str) -> str:
    """Return an address or a network in the form that `Opening.source` has."""
    return str(ip_network(text, strict=False))


def openings(rules: Iterable[Mapping[str, Any]], resets: Iterable[Mapping[str, Any]] = ()) -> set[Opening]:
    """Return the openings for the variables `firewall_rules` and `firewall_resets` of the role firewall.

    The packets of `resets` must reach the cluster's table, which answers them.
    """
    return {opening for rule in rules for opening in openings_of_rule(rule)} | {
        Opening("tcp", "", network(peer["address"]), source_port=str(peer["port"])) for peer in resets
    }


def openings_of_rule(rule: Mapping[str, Any]) -> Iterator[Opening]:
    """Yield an opening for each source and destination of a rule."""
    ports = f"{rule['port']}-{rule['last_port']}" if rule.get("last_port") else str(rule["port"] or "")
    protocol = "" if rule["protocol"] == "ipip" else rule["protocol"]  # ufw has no name for it, so allow all
    for source in rule["sources"]:
        for address in rule["addresses"] or [""]:
            if not address or (":" in address) == (":" in source):
                yield Opening(protocol, ports, network(source), address and str(ip_address(address)))


def surely_accept(rules: Iterable[UserRule], connection: Opening) -> bool:
    """Return whether the user's rules are known to accept a connection. The first rule that matches decides."""
    deciding = (rule for rule in rules if rule.action == "deny" or not rule.is_partial)
    return next((rule.action != "deny" for rule in deciding if rule.matches(connection)), False)
