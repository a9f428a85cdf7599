"""A netfilter queue, in which the kernel keeps packets until a program accepts them.

The constants and the message layout come from linux/netlink.h and linux/netfilter/nfnetlink_queue.h.
Netlink headers use host byte order, and netfilter's values use network byte order.
"""

import os
import select
import socket
import struct

NETLINK_NETFILTER, SOL_NETLINK, NETLINK_NO_ENOBUFS, SO_RCVBUFFORCE = 12, 270, 5, 33
NLM_F_REQUEST, NLM_F_ACK, NLMSG_ERROR = 1, 4, 2
MSG_PACKET, MSG_CONFIG, MSG_VERDICT_BATCH = 0x300, 0x302, 0x303  # the high byte is NFNL_SUBSYS_QUEUE
PACKET_HDR, VERDICT_HDR = 1, 2
CFG_CMD, CFG_PARAMS, CFG_QUEUE_MAXLEN, CFG_MASK, CFG_FLAGS = 1, 2, 3, 4, 5
CMD_BIND, COPY_META, NF_ACCEPT = 1, 1, 1
F_GSO = 4  # the kernel does not split large TCP packets before it queues them

HEADER = struct.Struct("=IHHII")  # length, type, flags, sequence number, port
QUEUE_HEADER = struct.Struct("!BBH")  # address family, version, queue number
ATTRIBUTE = struct.Struct("=HH")  # length, type
MAX_PACKETS = 65536  # the kernel drops packets that arrive at a full queue
BUFFER_BYTES = 16 * 1024 * 1024  # holds the kernel's packet notifications while the program waits for the CPU
NOTIFICATION_BYTES = 512
NOTIFICATIONS_PER_READ = 256  # keeps each read short, because no packet is accepted during a read


def pack_attribute(kind: int, value: bytes) -> bytes:
    """Return a netlink attribute, padded to a multiple of four bytes."""
    return ATTRIBUTE.pack(ATTRIBUTE.size + len(value), kind) + value + bytes(-len(value) % 4)


def pack_message(kind: int, queue: int, attributes: bytes, flags: int = 0) -> bytes:
    """Return a netlink request that is addressed to a queue."""
    body = QUEUE_HEADER.pack(socket.AF_UNSPEC, 0, queue) + attributes
    return HEADER.pack(HEADER.size + len(body), kind, NLM_F_REQUEST | flags, 0, 0) + body


def bind_request(queue: int) -> bytes:
    """Return the request that subscribes to a queue. The kernel then announces each packet, but omits its data."""
    attributes = (
        pack_attribute(CFG_CMD, struct.pack("!BxH", CMD_BIND, socket.AF_UNSPEC)),
        pack_attribute(CFG_PARAMS, struct.pack("!IB", 0, COPY_META)),
        pack_attribute(CFG_QUEUE_MAXLEN, struct.pack("!I", MAX_PACKETS)),
        pack_attribute(CFG_MASK, struct.pack("!I", F_GSO)),
        pack_attribute(CFG_FLAGS, struct.pack("!I", F_GSO)),
    )
    return pack_message(MSG_CONFIG, queue, b"".join(attributes), NLM_F_ACK)


def accept_request(queue: int, packet: int) -> bytes:
    """Return the request that accepts the packet with this ID and all earlier ones, in order."""
    return pack_message(
        MSG_VERDICT_BATCH, queue, pack_attribute(VERDICT_HDR, struct.pack("!II", NF_ACCEPT, packet))
    )


def packet_id(notification: bytes) -> int | None:
    """Return the ID of the packet that a kernel message announces, or None for other messages."""
    if HEADER.unpack_from(notification)[1] != MSG_PACKET:
        return None
    offset = HEADER.size + QUEUE_HEADER.size
    while offset < len(notification):
        length, kind = ATTRIBUTE.unpack_from(notification, offset)
        if kind == PACKET_HDR:
            return int(struct.unpack_from("!I", notification, offset + ATTRIBUTE.size)[0])
        offset += length + -length % 4
    return None


class PacketQueue:
    """The connection to a queue. Opening it needs CAP_NET_ADMIN, and raises OSError if the kernel refuses."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
        # The kernel drops packets if the buffer is full. With this option, a drop is not reported as an error.
        self.sock.setsockopt(SOL_NETLINK, NETLINK_NO_ENOBUFS, 1)
        try:
            self.sock.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        except PermissionError:  # in a user namespace, net.core.rmem_max is the limit
            self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
        self.sock.send(bind_request(number))
        # The first message from the kernel can announce a packet instead of acknowledging the request. It is safe
        # to ignore such a message, because the next call of `accept_up_to` releases that packet too.
        reply = self.sock.recv(NOTIFICATION_BYTES)
        if HEADER.unpack_from(reply)[1] == NLMSG_ERROR and (
            code := -struct.unpack_from("=i", reply, HEADER.size)[0]
        ):
            raise OSError(code, os.strerror(code))
        self.sock.setblocking(False)

    def receive_latest_id(self, seconds: float | None) -> int | None:
        """Wait up to `seconds` for new packets. Return the ID of the last one, or None if no packet arrives."""
        if not select.select([self.sock], [], [], seconds)[0]:
            return None
        notifications = []
        try:
            for _ in range(NOTIFICATIONS_PER_READ):
                notifications.append(self.sock.recv(NOTIFICATION_BYTES))
        except BlockingIOError:
            pass
        return next((packet for packet in map(packet_id, reversed(notifications)) if packet is not None), None)

    def accept_up_to(self, packet: int) -> None:
        """Release the packet with this ID and all earlier ones."""
        self.sock.send(accept_request(self.number, packet))
