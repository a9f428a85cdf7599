"""If the kernel's netem is not available, a thread delays the packets instead."""

import socket
import threading
import time

from cluster_node.drill.delay import JITTER, relay

SECONDS = 0.1


def test_every_packet_arrives_late() -> None:
    (node, source), (sink, peer) = (socket.socketpair(type=socket.SOCK_SEQPACKET) for _ in range(2))
    with node, source, sink, peer:
        thread = threading.Thread(target=relay, args=(source, sink, SECONDS))
        thread.start()
        start_time, sent = time.monotonic(), {b"%d" % number for number in range(50)}
        for packet in sent:
            node.send(packet)
        peer.settimeout(10)
        first = peer.recv(10)
        assert time.monotonic() - start_time >= SECONDS * (1 - JITTER)
        assert {first, *(peer.recv(10) for _ in range(len(sent) - 1))} == sent
        node.close()
        thread.join()
