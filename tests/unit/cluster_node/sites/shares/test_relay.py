"""The relay between rsync and the connection to the other site."""

import random
import socket
from concurrent.futures import ThreadPoolExecutor

from cluster_node.sites.shares.relay import relay

DATA = random.Random(1).randbytes(3_000_000)  # more than the sockets can hold


def test_both_sides_can_send_before_they_read():
    (left, one), (other, right) = socket.socketpair(), socket.socketpair()
    with ThreadPoolExecutor(5) as pool, left, one, other, right:
        relaying = pool.submit(relay, one, other, lambda: True)
        for end in (left, right):
            pool.submit(end.sendall, DATA)
        assert [end.recv(len(DATA), socket.MSG_WAITALL) for end in (left, right)] == [DATA, DATA]
        left.close()
        relaying.result(timeout=10)


def test_an_idle_connection_can_be_abandoned():
    one, other = socket.socketpair()
    results = iter([True, False])
    with one, other:
        relay(one, other, lambda: next(results))
    assert list(results) == []
