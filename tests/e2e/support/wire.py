"""Look for the content of a file in the packets between nodes with their own kernel."""

import socket
import threading
from contextlib import contextmanager, suppress


@contextmanager
def captured(network):
    """Yield a list that gets the packets within a network, such as 10.0.0, as they pass this machine's bridges."""
    packets, stop, prefix = [], threading.Event(), bytes(map(int, network.split(".")))
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3)) as tap:
        tap.settimeout(0.5)

        def read():
            while not stop.is_set():
                with suppress(TimeoutError):
                    if (packet := tap.recv(1 << 17))[12:15] == packet[16:19] == prefix:
                        packets.append(packet)

        (reader := threading.Thread(target=read)).start()
        try:
            yield packets
        finally:
            stop.set()
            reader.join()


def write(folder, marker):
    """Return the command that fills a file with a marker."""
    return f"yes {marker} | head -n 20000 | dd of={folder}/{marker} conv=fsync status=none"


def shows(packets, marker):
    """Return whether the content of a file is in the packets. Its name alone is also in the command."""
    return any(f"{marker}\n{marker}".encode() in packet for packet in packets)
