"""A server that accepts connections but completes no login is killed after a while."""

import socket
import threading
from pathlib import Path

import pymysql
import pytest

from cluster_node.group_replication import connection
from cluster_node.group_replication.login_check import LoginCheck


def test_only_consecutive_failed_logins_count() -> None:
    login, stopped = LoginCheck(), pymysql.OperationalError(2003, "no such file")
    timed_out = connection.LoginTimeoutError("timed out")
    failures = [(timed_out, 0.0), (timed_out, 19.0), (stopped, 20.0), (timed_out, 21.0)]
    for error, now in failures:
        login.record_failure(error, now)
        assert not login.is_overdue(now)
    assert login.is_overdue(41.0)


def test_a_greeting_is_detected_only_if_one_is_sent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connection, "SOCKET", str(tmp_path / "socket"))
    assert not connection.sends_greeting()
    with socket.socket(socket.AF_UNIX) as server:
        server.bind(connection.SOCKET)
        server.listen()
        threading.Thread(target=lambda: server.accept()[0].sendall(b"hello"), daemon=True).start()
        assert connection.sends_greeting()
