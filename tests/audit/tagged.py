"""Builds and reads Ethernet frames with a VLAN tag (IEEE 802.1Q).

The tests handle these frames themselves, because this host's kernel might not support VLAN interfaces.
"""

import socket
import struct
import time
from collections.abc import Iterator
from contextlib import contextmanager

ETH_P_ALL, ETH_P_8021Q, ETH_P_ARP = 0x0003, 0x8100, 0x0806
SOL_PACKET, PACKET_AUXDATA = 263, 8  # linux/if_packet.h
VLAN_TAG_VALID = 1 << 4  # TP_STATUS_VLAN_VALID
AUXDATA = struct.Struct("IIIHHHH")  # struct tpacket_auxdata
REQUEST, REPLY = 1, 2


def resolve_over_vlan(interface: str, tag: int, target: str, source: str, seconds: float = 5) -> str:
    """Send an ARP request for `target` in a VLAN, and return the MAC address that replies, or ""."""
    with raw_socket(interface) as sock:
        # Send from the interface's own MAC address. With any other sender address, the bridge would not deliver
        # the reply to this socket.
        own_mac = sock.getsockname()[4]
        request = struct.pack("!HHBBH", 1, 0x0800, 6, 4, REQUEST) + own_mac + socket.inet_aton(source)
        request += bytes(6) + socket.inet_aton(target)
        header = b"\xff" * 6 + own_mac + struct.pack("!HHH", ETH_P_8021Q, tag, ETH_P_ARP)
        sock.send(header + request)
        for frame_tag, ether_type, payload in read_frames(sock, seconds):
            is_reply = ether_type == ETH_P_ARP and struct.unpack("!H", payload[6:8])[0] == REPLY
            if is_reply and frame_tag == tag and payload[14:18] == socket.inet_aton(target):
                return payload[8:14].hex(":")
    return ""


@contextmanager
def raw_socket(interface: str) -> Iterator[socket.socket]:
    """Open a raw socket that receives all frames of an interface with their VLAN tags."""
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)) as sock:
        sock.bind((interface, ETH_P_ALL))
        sock.setsockopt(SOL_PACKET, PACKET_AUXDATA, 1)
        yield sock


def read_frames(sock: socket.socket, seconds: float) -> Iterator[tuple[int, int, bytes]]:
    """Yield (VLAN id or 0, EtherType, payload) of every frame until the time limit.

    If the kernel has stripped the tag from a frame, the VLAN id comes from the auxiliary data.
    """
    deadline = time.monotonic() + seconds
    while (remaining := deadline - time.monotonic()) > 0:
        sock.settimeout(remaining)
        try:
            frame, auxiliary, _, _ = sock.recvmsg(2048, socket.CMSG_SPACE(AUXDATA.size))
        except TimeoutError:
            return
        tag, ether_type, payload = 0, struct.unpack("!H", frame[12:14])[0], frame[14:]
        if ether_type == ETH_P_8021Q:
            tag, ether_type = struct.unpack("!HH", payload[:4])
            payload = payload[4:]
        for level, message_type, data in auxiliary:
            status, *_, tci, _ = AUXDATA.unpack(data[: AUXDATA.size])
            if (level, message_type) == (SOL_PACKET, PACKET_AUXDATA) and status & VLAN_TAG_VALID:
                tag = tci & 0x0FFF
        yield tag & 0x0FFF, ether_type, payload
