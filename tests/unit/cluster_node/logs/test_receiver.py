"""The log receiver runs while there is enough free space, and removes old logs."""

import os
import re
import socket
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ed25519
from cryptography.hazmat.primitives.serialization import Encoding

from cluster_node.logs.receiver import free_space, port, rsyslog
from cluster_node.logs.receiver.retention import StoredLogs

MIB = 2**20


def disk(free: int, size: int, inodes: int = 1000) -> SimpleNamespace:
    return SimpleNamespace(
        f_bavail=free * MIB // 4096, f_frsize=4096, f_blocks=size * MIB // 4096, f_files=9999, f_favail=inodes
    )


@pytest.mark.parametrize(
    ("found", "why"),
    [
        (disk(300, 10_000), ""),
        (disk(200, 10_000), "/x has 200 MiB of free space, and 256 MiB are reserved"),
        (disk(10, 64), ""),
        (disk(5, 64), "/x has 5 MiB of free space, and 6 MiB are reserved"),
        (disk(300, 10_000, inodes=3), "/x has 3 free inodes"),
    ],
)
def test_low_free_space_is_reported(monkeypatch: pytest.MonkeyPatch, found: SimpleNamespace, why: str) -> None:
    monkeypatch.setattr(os, "statvfs", lambda _: found)
    assert free_space.first_shortage(["/x"], 256 * MIB) == why


def test_rsyslog_is_stopped_while_free_space_is_low(monkeypatch: pytest.MonkeyPatch) -> None:
    process = rsyslog.Rsyslog("x.conf")
    reasons, steps = iter(["", "", "full", "full", ""]), []
    child = SimpleNamespace(poll=lambda: None, terminate=lambda: steps.append("ended"), wait=lambda _: 0)

    def start() -> None:
        steps.append("started")
        process.process = child

    def shortage(*_: object) -> str:
        reason = next(reasons, None)
        if reason is None:
            process.stopping.set()
        return reason or ""

    monkeypatch.setattr(process, "start", start)
    monkeypatch.setattr(rsyslog, "first_shortage", shortage)
    monkeypatch.setattr(rsyslog, "INTERVAL", 0.001)
    notifications: list[bool] = []
    assert rsyslog.receive(process, StoredLogs({}, 0), 0, notifications.append) == 0
    assert steps == ["started", "ended", "started"]
    assert notifications[:5] == [True, True, False, False, True]


@pytest.mark.parametrize(("seconds", "accepted"), [(-86400, False), (30, False), (600, True), (None, True)])
def test_rsyslog_does_not_run_with_an_expired_certificate(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, seconds: int | None, accepted: bool
) -> None:
    """rsyslog is not started if its certificate has expired or is about to expire.

    Senders discard their queued logs if the receiver presents an expired certificate. `seconds` is the time until
    the certificate expires. If the certificate is unreadable (`seconds` is None), rsyslog is still started.
    """
    config, path = tmp_path / "receiver.conf", tmp_path / "my cert.pem"
    config.write_text(f'input(type="imrelp" tls.myCert="{path}")')
    if seconds is not None:
        key, name, now = ed25519.Ed25519PrivateKey.generate(), x509.Name([]), datetime.now(UTC)
        times = (now - timedelta(days=2), now + timedelta(seconds=seconds))
        certificate = x509.CertificateBuilder(name, name, key.public_key(), 1, *times).sign(key, None)
        path.write_bytes(certificate.public_bytes(Encoding.PEM))
    process, steps = rsyslog.Rsyslog(str(config)), []
    monkeypatch.setattr(process, "start", lambda: steps.append("started"))
    rsyslog.receive(process, StoredLogs({}, 0), 0, lambda value: steps.append(value) or process.stopping.set())
    assert steps == (["started", True] if accepted else [False])


def test_the_receiver_exits_if_rsyslog_exits(monkeypatch: pytest.MonkeyPatch) -> None:
    process = rsyslog.Rsyslog("x.conf")
    monkeypatch.setattr(rsyslog, "first_shortage", lambda *_: "")
    monkeypatch.setattr(process, "start", lambda: setattr(process, "process", SimpleNamespace(poll=lambda: 1)))
    assert rsyslog.receive(process, StoredLogs({}, 0), 0, print) == 1


