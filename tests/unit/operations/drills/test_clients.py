"""The process that runs the clients returns their results, whether it runs locally or on a node."""

import http.server
import sys
import threading
import time
from collections.abc import Iterator

import pytest

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.drills import clients
from cluster_cli.operations.drills.clients import LOADER, Clients
from cluster_cli.operations.drills.clock import Clock


@pytest.fixture
def port() -> Iterator[int]:
    handler = http.server.SimpleHTTPRequestHandler
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield server.server_port
    server.shutdown()
    server.server_close()


@pytest.mark.parametrize("host", [None, Host("db1", "127.0.0.1", (), {})], ids=["here", "node"])
def test_results_come_from_local_and_remote_clients(
    port: int, host: Host | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(clients, "remote_command", lambda _: [sys.executable, "-I", "-c", LOADER])
    good = {"name": "good", "scheme": "http", "address": "127.0.0.1", "port": port, "host": "shop"}
    bad = {**good, "name": "bad", "scheme": "https", "root_certificate": ""}
    start = time.time()
    with Clients({"web": [good, bad], "database": [], "cache": []}, host) as running:
        next(
            _
            for _ in attempts(30, interval=0.1)
            if {"good", "bad"} <= {result.client for result in running.results}
        )
        monkeypatch.setattr(clients, "FIRST_SUCCESS_SECONDS", 0)
        assert list(running.failed_from_the_start()) == ["bad"]
    assert running.process.returncode == 0
    assert all(start <= result.at <= time.time() for result in running.results)


def test_records_are_numbered() -> None:
    with Clients({"log": [{"name": "records of db1", "mark": "drill-test"}]}) as running:
        assert running.failed_from_the_start() == {}
    numbers = [result.number for result in running.results]
    assert numbers == list(range(1, len(numbers) + 1))


def test_a_killed_process_is_a_failure(port: int) -> None:
    """If the clients' process is killed, that is reported as a failure.

    The results are then incomplete, so they cannot show whether writes were lost.
    """
    client = {"name": "shop", "scheme": "http", "address": "127.0.0.1", "port": port, "host": "shop"}
    with Clients({"web": [client]}) as running:
        assert running.failed_from_the_start() == {}
        running.process.kill()
    assert running.failure == "the clients failed: exit code -9"


def test_the_error_names_a_node_without_the_driver(monkeypatch: pytest.MonkeyPatch) -> None:
    args = [sys.executable, "-c", "input(); import missing_driver"]
    monkeypatch.setattr(clients, "remote_command", lambda _: args)
    with (
        pytest.raises(ClusterError, match="could not start") as caught,
        Clients({"web": [{"name": "shop"}]}, Host("web1", "127.0.0.1", (), {})) as running,
    ):
        running.failed_from_the_start()
    assert (caught.value.where, "missing_driver" in caught.value.why) == ("web1", True)


def test_a_process_that_exits_before_reading_its_request_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients, "LOCAL_COMMAND", ["sh", "-c", "echo no route >&2; exit 255"])
    with Clients({"web": [{"name": "x" * 200_000}]}) as running, pytest.raises(ClusterError) as raised:
        running.failed_from_the_start()
    assert raised.value.why == "no route"


def test_the_clock_offset_comes_from_the_fastest_message(monkeypatch: pytest.MonkeyPatch) -> None:
    clock, now = Clock(), iter([1000.5, 1001.1, 1002.9])
    monkeypatch.setattr(time, "time", lambda: next(now))
    assert [round(clock.to_local_time(at), 6) for at in (500.0, 501.0, 502.0)] == [1000.5, 1001.1, 1002.1]
