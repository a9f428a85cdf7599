"""Metrics of services, computed from command output and health checks."""

import hashlib
import http.server
import json
import os
import socket
import threading
from pathlib import Path

import pytest

from cluster_node.base.metrics import Sample
from cluster_node.node_exporter import backends, certificates, databases, managed_files, metrics, runs, system


def collect_rows(name: str, argument: object, monkeypatch: pytest.MonkeyPatch, output: str) -> list[Sample]:
    monkeypatch.setattr(system, "command_output", lambda *_, **__: output)
    return list(getattr(system, name)(argument))


def test_each_unit_has_a_metric(monkeypatch: pytest.MonkeyPatch) -> None:
    units = [{"name": "haproxy", "balances": True}, {"name": "ssh", "balances": False}]
    units.append({"name": "cluster-lvs", "balances": True})
    output = """haproxy.service   loaded    failed   failed  HAProxy
old.timer         loaded    failed   failed  What was once
ssh.service       loaded    active   running OpenBSD Secure Shell server
sshd.service      not-found inactive dead    sshd.service
cluster-lvs.service loaded  reloading reload It waits for the clients of a drained server
"""
    assert collect_rows("unit_rows", units, monkeypatch, output) == [
        ("unit_active", {"unit": "haproxy", "balances": "yes"}, 0),
        ("unit_active", {"unit": "ssh", "balances": "no"}, 1),
        ("unit_active", {"unit": "cluster-lvs", "balances": "yes"}, 1),
        ("unit_failed", {"unit": "haproxy"}, 1),
        ("unit_failed", {"unit": "old.timer"}, 1),
    ]
    assert collect_rows("unit_rows", [units[1]], monkeypatch, "") == []  # systemctl printed nothing
    stopped = collect_rows("unit_rows", [units[1]], monkeypatch, "haproxy.service loaded active running HAProxy\n")
    assert stopped == [("unit_active", {"unit": "ssh", "balances": "no"}, 0)]


@pytest.mark.parametrize(
    ("output", "synchronised"),
    [
        ("7F7F0101,,10,0,0.0000001,0.1,0.1,0,0,0,0,0,1.0,Normal\n", 1),
        ("7F7F0101,,0,0,0.5,0.1,0.1,0,0,0,0,0,1.0,Not synchronised\n", 0),
        ("", 0),
    ],
)
def test_a_clock_without_state_is_not_synchronised(
    monkeypatch: pytest.MonkeyPatch, output: str, synchronised: int
) -> None:
    assert collect_rows("clock_rows", True, monkeypatch, output)[0] == ("clock_synchronised", {}, synchronised)


def test_each_virtual_ip_is_reported_as_held_or_not(monkeypatch: pytest.MonkeyPatch) -> None:
    output = '[{"addr_info": [{"local": "192.0.2.100"}]}]'
    samples = collect_rows("virtual_ip_rows", ["192.0.2.100", "192.0.2.101"], monkeypatch, output)
    assert [value for _, _, value in samples] == [1, 0]
    assert collect_rows("virtual_ip_rows", ["192.0.2.100"], monkeypatch, "") == []


def test_invalid_run_records_produce_no_metrics(tmp_path: Path) -> None:
    path = tmp_path / "runs.json"
    assert runs.rows(str(path)) == []
    labels = {"run": "1", "verb": "up", "about": "", "who": "eva@desk", "result": "ok"}
    finished = {**labels, "started": "2026-05-04T00:00:00+00:00", "seconds": 12.5, "changed": 3, "code": 0}
    killed = finished | {"run": "2", "seconds": None, "who": "e\nva\t@desk"}
    path.write_text(json.dumps([finished, killed]))
    assert runs.rows(str(path)) == [
        ("run_started_timestamp_seconds", labels, "1777852800"),
        ("run_changed", {"run": "1"}, 3),
        ("run_seconds", {"run": "1"}, 12.5),
        ("run_started_timestamp_seconds", labels | {"run": "2"}, "1777852800"),
        ("run_changed", {"run": "2"}, 3),
    ]
    for text in ("[", "{}", "[1]", '[{"run": "1"}]', json.dumps([finished | {"seconds": "x"}])):
        path.write_text(text)
        assert runs.rows(str(path)) == []


class Site(http.server.BaseHTTPRequestHandler):
    """A website that responds with 204 for its own host name, and with 404 for other names."""

    def do_GET(self) -> None:
        self.send_response(204 if self.headers["Host"] == "shop.example.com" else 404)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        """Log nothing."""