def test_an_rsyslog_that_could_not_bind_is_restarted(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise rsyslog would run without its port, and the nodes' queues would fill up with no alert."""
    process, notifications = rsyslog.Rsyslog("x.conf"), []
    starts: list[int] = []

    def start() -> None:
        starts.append(len(notifications))
        process.process = SimpleNamespace(poll=lambda: None, terminate=lambda: None, wait=lambda _: 0)

    def report(accepted: bool) -> None:
        notifications.append(accepted)
        if len(notifications) == 2 * rsyslog.CLOSED_PORT_CHECKS + 1:
            process.stopping.set()

    monkeypatch.setattr(process, "start", start)
    monkeypatch.setattr(rsyslog, "first_shortage", lambda *_: "")
    # rsyslog fails to bind at its first two starts
    monkeypatch.setattr(rsyslog, "is_listening", lambda _: len(starts) > 2)
    monkeypatch.setattr(rsyslog, "INTERVAL", 0.001)
    assert rsyslog.receive(process, StoredLogs({}, 0), 0, report) == 0
    checks = rsyslog.CLOSED_PORT_CHECKS
    assert starts == [0, checks - 1, 2 * checks - 1]
    assert notifications == [True] * (checks - 1) + [False] * (checks + 1) + [True]


def test_the_configured_port_is_checked(tmp_path: Path) -> None:
    config = tmp_path / "receiver.conf"
    with socket.create_server(("127.0.0.1", 0)) as server:
        number = server.getsockname()[1]
        config.write_text(f'global()\ninput(type="imrelp" address="127.0.0.1" port="{number}" ruleset="receive"\n')
        assert port.is_listening(str(config))
        config.write_text(f'input(type="imrelp" address="127.0.0.2" port="{number}" ruleset="receive"\n')
        assert not port.is_listening(str(config))


# Stored logs.


@pytest.fixture
def weighed(tmp_path: Path) -> Callable[..., Path]:
    """Return a function that writes a file of a given size in KiB and a given age in days."""

    def write(name: str, kib: int, days: float) -> Path:
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(b"x" * kib * 1024)
        os.utime(path, (time.time() - days * 86400,) * 2)
        return path

    return write


def stored_logs(folder: Path, max_kib: int) -> Any:
    """Return stored logs whose total size is limited to `max_kib` KiB."""
    return StoredLogs({str(folder / "logs"): 30, str(folder / "security"): 180}, max_kib * 1024)


def remaining_files(folder: Path) -> list[str]:
    """Return the remaining files."""
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*.log*"))


def test_old_logs_of_removed_nodes_are_deleted(weighed: Callable[..., Path], tmp_path: Path) -> None:
    weighed("logs/gone/nginx.log-20260101.gz", 1, 31)
    weighed("logs/gone/nginx.log-20260102.gz", 1, 29)
    weighed("security/gone.log-20260101", 1, 31)
    weighed("security/gone.log-20250101", 1, 181)
    stored = stored_logs(tmp_path, 0)
    assert not stored.clean_up()
    assert remaining_files(tmp_path) == ["logs/gone/nginx.log-20260102.gz", "security/gone.log-20260101"]
    assert (stored.size, stored.removed_bytes) == (2048, 0)


def test_the_oldest_logs_are_removed_first_and_security_logs_last(
    weighed: Callable[..., Path], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    for day in (1, 2, 3):
        weighed(f"logs/a/nginx.log-2026010{9 - day}.gz", 100, day)
    weighed("logs/b/kernel.log", 4, 9)
    weighed("security/a.log-20260101", 100, 20)
    stored = stored_logs(tmp_path, 250)
    assert not stored.clean_up()
    assert remaining_files(tmp_path) == [
        "logs/a/nginx.log-20260108.gz",
        "logs/b/kernel.log",
        "security/a.log-20260101",
    ]
    assert (stored.size, stored.removed_bytes) == (204 * 1024, 200 * 1024)
    assert "removed the oldest 200 KiB" in capsys.readouterr().out
    assert not stored_logs(tmp_path, 90).clean_up()
    assert remaining_files(tmp_path) == ["logs/b/kernel.log"]


def test_a_large_file_is_rotated_early(weighed: Callable[..., Path], tmp_path: Path) -> None:
    weighed("logs/a/flood.log", 30, 0)
    weighed("logs/a/nginx.log", 4, 0)
    stored = stored_logs(tmp_path, 100)
    assert stored.clean_up()
    assert [re.sub(r"\d{14}", "TIME", name) for name in remaining_files(tmp_path)] == [
        "logs/a/flood.log-TIME",
        "logs/a/nginx.log",
    ]
    assert not stored.clean_up()
    assert stored.size == 34 * 1024


def test_the_largest_of_many_small_files_is_rotated_first(weighed: Callable[..., Path], tmp_path: Path) -> None:
    for number in range(30):
        weighed(f"logs/a/s{number}.log", 5 if number == 7 else 4, 0)
    stored = stored_logs(tmp_path, 110)
    for _ in range(9):
        stored.clean_up()
    assert stored.size <= 110 * 1024
    assert "logs/a/s7.log" not in remaining_files(tmp_path)
    assert len(remaining_files(tmp_path)) > 20


def test_rsyslog_reopens_its_files_after_an_early_rotation(monkeypatch: pytest.MonkeyPatch) -> None:
    process, notifications = rsyslog.Rsyslog("x.conf"), []
    monkeypatch.setattr(rsyslog, "first_shortage", lambda *_: "")
    monkeypatch.setattr(process, "start", lambda: setattr(process, "process", SimpleNamespace(poll=lambda: 1)))
    monkeypatch.setattr(process, "reopen_files", lambda: notifications.append("closed"))
    rsyslog.receive(process, SimpleNamespace(clean_up=lambda: True, folders=[]), 0, print)
    assert notifications == ["closed"]
