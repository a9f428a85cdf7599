"""Keep the cluster's rules in ufw. They have a comment, and follow the user's rules."""

import re
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import NamedTuple

from cluster_node.firewalls.firewall import Command, Firewall
from cluster_node.firewalls.rules import Opening, UserRule, network

COMMENT = "managed by cluster"
ANY = ("0.0.0.0/0", "::/0")
# ufw stores each rule as a comment, which the rule's lines for iptables follow.
STORED_RULE = re.compile(r"^### tuple ### (.*)\n(.*)", re.MULTILINE)


class Stored(NamedTuple):
    """A stored rule for incoming packets.

    Attributes:
        is_plain: Whether it names no interface and no application.
        command: The arguments with which iptables appends it.
    """

    action: str
    match: Opening
    is_plain: bool
    is_ours: bool
    command: list[str]


def parse(text: str) -> Iterator[Stored]:
    """Yield the rules for incoming packets in the text of user.rules or user6.rules."""
    for header, line in STORED_RULE.findall(text):
        fields, _, comment = header.partition(" comment=")
        action, protocol, ports, destination, source_port, source, *rest = fields.split()
        if action.startswith("route:") or (rest and rest[-1].startswith("out")):
            continue
        protocol, ports, source_port = ("" if word == "any" else word for word in (protocol, ports, source_port))
        destination = "" if destination in ANY else destination
        match = Opening(protocol, ports.replace(":", "-"), network(source), destination, source_port)
        is_ours = comment.strip() == COMMENT.encode().hex()
        yield Stored(action.partition("_")[0], match, rest in ([], ["in"]), is_ours, line.split())


def arguments(opening: Opening) -> list[str]:
    """Return an opening in the syntax of ufw(8)."""
    source_port = ["port", opening.source_port] if opening.source_port else []
    ports = ["port", opening.ports.replace("-", ":")] if opening.ports else []
    destination = opening.destination or ANY[opening.is_ipv6]
    return [
        "allow",
        "proto",
        opening.protocol or "any",
        "from",
        opening.source,
        *source_port,
        "to",
        destination,
        *ports,
    ]


def for_iptables(rule: Stored, verb: str) -> Command:
    """Return the command that checks (-C) or deletes (-D) a rule in the kernel."""
    return ["ip6tables" if rule.match.is_ipv6 else "iptables", "-w", verb, *rule.command[1:]]


class Ufw(Firewall):
    """The Uncomplicated Firewall."""

    name = "ufw"
    stop_command = ["/lib/ufw/ufw-init", "force-stop"]  # noqa: RUF012
    start_command = ["/lib/ufw/ufw-init", "start"]  # noqa: RUF012

    def __init__(self, etc: Path = Path("/etc")) -> None:
        self.etc = etc

    def read(self, name: str) -> str:
        """Return the text of a file below /etc, or "" if it is missing."""
        path = self.etc / name
        return path.read_text(errors="replace") if path.exists() else ""

    def setting(self, file: str, key: str) -> str:
        """Return a setting in lower case."""
        values = re.findall(rf"^{key}=[\"']?(\w+)", self.read(file), re.MULTILINE)
        return str(values[-1]).lower() if values else ""

    def has_ipv6(self) -> bool:
        """Return whether ufw takes rules for IPv6. If it does not, it drops all IPv6 packets."""
        return self.setting("default/ufw", "IPV6") == "yes"

    def stored(self) -> list[Stored]:
        """Return the stored rules for incoming packets."""
        return [*parse(self.read("ufw/user.rules")), *parse(self.read("ufw/user6.rules") * self.has_ipv6())]

    def ours(self) -> dict[Opening, Stored]:
        """Return the stored rules of the cluster."""
        return {rule.match: rule for rule in self.stored() if rule.is_ours}

    def is_active(self) -> bool:
        return self.is_enabled() and self.call("iptables", "-w", "-S", "ufw-user-input")[0]

    def is_enabled(self) -> bool:
        return self.setting("ufw/ufw.conf", "ENABLED") == "yes"

    def set_enabled(self, enabled: bool) -> None:
        self.run("ufw", *(("--force", "enable") if enabled else ("disable",)))

    def user_rules(self) -> list[UserRule]:
        rules = [
            UserRule(
                action.replace("reject", "deny"),
                match.protocol,
                ports,
                match.source,
                bool(match.destination or match.source_port or "-i" in command),
            )
            for action, match, _, is_ours, command in self.stored()
            for ports in match.ports.split(",")
            if not is_ours
        ]
        accepts_all = self.setting("default/ufw", "DEFAULT_INPUT_POLICY") == "accept"
        return [*rules, UserRule("allow", "", "")] if accepts_all else rules

    def has_openings(self) -> bool:
        return bool(self.ours())

    def differences(self, wanted: Collection[Opening]) -> tuple[set[Opening], set[Opening]]:
        # ufw would replace a rule of the user that matches the same packets.
        users = {rule.match for rule in self.stored() if rule.is_plain and not rule.is_ours}
        ours = self.ours()
        loaded = {opening for opening, rule in ours.items() if self.call(*for_iptables(rule, "-C"))[0]}
        return set(wanted) - users - loaded, set(ours) - set(wanted)

    def obstacle(self, wanted: Collection[Opening]) -> str:
        if self.has_ipv6() or not any(opening.is_ipv6 for opening in wanted):
            return ""
        return "ufw drops all IPv6 packets. Set IPV6=yes in /etc/default/ufw, and run `ufw reload`"

    def add(self, openings: Collection[Opening]) -> None:
        ours = self.ours()
        if any(opening in ours for opening in openings):  # these are stored, but not loaded
            self.run("ufw", "reload")
        for opening in sorted(set(openings) - set(ours)):
            self.run("ufw", *arguments(opening), "comment", COMMENT)

    def trial_of_removal(self, openings: Collection[Opening]) -> tuple[list[Command], list[Command]]:
        ours = self.ours()
        return [for_iptables(ours[opening], "-D") for opening in openings], [["ufw", "reload"]]

    def remove(self, openings: Collection[Opening]) -> None:
        for opening in sorted(openings):
            self.run("ufw", "delete", *arguments(opening), "comment", COMMENT)

    def remove_all(self) -> None:
        self.remove(self.ours())