def test_a_server_is_up_if_it_gives_the_expected_response() -> None:
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Site)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with socket.create_server(("127.0.0.1", 0)) as closed:
        closed_port = closed.getsockname()[1]
    site = {"backend": "shop", "address": "127.0.0.1", "port": server.server_port, "path": "/", "expect": 204}
    servers = [
        {**site, "name": "web1", "check": "http", "host": "shop.example.com"},
        {**site, "name": "web2", "check": "http", "host": ""},
        {**site, "name": "web3", "check": "tcp", "host": ""},
        {**site, "name": "web4", "check": "tcp", "host": "", "port": closed_port},
    ]
    try:
        samples = list(backends.reachability_rows(servers))
    finally:
        server.shutdown()
        server.server_close()
    assert [(name, labels["server"], up) for name, labels, up in samples] == [
        ("backend_server_up", "web1", 1),
        ("backend_server_up", "web2", 0),
        ("backend_server_up", "web3", 1),
        ("backend_server_up", "web4", 0),
    ]


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        (
            {"wsrep_cluster_status": "non-Primary", "wsrep_cluster_size": "1"},
            {"database_quorum": 0, "database_members": "1"},
        ),
        ({"io": "Yes", "sql": "No", "lag": "None", "waits": "0"}, {"database_replication_running": 0}),
        (
            {"io": "Yes", "sql": "Yes", "lag": "7"},
            {"database_replication_running": 1, "database_lag_seconds": "7"},
        ),
        (
            {"io": "", "sql": "", "lag": "", "waits": "1", "rpl_semi_sync_master_clients": "2"},
            {"database_acknowledging_replicas": "2"},
        ),
        (
            {"members": "3", "unreachable": "2", "member_state": "ONLINE"},
            {"database_quorum": 0, "database_members": 1},
        ),
        ({}, {}),
    ],
)
def test_a_database_state_is_converted_to_metrics(state: dict[str, str], expected: dict[str, object]) -> None:
    assert dict(databases.metrics_from_state(state)) == expected


class HealthCheck(http.server.BaseHTTPRequestHandler):
    """A database health check ("doorbell") that responds with 503 and reports stopped replication."""

    def do_GET(self) -> None:
        self.send_response(503)
        self.end_headers()
        self.wfile.write(b"io Yes\nsql No\nlag None\n")

    def log_message(self, *_: object) -> None:
        """Log nothing."""


def test_the_health_check_of_a_database_is_read() -> None:
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), HealthCheck)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    address = {"address": "127.0.0.1", "port": server.server_port}
    try:
        assert databases.query_health_check(address, "/read") == (503, {"io": "Yes", "sql": "No", "lag": "None"})
    finally:
        server.shutdown()
        server.server_close()
    assert databases.query_health_check(address, "/read") == (0, {})


@pytest.mark.parametrize("output", [b"", b"HTTP/1.0", b"what?\r\n\r\n"])
def test_an_invalid_response_is_ignored(output: bytes) -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def respond() -> None:
            with listener.accept()[0] as client:
                client.recv(100)
                client.sendall(output)

        threading.Thread(target=respond, daemon=True).start()
        assert databases.query_health_check(
            {"address": "127.0.0.1", "port": listener.getsockname()[1]}, "/read"
        ) == (0, {})


def metrics_of_files(record: Path, files: dict[Path, bytes], digests: dict[Path, bytes]) -> list[Sample]:
    """Write `files` and return their metrics. `digests` has the contents that `cluster` last wrote to them."""
    for path, content in files.items():
        path.write_bytes(content)
    recorded = {str(path): hashlib.sha256(content).hexdigest() for path, content in digests.items()}
    record.write_text(json.dumps(recorded))
    return list(managed_files.rows(str(record)))


