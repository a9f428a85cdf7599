"""Inject network faults by dropping some or all packets. The control machine's SSH traffic is never dropped."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError

TABLE = "cluster_drill"
CHAIN_PRIORITY = -300  # makes the chains run before connection tracking and the firewall
HOOKS = {"input": "saddr", "output": "daddr"}  # maps each hook to the field with the peer's address
PORTS = {"input": {"port": "dport", "peer_port": "sport"}, "output": {"port": "sport", "peer_port": "dport"}}
ARP_RULES = """table arp {table} {{
 chain input {{
  type filter hook input priority 0;
  arp daddr ip != {own} drop
 }}
 chain output {{
  type filter hook output priority 0;
  arp saddr ip != {own} drop
 }}
}}"""
# This table drops keepalived's ARP announcements. ARP_RULES misses them, because they use a raw socket.
ANNOUNCEMENT_RULES = """table netdev {table} {{
 chain output {{
  type filter hook egress devices = {{ {links} }} priority 0;
  arp saddr ip != {own} drop
 }}
}}"""


def cut(request: Mapping[str, Any]) -> None:
    """Drop packets.

    If the whole network is cut, the node also stops announcing its virtual IPs and replying to ARP requests for
    those IPs. If the node kept doing so, clients would still be directed to it.

    The request can have the keys:
        hooks: The directions to cut: `input`, `output` or both.
        from: If given, drop only packets exchanged with these addresses.
        port: If given, drop only packets to or from this local TCP port.
        peer_port: If given, drop only packets to or from this TCP port on other machines.
        protocol: If given, drop only packets with this IP protocol number.
    """
    apply_rules(request, "drop")
    if not {"from", "port", "peer_port", "protocol"} & set(request) and address_family(request["own"]) == "ip":
        run("nft", "-f", "-", stdin=ARP_RULES.format(table=TABLE, own=request["own"]))
        with suppress(RefusedError):  # Linux before 5.16 has no egress hook
            values = {"table": TABLE, "own": request["own"], "links": ", ".join(list_interfaces())}
            run("nft", "-f", "-", stdin=ANNOUNCEMENT_RULES.format(**values))


def drop_randomly(request: Mapping[str, Any]) -> None:
    """Drop request["percent"] percent of all packets in both directions."""
    apply_rules(request, f"numgen random mod 100 < {int(request['percent'])} drop")


def apply_rules(request: Mapping[str, Any], verdict: str) -> None:
    """Create an nftables table that applies `verdict` to the matching packets in each requested direction."""
    run("nft", "-f", "-", stdin="\n".join(build_rules(request, verdict)))


def build_rules(request: Mapping[str, Any], verdict: str) -> list[str]:
    """Return the lines of the table definition for nft(8)."""
    lines = [f"table inet {TABLE} {{"]
    for hook in request.get("hooks", HOOKS):
        address_field = HOOKS[hook]
        lines += [f" chain {hook} {{", f"  type filter hook {hook} priority {CHAIN_PRIORITY};"]
        lines.append(f"  {'iif' if hook == 'input' else 'oif'} lo accept")
        lines += [f"  {ssh_rule}" for ssh_rule in ssh_rules(request, hook)]
        port = "".join(f"tcp {field} {request[key]} " for key, field in PORTS[hook].items() if key in request)
        if "protocol" in request:
            lines.append(f"  meta l4proto {int(request['protocol'])} {verdict}")
        elif "from" in request:
            lines += [
                f"  {address_family(address)} {address_field} {address} {port}{verdict}"
                for address in request["from"]
            ]
        else:
            lines.append(f"  {port}{verdict}")
        lines.append(" }")
    return [*lines, "}"]


def ssh_rules(request: Mapping[str, Any], hook: str) -> list[str]:
    """Return the rules that let the control machine log in."""
    address, port = request["control"], request["ssh_port"]
    address_field, port_field = (HOOKS[hook], "dport" if hook == "input" else "sport")
    return [f"{address_family(address)} {address_field} {address} tcp {port_field} {port} accept"]


def address_family(address: str) -> str:
    """Return the nftables keyword for the IP version of an address: "ip" or "ip6"."""
    return "ip6" if ":" in address else "ip"


def remove_tables(_request: Mapping[str, Any]) -> None:
    """Remove the fault's nftables tables, if they exist. Raises RefusedError if one cannot be removed."""
    tables = command_output("nft", "list", "tables").splitlines()
    for table_family in ("inet", "arp", "netdev"):
        if f"table {table_family} {TABLE}" in tables:
            run("nft", "delete", "table", table_family, TABLE)


def blackhole_rules(request: Mapping[str, Any]) -> list[tuple[str, ...]]:
    """Return the routing rules that drop TCP packets to the port `peer_port` of the addresses in `to`."""
    port = str(int(request["peer_port"]))
    return [("to", address, "ipproto", "tcp", "dport", port, "blackhole") for address in request["to"]]


def add_blackholes(request: Mapping[str, Any]) -> None:
    """Drop packets silently. Unlike `cut`, this also works in a kernel without nftables."""
    for rule in blackhole_rules(request):
        run("ip", "rule", "add", *rule)


def remove_blackholes(request: Mapping[str, Any]) -> None:
    """Remove the routing rules, if they exist."""
    for rule in blackhole_rules(request):
        command_output("ip", "rule", "delete", *rule)


def list_interfaces() -> list[str]:
    """Return the interfaces that have an IPv4 address, except the loopback interface."""
    rows = command_output("ip", "-o", "-4", "address", "show").splitlines()
    return sorted({row.split()[1] for row in rows} - {"lo"})
