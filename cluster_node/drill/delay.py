"""The fault "late packets". The kernel delays them if it has netem; otherwise this process does.

Without netem, nftables diverts each outgoing packet to a pair of virtual interfaces. A thread reads it there, and
sends it later through the original interface, with a mark that keeps it from being diverted again.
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

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import packets

NETEM = "netem"
JITTER = 0.25  # the delay varies by this share
DETOUR = "drill-late"  # name prefix of the virtual interfaces
MARK = 0x40000000
ETH_P_ALL, SOL_PACKET, PACKET_VNET_HDR, SO_RCVBUFFORCE = 3, 263, 15, 33  # see packet(7) and socket(7)
LARGEST, BUFFER = 1 << 17, 16 << 20  # maximum size in bytes of an unsegmented packet, and of all unread packets
DIVERT = """table netdev {table} {{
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
    late = (f"{request['milliseconds']}ms", f"{request['milliseconds'] * JITTER:g}ms")
    for number, link in enumerate(packets.links()):
        try:
            run("tc", "qdisc", "add", "dev", link, "root", NETEM, "delay", *late)
        except (OSError, RefusedError):
            divert(request, link, f"{DETOUR}{number}")


def divert(request: Mapping[str, Any], link: str, detour: str) -> None:
    """Delay the packets of an interface in a thread of this process. Raises RefusedError."""
    [login] = packets.logins(request, "output")
    try:
        run("ip", "link", "add", detour, "mtu", "65535", "type", "veth", "peer", f"{detour}r", "mtu", "65535")
        for end in (detour, f"{detour}r"):
            run("ip", "link", "set", end, "addrgenmode", "none")  # so that it sends no packets of its own
            run("ip", "link", "set", end, "up")
        source, sink = packet_socket(f"{detour}r", ETH_P_ALL), packet_socket(link, 0)
        threading.Thread(target=relay, args=(source, sink, request["milliseconds"] / 1000), daemon=True).start()
        rules = DIVERT.format(table=packets.TABLE, detour=detour, link=link, mark=MARK, login=login)
        run("nft", "-f", "-", stdin=rules)
    except (OSError, RefusedError) as error:
        raise RefusedError(f"the kernel of this node cannot delay packets ({error})") from None


def packet_socket(link: str, protocol: int) -> socket.socket:
    """Return a socket for the frames of an interface. With protocol 0, it only sends."""
    found = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    found.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)  # preserves pending checksum and segmentation offloads
    found.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, MARK)
    with suppress(PermissionError):  # without CAP_NET_ADMIN on the host, the buffer stays small and can overflow
        found.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER)
    found.bind((link, protocol))
    return found


def relay(source: socket.socket, sink: socket.socket, seconds: float) -> None:
    """Send each packet from `source` to `sink` about `seconds` later, until `source` ends."""
    waiting: list[tuple[float, bytes]] = []
    while True:
        pause = max(0.0, waiting[0][0] - time.monotonic()) if waiting else None
        if select.select([source], [], [], pause)[0]:
            if not (packet := source.recv(LARGEST)):
                return
            due = time.monotonic() + seconds * random.uniform(1 - JITTER, 1 + JITTER)
            heapq.heappush(waiting, (due, packet))
        while waiting and waiting[0][0] <= time.monotonic():
            with suppress(OSError):  # a full queue drops the packet, as in the kernel
                sink.send(heapq.heappop(waiting)[1])


def end(request: Mapping[str, Any]) -> None:
    """Remove the delay."""
    packets.remove_tables(request)
    present = output("ip", "-o", "link", "show")
    for number, link in enumerate(packets.links()):
        if f" {DETOUR}{number}@" in present:
            run("ip", "link", "delete", f"{DETOUR}{number}")
        if NETEM in output("tc", "qdisc", "show", "dev", link):
            run("tc", "qdisc", "del", "dev", link, "root")
