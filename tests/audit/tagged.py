"""Builds and reads Ethernet frames with a VLAN tag (IEEE 802.1Q), because the kernel might not support VLANs."""

import socket
import struct
import time
from collections.abc import Iterator
from contextlib import contextmanager

ETH_P_ALL, ETH_P_8021Q, ETH_P_ARP = 0x0003, 0x8100, 0x0806
SOL_PACKET, PACKET_AUXDATA = 263, 8  # linux/if_packet.h
TAG_IS_THERE = 1 << 4  # TP_STATUS_VLAN_VALID
AUXDATA = struct.Struct("IIIHHHH")  # struct tpacket_auxdata
REQUEST, REPLY = 1, 2


def asked_over_vlan(interface: str, tag: int, target: str, source: str, seconds: float = 5) -> str:
    """Send an ARP request for `target` in a VLAN, and return the MAC address that answers, or ""."""
    with wire(interface) as link:
        own = link.getsockname()[
            4
        ]  # use the interface's own MAC address; the bridge would not deliver a reply to any other address
        question = struct.pack("!HHBBH", 1, 0x0800, 6, 4, REQUEST) + own + socket.inet_aton(source)
        question += bytes(6) + socket.inet_aton(target)
        header = b"\xff" * 6 + own + struct.pack("!HHH", ETH_P_8021Q, tag, ETH_P_ARP)
        link.send(header + question)
        for seen, kind, payload in frames(link, seconds):
            answer = kind == ETH_P_ARP and struct.unpack("!H", payload[6:8])[0] == REPLY
            if answer and seen == tag and payload[14:18] == socket.inet_aton(target):
                return payload[8:14].hex(":")
    return ""


@contextmanager
def wire(interface: str) -> Iterator[socket.socket]:
    """Open a socket that receives all frames of an interface with their tags."""
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)) as link:
        link.bind((interface, ETH_P_ALL))
        link.setsockopt(SOL_PACKET, PACKET_AUXDATA, 1)
        yield link


def frames(link: socket.socket, seconds: float) -> Iterator[tuple[int, int, bytes]]:
    """Yield (VLAN id or 0, EtherType, payload) of every frame until the time limit.

    If the kernel has stripped the tag from a frame, the VLAN id comes from the auxiliary data.
    """
    deadline = time.monotonic() + seconds
    while (left := deadline - time.monotonic()) > 0:
        link.settimeout(left)
        try:
            frame, auxiliary, _, _ = link.recvmsg(2048, socket.CMSG_SPACE(AUXDATA.size))
        except TimeoutError:
            return
        tag, kind, payload = 0, struct.unpack("!H", frame[12:14])[0], frame[14:]
        if kind == ETH_P_8021Q:
            tag, kind = struct.unpack("!HH", payload[:4])
            payload = payload[4:]
        for level, what, data in auxiliary:
            status, *_, tci, _ = AUXDATA.unpack(data[: AUXDATA.size])
            if (level, what) == (SOL_PACKET, PACKET_AUXDATA) and status & TAG_IS_THERE:
                tag = tci & 0x0FFF
        yield tag & 0x0FFF, kind, payload
