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
from cluster_cli.operations.drills.clients import LOAD, Clients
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
    monkeypatch.setattr(clients, "on_node", lambda _: [sys.executable, "-I", "-c", LOAD])
    good = {"name": "good", "scheme": "http", "address": "127.0.0.1", "port": port, "host": "shop"}
    bad = {**good, "name": "bad", "scheme": "https", "root_certificate": ""}
    began = time.time()
    with Clients({"web": [good, bad], "database": [], "cache": []}, host) as found:
        next(_ for _ in attempts(30, every=0.1) if {"good", "bad"} <= {result.client for result in found.results})
        monkeypatch.setattr(clients, "FIRST_SECONDS", 0)
        assert list(found.failed_from_the_start()) == ["bad"]
    assert found.process.returncode == 0
    assert all(began <= result.at <= time.time() for result in found.results)


def test_records_are_numbered() -> None:
    with Clients({"log": [{"name": "records of db1", "mark": "drill-test"}]}) as found:
        assert found.failed_from_the_start() == {}
    numbers = [result.number for result in found.results]
    assert numbers == list(range(1, len(numbers) + 1))


def test_a_killed_process_is_a_failure(port: int) -> None:
    """The results of a killed process are incomplete, so they say nothing about lost writes."""
    client = {"name": "shop", "scheme": "http", "address": "127.0.0.1", "port": port, "host": "shop"}
    with Clients({"web": [client]}) as found:
        assert found.failed_from_the_start() == {}
        found.process.kill()
    assert found.failure == "the clients failed: exit code -9"


def test_a_node_without_the_driver_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    words = [sys.executable, "-c", "input(); import missing_driver"]
    monkeypatch.setattr(clients, "on_node", lambda _: words)
    with (
        pytest.raises(ClusterError, match="could not start") as caught,
        Clients({"web": [{"name": "shop"}]}, Host("web1", "127.0.0.1", (), {})) as found,
    ):
        found.failed_from_the_start()
    assert (caught.value.where, "missing_driver" in caught.value.why) == ("web1", True)


def test_a_process_that_ends_before_it_reads_its_request_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients, "HERE", ["sh", "-c", "echo no route >&2; exit 255"])
    with Clients({"web": [{"name": "x" * 200_000}]}) as running, pytest.raises(ClusterError) as raised:
        running.failed_from_the_start()
    assert raised.value.why == "no route"


def test_the_fastest_message_shows_the_difference_of_clocks(monkeypatch: pytest.MonkeyPatch) -> None:
    clock, now = Clock(), iter([1000.5, 1001.1, 1002.9])
    monkeypatch.setattr(time, "time", lambda: next(now))
    assert [round(clock.here(at), 6) for at in (500.0, 501.0, 502.0)] == [1000.5, 1001.1, 1002.1]
