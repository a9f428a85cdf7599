"""Make the kernel track the TCP connections that were opened before the node had a firewall.

The kernel starts to track connections when the first firewall rules are loaded. If the next packet of an older
connection comes from the remote server, the firewall sees a new connection to a closed port, and drops the packet.
A client that only receives, such as a database replica, would then hang until its timeout.

The format of the netlink messages is defined in linux/netfilter/nfnetlink_conntrack.h.
"""

import ipaddress
import socket
import struct

from ansible.module_utils.basic import AnsibleModule

Endpoint = tuple[ipaddress.IPv4Address | ipaddress.IPv6Address, int]

NETLINK_NETFILTER = 12
NEW_ENTRY = 0x100
REQUEST_ACK_EXCLUSIVE_CREATE = 0x605
NESTED = 0x8000
TUPLE_ORIGINAL, TUPLE_REPLY, PROTOCOL_INFO, TIMEOUT = 1, 2, 4, 7
ESTABLISHED = 3
SACK_AND_LIBERAL = 0x0A  # tells the kernel not to check the connection's TCP window, which is unknown
TIMEOUT_SECONDS = 432000  # the kernel's default for established connections


def track(module: AnsibleModule) -> None:
    """Register all outgoing connections. The kernel refuses a duplicate entry, which is harmless."""
    rc, out, err = module.run_command(["ss", "--no-header", "--tcp", "--numeric", "--all"])
    try:
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
            kernel.settimeout(2)
            for local, remote in parse_outgoing(out):
                kernel.send(build_message(local, remote))
                kernel.recv(4096)
    except OSError as error:
        module.warn(f"connections that this node opened before it had a firewall may hang: {error}")


def parse_outgoing(listing: str) -> list[tuple[Endpoint, Endpoint]]:
    """Return the local and remote endpoint of each outgoing connection in the output of `ss`."""
    rows = [line.split() for line in listing.splitlines()]
    listening = {int(row[3].rpartition(":")[2]) for row in rows if row[0] == "LISTEN"}
    pairs = [(parse_endpoint(row[3]), parse_endpoint(row[4])) for row in rows if row[0] in ("ESTAB", "SYN-SENT")]
    return [(local, remote) for local, remote in pairs if local[1] not in listening and not local[0].is_loopback]


def parse_endpoint(text: str) -> Endpoint:
    """Return the address and port in a text such as `10.0.0.1:80` or `[fe80::1]%eth0:80`."""
    host, _, port = text.rpartition(":")
    address = ipaddress.ip_address(host.partition("%")[0].strip("[]"))
    return getattr(address, "ipv4_mapped", None) or address, int(port)


def build_message(local: Endpoint, remote: Endpoint) -> bytes:
    """Return the netlink message that creates the entry of a connection."""
    flags = bytes([SACK_AND_LIBERAL, SACK_AND_LIBERAL])  # the values and their mask
    tcp = nested_attribute(1, attribute(1, bytes([ESTABLISHED])), attribute(4, flags), attribute(5, flags))
    body = (
        struct.pack("Bxxx", socket.AF_INET if local[0].version == 4 else socket.AF_INET6)
        + direction_attribute(TUPLE_ORIGINAL, local, remote)
        + direction_attribute(TUPLE_REPLY, remote, local)
        + nested_attribute(PROTOCOL_INFO, tcp)
        + attribute(TIMEOUT, struct.pack("!I", TIMEOUT_SECONDS))
    )
    return struct.pack("=IHHII", 16 + len(body), NEW_ENTRY, REQUEST_ACK_EXCLUSIVE_CREATE, 0, 0) + body


def direction_attribute(kind: int, source: Endpoint, target: Endpoint) -> bytes:
    """Return the attribute with the addresses and ports of one direction."""
    first = 1 if source[0].version == 4 else 3
    addresses = attribute(first, source[0].packed), attribute(first + 1, target[0].packed)
    ports = attribute(2, struct.pack("!H", source[1])), attribute(3, struct.pack("!H", target[1]))
    return nested_attribute(
        kind,
        nested_attribute(1, *addresses),
        nested_attribute(2, attribute(1, bytes([socket.IPPROTO_TCP])), *ports),
    )


def nested_attribute(kind: int, *attributes: bytes) -> bytes:
    """Return a netlink attribute that consists of other attributes."""
    return attribute(kind | NESTED, b"".join(attributes))


def attribute(kind: int, value: bytes) -> bytes:
    """Return a netlink attribute, padded to a multiple of four bytes."""
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)
