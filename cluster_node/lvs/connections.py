"""Send this director's open connections to the other directors.

The kernel synchronises a connection only when one of its packets passes, so a director that starts later never
learns of idle connections. This module sends the kernel's own messages for them: version 1 of the format in
net/netfilter/ipvs/ip_vs_sync.c.
"""

import socket
import struct
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Any

CONNECTIONS_FILE, UDP_SOCKETS = Path("/proc/net/ip_vs_conn"), Path("/proc/net/udp")
GROUP, PORT = "224.0.0.81", 8848  # the kernel's defaults. Directors ask each other on the same port with TCP.
HEADER, ENTRY = struct.Struct("!xBHBBxx"), struct.Struct("!xBHIHHHH4xIIII")
VERSION = 1
ENTRIES_PER_MESSAGE = 33  # a message fits into the smallest usual MTU
PAUSE_SECONDS = 0.001  # between two messages, so that they do not overflow the receiver's buffer
FORWARDING_FLAGS = {"nat": 0, "tunnel": 2, "direct": 3}
INACTIVE, TEMPLATE = 0x100, 0x1000  # a template keeps a client on its server; its client port is 0
STATES = {"ESTABLISHED": 1, "FIN_WAIT": 4, "CLOSE_WAIT": 7, "UDP": 0}  # those in which data can still flow
TEMPLATE_STATES = {"NONE": 0, "ASSURED": 1}
CONNECT_SECONDS, SEND_SECONDS = 1, 60


def entries(lines: Iterable[str], services: Iterable[Mapping[str, Any]]) -> Iterator[bytes]:
    """Yield an entry for each open connection of these services. `lines` are those of CONNECTIONS_FILE."""
    forwarding = {
        (row["protocol"].upper(), socket.inet_aton(row["address"]).hex().upper(), f"{row['port']:04X}"): row
        for row in services
    }
    for fields in map(str.split, lines):
        if len(fields) < 9 or not (service := forwarding.get((fields[0], fields[3], fields[4]))):
            continue
        client, client_port, virtual, virtual_port, server, server_port = (int(text, 16) for text in fields[1:7])
        if (state := (STATES if client_port else TEMPLATE_STATES).get(fields[7])) is not None:
            flags = FORWARDING_FLAGS[service["forwarding"]] | (0 if client_port else TEMPLATE)
            flags |= 0 if fields[7] == "ESTABLISHED" else INACTIVE
            protocol = socket.IPPROTO_TCP if fields[0] == "TCP" else socket.IPPROTO_UDP
            ports, seconds = (client_port, virtual_port, server_port), max(1, int(fields[8]))
            yield ENTRY.pack(protocol, ENTRY.size, flags, state, *ports, seconds, client, virtual, server)


def messages(rows: Iterator[bytes], sync_id: int) -> Iterator[bytes]:
    """Yield the messages that carry these entries."""
    while batch := list(islice(rows, ENTRIES_PER_MESSAGE)):
        size = HEADER.size + ENTRY.size * len(batch)
        yield HEADER.pack(sync_id, size, len(batch), VERSION) + b"".join(batch)


def announce(settings: Mapping[str, Any], addresses: Collection[str]) -> None:
    """Send the connections of these virtual IPs."""
    services = [service for service in settings["services"] if service["address"] in addresses]
    with socket.socket(type=socket.SOCK_DGRAM) as sender, CONNECTIONS_FILE.open(encoding="ascii") as lines:
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(settings["address"]))
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 0)
        for message in messages(entries(lines, services), settings["sync_id"]):
            sender.sendto(message, (GROUP, PORT))
            time.sleep(PAUSE_SECONDS)


def request(settings: Mapping[str, Any]) -> None:
    """Make each other director send its connections, and wait until it has. One that is down has none."""
    source = (settings["address"], 0)
    for peer in settings["peers"]:
        with suppress(OSError), socket.create_connection((peer, PORT), CONNECT_SECONDS, source) as connection:
            connection.settimeout(SEND_SECONDS)
            connection.recv(1)


def is_synchronising() -> bool:
    """Return whether the kernel both sends and receives connections. Each direction has a socket."""
    rows = [line.split() for line in UDP_SOCKETS.read_text(encoding="ascii").splitlines()[1:]]
    return all(any(row[column].endswith(f":{PORT:04X}") for row in rows) for column in (1, 2))
