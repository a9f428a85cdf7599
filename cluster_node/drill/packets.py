"""Faults of the network: lost and dropped packets. The control machine can always log in."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError

TABLE = "cluster_drill"
BEFORE_ALL = -300  # priority of the chains: before connection tracking and the firewall
HOOKS = {"input": "saddr", "output": "daddr"}  # maps each hook to the field with the peer's address
PORTS = {"input": {"port": "dport", "peer_port": "sport"}, "output": {"port": "sport", "peer_port": "dport"}}
ARP = """table arp {table} {{
 chain input {{
  type filter hook input priority 0;
  arp daddr ip != {own} drop
 }}
 chain output {{
  type filter hook output priority 0;
  arp saddr ip != {own} drop
 }}
}}"""
# This table drops keepalived's ARP announcements. They use a raw socket, so the table above does not see them.
ANNOUNCEMENTS = """table netdev {table} {{
 chain output {{
  type filter hook egress devices = {{ {links} }} priority 0;
  arp saddr ip != {own} drop
 }}
}}"""


def cut(request: Mapping[str, Any]) -> None:
    """Drop packets.

    If the whole network is cut, the node also stops announcing its virtual IPs and answering ARP requests for
    them. Otherwise, clients would still be directed to it.

    The request can have the keys:
        hooks: The directions to cut: `input`, `output` or both.
        from: If given, drop only packets exchanged with these addresses.
        port: If given, drop only packets of this local TCP port.
        peer_port: If given, drop only packets of this TCP port of other machines.
        protocol: If given, drop only packets with this IP protocol number.
    """
    apply(request, "drop")
    if not {"from", "port", "peer_port", "protocol"} & set(request) and family(request["own"]) == "ip":
        run("nft", "-f", "-", stdin=ARP.format(table=TABLE, own=request["own"]))
        with suppress(RefusedError):  # Linux before 5.16 has no such hook
            known = {"table": TABLE, "own": request["own"], "links": ", ".join(links())}
            run("nft", "-f", "-", stdin=ANNOUNCEMENTS.format(**known))


def lose(request: Mapping[str, Any]) -> None:
    """Drop request["percent"] percent of all packets in both directions."""
    apply(request, f"numgen random mod 100 < {int(request['percent'])} drop")


def apply(request: Mapping[str, Any], verdict: str) -> None:
    """Create a table with a rule for each direction."""
    run("nft", "-f", "-", stdin="\n".join(rules(request, verdict)))


def rules(request: Mapping[str, Any], verdict: str) -> list[str]:
    """Return the table for nft(8)."""
    lines = [f"table inet {TABLE} {{"]
    for hook in request.get("hooks", HOOKS):
        side = HOOKS[hook]
        lines += [f" chain {hook} {{", f"  type filter hook {hook} priority {BEFORE_ALL};"]
        lines.append(f"  {'iif' if hook == 'input' else 'oif'} lo accept")
        lines += [f"  {login}" for login in logins(request, hook)]
        port = "".join(f"tcp {field} {request[key]} " for key, field in PORTS[hook].items() if key in request)
        if "protocol" in request:
            lines.append(f"  meta l4proto {int(request['protocol'])} {verdict}")
        elif "from" in request:
            lines += [f"  {family(address)} {side} {address} {port}{verdict}" for address in request["from"]]
        else:
            lines.append(f"  {port}{verdict}")
        lines.append(" }")
    return [*lines, "}"]


def logins(request: Mapping[str, Any], hook: str) -> list[str]:
    """Return the rules that let the control machine log in."""
    address, port = request["control"], request["ssh_port"]
    side, end = (HOOKS[hook], "dport" if hook == "input" else "sport")
    return [f"{family(address)} {side} {address} tcp {end} {port} accept"]


def family(address: str) -> str:
    """Return the nftables keyword for the IP version of an address: "ip" or "ip6"."""
    return "ip6" if ":" in address else "ip"


def remove_tables(_request: Mapping[str, Any]) -> None:
    """Remove the fault's nftables tables, if they exist. Raises RefusedError if one cannot be removed."""
    known = output("nft", "list", "tables").splitlines()
    for kind in ("inet", "arp", "netdev"):
        if f"table {kind} {TABLE}" in known:
            run("nft", "delete", "table", kind, TABLE)


def links() -> list[str]:
    """Return the interfaces with an address."""
    rows = output("ip", "-o", "-4", "address", "show").splitlines()
    return sorted({row.split()[1] for row in rows} - {"lo"})
