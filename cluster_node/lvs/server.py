"""Make this node a real server of LVS. Usage: lvs-server apply | undo | missing

`missing` prints the changes that are not in effect. The settings are the variables of the role `lvs_server`.
"""

import sys
from collections.abc import Iterator, Mapping, Sequence
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.lvs import changes
from cluster_node.lvs.changes import Change, setting

SETTINGS, RECORD = Path("/etc/cluster/lvs/server.json"), Path("/run/cluster-lvs-server/changes.json")
TUNNEL = "lvs0"
TUNNEL_SETTINGS = "/run/sysctl.d/85-cluster-lvs.conf"  # overrides the file of the role `hardening`
RULE_PRIORITY = 8848
KEEP = "protocol kernel"  # systemd-networkd deletes the rules and routes of all other origins
Service = Mapping[str, Any]


def local_address(address: str, interface: str) -> Change:
    """Return the change with which the node accepts packets for a virtual IP, but opens no connection from it."""
    target = f"{address}/32 dev {interface}"
    test = f"ip -oneline address show dev {interface} to {address} | grep -q ."
    return Change(f"ip address add {target} scope host", f"ip address delete {target}", test)


def tunnel(address: str) -> Iterator[Change]:
    """Yield the changes that unpack IP-in-IP packets. Replies bypass the tunnel, so its source check is loose."""
    line = f"-net.ipv4.conf.{TUNNEL}.rp_filter = 2"
    write = f"mkdir -p {Path(TUNNEL_SETTINGS).parent} && echo '{line}' >{TUNNEL_SETTINGS}"
    yield Change(write, f"rm {TUNNEL_SETTINGS}", f"test -e {TUNNEL_SETTINGS}")
    add = f"ip link add {TUNNEL} type ipip local {address}"
    yield Change(add, f"ip link delete {TUNNEL}", f"ip link show {TUNNEL}")
    yield setting(f"conf/{TUNNEL}/rp_filter", 2, before="2")
    yield Change(f"ip link set {TUNNEL} up", "", f"ip link show {TUNNEL} up | grep -q .")


def reply_route(address: str, service: Service) -> Iterator[Change]:
    """Yield the changes that send a port's replies through the director, except those to health checks.

    A UDP server that listens on all addresses chooses its source address only after the route.
    """
    table = f"table {int(IPv4Address(service['gateway']))}"
    routes = {director: f"throw {director}" for director in service["directors"]}
    for target, route in {**routes, "default": f"default via {service['gateway']}"}.items():
        test = f"ip route show {table} {target} | grep -q ."
        yield Change(f"ip route add {route} {table} {KEEP}", f"ip route delete {route} {table}", test)
    source = address if service["protocol"] == "tcp" else "all"
    match = f"from {source} iif lo ipproto {service['protocol']} sport {service['port']}"
    rule = f"priority {RULE_PRIORITY} {match} {table}"
    yield Change(f"ip rule add {rule} {KEEP}", f"ip rule delete {rule}", f"ip rule show | grep -qF '{match} '")


def kernel_changes(address: str, services: Sequence[Service]) -> Iterator[Change]:
    """Yield the changes for these services. ARP is restricted before the node gets a virtual IP."""
    methods = {service["forwarding"] for service in services}
    if methods - {"nat"}:
        yield setting("conf/all/arp_ignore", 1)
        yield setting("conf/all/arp_announce", 2)
    if "tunnel" in methods:
        yield from tunnel(address)
    for service in services:
        if service["forwarding"] == "nat":
            yield from reply_route(address, service)
        else:
            yield local_address(service["address"], TUNNEL if service["forwarding"] == "tunnel" else "lo")


def wanted_changes() -> list[Change]:
    """Return the changes that the settings ask for."""
    settings = read_json(SETTINGS)
    return list(dict.fromkeys(kernel_changes(settings["address"], settings["services"])))


def main() -> None:
    """Run the verb on the command line."""
    try:
        if sys.argv[1] == "missing":
            print("".join(f"{change.do}\n" for change in changes.missing(wanted_changes())), end="")
        else:
            changes.apply(wanted_changes() if sys.argv[1] == "apply" else [], RECORD)
    except RefusedError as error:
        sys.exit(str(error))
