"""A daemon notifies systemd only while all its loops make progress."""

import os
import socket
from collections.abc import Iterator
from pathlib import Path
from threading import Thread

import pytest

from cluster_node.base.watchdog import Watchdog


@pytest.fixture
def systemd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[socket.socket]:
    monkeypatch.chdir(tmp_path)  # the path of a socket must be short
    monkeypatch.setenv("NOTIFY_SOCKET", "notify")
    monkeypatch.setenv("WATCHDOG_USEC", "60000000")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as sock:
        sock.bind("notify")
        yield sock


def test_one_loop_cannot_hide_another_that_hangs(systemd: socket.socket) -> None:
    watchdog = Watchdog(loops=2)
    watchdog.notify()
    watchdog.notify()
    with pytest.raises(BlockingIOError):
        systemd.recv(64)
    (other := Thread(target=watchdog.notify)).start()
    other.join()
    assert systemd.recv(64) == b"WATCHDOG=1"


def test_a_daemon_continues_if_systemd_does_not_listen(systemd: socket.socket) -> None:
    systemd.close()
    Watchdog().notify()
    assert "NOTIFY_SOCKET" not in os.environ
