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
from cluster_cli.nodes import sent_programs
from cluster_cli.nodes.sent_programs import LOADER
from cluster_cli.operations.drills import clients
from cluster_cli.operations.drills.clients import ClientProcess, Clients
from cluster_cli.operations.drills.clock import Clock
from cluster_node.drill.verdict import IDS_PER_WRITER

NODE = Host("db1", "127.0.0.1", (), {})
WEB = {"name": "shop", "program": "drill.web", "scheme": "http", "address": "127.0.0.1", "host": "shop"}
RECORDS = {"name": "records", "program": "logs.drill", "mark": "test"}


def run_on_nodes(monkeypatch: pytest.MonkeyPatch, *command: str) -> None:
    monkeypatch.setattr(sent_programs, "remote_command", lambda *_, **__: command)


@pytest.fixture
def port() -> Iterator[int]:
    handler = http.server.SimpleHTTPRequestHandler
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield server.server_port
    server.shutdown()
    server.server_close()


@pytest.mark.parametrize("host", [None, NODE], ids=["here", "node"])
def test_results_come_from_local_and_remote_clients(
    port: int, host: Host | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    run_on_nodes(monkeypatch, sys.executable, "-I", "-c", LOADER)
    good = {**WEB, "name": "good", "port": port}
    bad = {**good, "name": "bad", "scheme": "https"}
    start = time.time()
    with Clients([ClientProcess([good, bad], host)]) as running:
        next(
            _
            for _ in attempts(30, interval=0.1)
            if {"good", "bad"} <= {result.client for result in running.results}
        )
        monkeypatch.setattr(clients, "FIRST_SUCCESS_SECONDS", 0)
        assert list(running.failed_from_the_start()) == ["bad"]
    assert running.failure == ""
    assert all(start <= result.at <= time.time() for result in running.results)


def test_a_client_that_starts_slowly_gets_more_time(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients, "FIRST_SUCCESS_SECONDS", 0)
    process = ClientProcess([{"name": "slow"}])
    assert Clients([process]).failed_from_the_start() == {"slow": "no answer"}
    threading.Timer(0.3, process.results.append, [clients.Result("slow", 0.0, "ok", 1, "")]).start()
    assert Clients([process]).failed_from_the_start(extra_seconds=60) == {}


def test_a_client_returns_with_its_node_and_repeats_no_number(monkeypatch: pytest.MonkeyPatch) -> None:
    run_on_nodes(monkeypatch, sys.executable, "-I", "-c", LOADER)
    process = ClientProcess([RECORDS], NODE, is_declared=True)
    with Clients([process]) as running:
        next(_ for _ in attempts(30, interval=0.1) if running.results)
        process.process.terminate()
        first = running.results[0].number
        next(_ for _ in attempts(30, interval=0.1) if running.results[-1].number >= first + IDS_PER_WRITER)
    assert len(running.acknowledged("records")) == len(running.results)
    assert running.failure
    assert dict(running.excuse(["db2"], keep_times=False)) == {}
    assert dict(running.excuse(["db1"], keep_times=False)) == {"records": "its own node had the fault"}
    assert (running.failure, {result.is_timed for result in running.results}) == ("", {False})


def test_a_killed_process_is_a_failure(port: int) -> None:
    """If the clients' process is killed, that is reported as a failure.

    The results are then incomplete, so they cannot show whether writes were lost.
    """
    with Clients([ClientProcess([{**WEB, "port": port}])]) as running:
        assert running.failed_from_the_start() == {}
        running.processes[0].process.kill()
    assert running.failure == "the clients failed: exit code -9"


def test_the_error_names_a_node_without_the_driver(monkeypatch: pytest.MonkeyPatch) -> None:
    run_on_nodes(monkeypatch, sys.executable, "-c", "input(); import missing_driver")
    with (
        pytest.raises(ClusterError, match="could not start") as caught,
        Clients([ClientProcess([WEB], NODE)]) as running,
    ):
        running.failed_from_the_start()
    assert (caught.value.where, "missing_driver" in caught.value.why) == ("db1", True)


def test_a_process_that_exits_before_reading_its_request_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    run_on_nodes(monkeypatch, "sh", "-c", "echo no route >&2; exit 255")
    with (
        Clients([ClientProcess([{**WEB, "name": "x" * 200_000}], NODE)]) as running,
        pytest.raises(ClusterError) as raised,
    ):
        running.failed_from_the_start()
    assert raised.value.why == "no route"


def test_the_clock_offset_comes_from_the_fastest_message(monkeypatch: pytest.MonkeyPatch) -> None:
    clock, now = Clock(), iter([1000.5, 1001.1, 1002.9])
    monkeypatch.setattr(time, "time", lambda: next(now))
    assert [round(clock.to_local_time(at), 6) for at in (500.0, 501.0, 502.0)] == [1000.5, 1001.1, 1002.1]