def test_changed_files_are_reported_by_name(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(managed_files, "EXCLUSIVE_DIRS", (f"{tmp_path}/etc/",))
    (tmp_path / "etc").mkdir()
    same, other, gone, elsewhere = (tmp_path / name for name in ("etc/same", "etc/other", "etc/gone", "elsewhere"))
    record, recorded = tmp_path / "files.json", {same: b"a", other: b"b", gone: b"c", elsewhere: b"d"}
    assert metrics_of_files(record, {same: b"a", other: b"b", elsewhere: b"x"}, recorded) == [
        ("files_changed", {}, 0)
    ]
    expected = [("files_changed", {}, 1), ("file_changed", {"path": str(other)}, 1)]
    assert metrics_of_files(record, {other: b"B"}, recorded) == expected
    assert metrics_of_files(record, {other: b"b"}, recorded) == [("files_changed", {}, 0)]
    assert list(managed_files.rows(str(tmp_path / "nothing"))) == []


def test_files_are_checked_after_a_run_and_periodically(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    record, metrics_file = tmp_path / "files.json", tmp_path / "output"
    checks: list[str] = []
    monkeypatch.setattr(
        managed_files, "rows", lambda path: checks.append(path) or [("files_changed", {}, len(checks))]
    )

    def value_after_update(*, now: float, written: float | None = None) -> str:
        if written is not None:
            os.utime(metrics_file, (written, written))
        monkeypatch.setattr(metrics.time, "time", lambda: now)
        managed_files.update(str(record), str(metrics_file), 60)
        return metrics_file.read_text().split()[-1]

    assert value_after_update(now=0) == "1", "cluster has not written the record yet"
    record.write_text("{}")
    os.utime(record, (1000, 1000))
    assert value_after_update(written=999, now=1001) == "2"
    assert value_after_update(written=1001, now=1060) == "2"
    assert value_after_update(written=1001, now=1061) == "3"
    assert value_after_update(written=1061, now=1060) == "4", "the clock was set back"


def test_a_file_that_was_read_during_a_run_is_checked_again_at_once(tmp_path, monkeypatch):
    record, managed, output = tmp_path / "files.json", tmp_path / "managed", tmp_path / "output"
    monkeypatch.setattr(managed_files, "EXCLUSIVE_DIRS", (str(tmp_path),))
    managed.write_text("new")
    for digest, changed in (("the old digest", 1), (managed_files.file_digest(str(managed)), 0)):
        record.write_text(json.dumps({str(managed): digest}))
        os.utime(record, (1000, 1000))  # the run ended before the first check wrote its result
        managed_files.update(str(record), str(output), 60)
        assert f"cluster_files_changed {changed}" in output.read_text()


def test_certificates_are_read_after_a_change_and_periodically(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder, metrics_file, calls = tmp_path / "certificates", tmp_path / "output", []
    monkeypatch.setattr(
        certificates, "validity_periods", lambda paths, _: calls.append(paths) or {paths[0]: (len(calls), 9)}
    )

    def text_after_update(*, written: float | None = None, now: float | None = None) -> str:
        if written is not None:
            os.utime(metrics_file, (written, written))
        monkeypatch.setattr(metrics.time, "time", lambda: now)
        certificates.update(str(folder), str(metrics_file))
        return metrics_file.read_text()

    assert text_after_update(now=0) == ""
    assert calls == []
    certificate = folder / "web" / "cert.pem"
    certificate.parent.mkdir(parents=True)
    certificate.write_text("one")
    changed_at = certificate.stat().st_ctime
    assert 'not_before_seconds{certificate="web"} 1' in text_after_update(
        written=changed_at - 1, now=changed_at + 1
    )
    assert calls == [[str(certificate)]]
    assert '{certificate="web"} 1' in text_after_update(written=changed_at + 1, now=changed_at + 2)
    assert '{certificate="web"} 2' in text_after_update(written=changed_at + 1, now=changed_at + 1000)
    assert '{certificate="web"} 3' in text_after_update(written=changed_at + 2, now=changed_at + 1), (
        "the clock was set back"
    )
    monkeypatch.setattr(certificates, "validity_periods", lambda *_: {})
    assert '{certificate="web"} 3' in text_after_update(written=changed_at + 1, now=changed_at + 1000), (
        "the command timed out"
    )
    certificate.unlink()
    assert text_after_update(written=changed_at - 1, now=changed_at + 2) == ""


def test_certificates_that_are_no_longer_listed_are_not_reported(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """Such certificates stay on disk but are not renewed, so an expiry alert for them would never clear."""
    monkeypatch.setattr(certificates, "validity_periods", lambda paths, _: dict.fromkeys(paths, (1, 2)))
    for name in ("monitoring", "edge-secure"):
        (tmp_path / "all" / name).mkdir(parents=True)
        (tmp_path / "all" / name / "cert.pem").touch()
    reported = {}
    for listed in ([], ["monitoring"]):
        file = tmp_path / f"{len(listed)}.prom"
        certificates.update(str(tmp_path / "all"), str(file), listed)
        reported[len(listed)] = "edge-secure" in file.read_text(), "monitoring" in file.read_text()
    assert reported == {0: (True, True), 1: (False, True)}
