"""Inject the fault "late packets". If the kernel has netem, netem delays them. Otherwise this process does.

Without netem, nftables diverts each outgoing packet to a pair of virtual interfaces (veth). A thread reads the
packet there, and sends it later through the original interface. The thread marks the packet, so that nftables does
not divert it again.
"""

import heapq
import random
import select
import socket
import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import packets

NETEM = "netem"
JITTER = 0.25  # the delay varies by this fraction
VETH_PREFIX = "drill-late"  # name prefix of the virtual interfaces
PACKET_MARK = 0x40000000
ETH_P_ALL, SOL_PACKET, PACKET_VNET_HDR, SO_RCVBUFFORCE = 3, 263, 15, 33  # see packet(7) and socket(7)
# The maximum size of one packet before it is split into segments, and the maximum total size of unread packets.
MAX_PACKET_BYTES, BUFFER_BYTES = 1 << 17, 16 << 20
DIVERT_RULES = """table netdev {table} {{
 chain {detour} {{
  type filter hook egress device "{link}" priority 0;
  meta mark {mark} accept
  {login}
  meta protocol {{ ip, ip6 }} fwd to "{detour}"
 }}
}}"""


def begin(request: Mapping[str, Any]) -> None:
    """Delay all outgoing packets of the node by request["milliseconds"].

    Raises RefusedError if the kernel has neither netem nor the egress hook of Linux 5.16.
    """
    delay_args = (f"{request['milliseconds']}ms", f"{request['milliseconds'] * JITTER:g}ms")
    for number, link in enumerate(packets.list_interfaces()):
        try:
            run("tc", "qdisc", "add", "dev", link, "root", NETEM, "delay", *delay_args)
        except (OSError, RefusedError):
            divert(request, link, f"{VETH_PREFIX}{number}")


def divert(request: Mapping[str, Any], link: str, veth: str) -> None:
    """Delay the packets of an interface in a thread of this process. Raises RefusedError."""
    [ssh_rule] = packets.ssh_rules(request, "output")
    try:
        run("ip", "link", "add", veth, "mtu", "65535", "type", "veth", "peer", f"{veth}r", "mtu", "65535")
        for interface in (veth, f"{veth}r"):
            # keeps the interface from sending its own packets
            run("ip", "link", "set", interface, "addrgenmode", "none")
            run("ip", "link", "set", interface, "up")
        source, sink = packet_socket(f"{veth}r", ETH_P_ALL), packet_socket(link, 0)
        threading.Thread(target=relay, args=(source, sink, request["milliseconds"] / 1000), daemon=True).start()
        rules = DIVERT_RULES.format(table=packets.TABLE, detour=veth, link=link, mark=PACKET_MARK, login=ssh_rule)
        run("nft", "-f", "-", stdin=rules)
    except (OSError, RefusedError) as error:
        raise RefusedError(f"the kernel of this node cannot delay packets ({error})") from None


def packet_socket(link: str, protocol: int) -> socket.socket:
    """Return a socket for the frames of an interface. With protocol 0, the socket can send but not receive."""
    sock = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    sock.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)  # preserves pending checksum and segmentation offloads
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, PACKET_MARK)
    with suppress(PermissionError):  # without CAP_NET_ADMIN on the host, the buffer stays small and can overflow
        sock.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
    sock.bind((link, protocol))
    return sock


def relay(source: socket.socket, sink: socket.socket, seconds: float) -> None:
    """Send each packet from `source` to `sink` about `seconds` later, until `source` is closed."""
    waiting: list[tuple[float, bytes]] = []
    while True:
        timeout = max(0.0, waiting[0][0] - time.monotonic()) if waiting else None
        if select.select([source], [], [], timeout)[0]:
            if not (packet := source.recv(MAX_PACKET_BYTES)):
                return
            due = time.monotonic() + seconds * random.uniform(1 - JITTER, 1 + JITTER)
            heapq.heappush(waiting, (due, packet))
        while waiting and waiting[0][0] <= time.monotonic():
            with suppress(OSError):  # a full queue drops the packet, as in the kernel
                sink.send(heapq.heappop(waiting)[1])


def end(request: Mapping[str, Any]) -> None:
    """Remove the delay."""
    packets.remove_tables(request)
    link_listing = command_output("ip", "-o", "link", "show")
    for number, link in enumerate(packets.list_interfaces()):
        if f" {VETH_PREFIX}{number}@" in link_listing:
            run("ip", "link", "delete", f"{VETH_PREFIX}{number}")
        if NETEM in command_output("tc", "qdisc", "show", "dev", link):
            run("tc", "qdisc", "del", "dev", link, "root")
