"""A MySQL clone needs free disk space in addition to the data, and is aborted before the disk is full."""

import io
import tarfile
from pathlib import Path
from threading import Event, Thread
from types import SimpleNamespace

import pytest

from cluster_node.backup_source import mysql_clone
from cluster_node.base.errors import RefusedError


@pytest.fixture(autouse=True)
def folders(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(mysql_clone, "CLONE_DIR", str(tmp_path / "copy"))
    monkeypatch.setattr(mysql_clone, "DATA_DIR", str(tmp_path / "data"))


def test_copy_without_enough_space_is_refused() -> None:
    mysql_clone.check_space(1 << 30, (1 << 30) + mysql_clone.RESERVED_BYTES)
    with pytest.raises(RefusedError, match=r"1536 MB are needed, 1535 MB are free"):
        mysql_clone.check_space(1 << 30, (1 << 30) + mysql_clone.RESERVED_BYTES - 1)


def test_logs_are_not_copied(tmp_path: Path) -> None:
    for name in ("ibdata1", "binlog.000001", "shop/orders.ibd", "#innodb_temp/temp_1.ibt", "relay-bin.000002"):
        path = tmp_path / "data" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(b"x" * 65536)
    assert 2 * 65536 <= mysql_clone.needed_bytes() < 3 * 65536


def test_copy_is_aborted_before_the_disk_is_full(monkeypatch: pytest.MonkeyPatch) -> None:
    killed, statements = Event(), list[str]()
    observer = SimpleNamespace(execute=lambda sql: (statements.append(sql), killed.set()))
    usage = SimpleNamespace(free=mysql_clone.MIN_FREE_BYTES - 1)
    monkeypatch.setattr(mysql_clone.shutil, "disk_usage", lambda _: usage)
    worker = Thread(target=killed.wait, args=(10,))
    worker.start()
    with pytest.raises(RefusedError, match="127 MB are free"):
        mysql_clone.wait_for_clone(worker, observer, 42)  # type: ignore[arg-type]
    assert statements == ["KILL 42"]


def test_client_gets_data_while_the_copy_is_made(
    monkeypatch: pytest.MonkeyPatch, capfdbinary: pytest.CaptureFixture[bytes]
) -> None:
    """While MySQL makes the clone, the client receives empty tar entries, which keep the connection alive.

    The entries have the same name as the archive's last file, so that file overwrites them during unpacking.
    """
    monkeypatch.setattr(mysql_clone, "KEEPALIVE_SECONDS", 0.0)
    monkeypatch.setattr(mysql_clone.sys, "stdout", open(1, "w", closefd=False))  # noqa: SIM115
    worker = Thread(target=Event().wait, args=(0.7,))
    worker.start()
    mysql_clone.wait_for_clone(worker, SimpleNamespace(), 42)  # type: ignore[arg-type]
    output = capfdbinary.readouterr().out
    with tarfile.open(fileobj=io.BytesIO(output + b"\0" * 1024), mode="r:") as tar:
        files = [(info.name, info.size) for info in tar]
    assert len(files) >= 2
    assert set(files) == {(mysql_clone.SETTINGS_FILE, 0)}
