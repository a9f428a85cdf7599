"""After a full disk, a sender reads the journal again from before its last queued records."""

import os
from types import SimpleNamespace

import pytest

from cluster_node.logs import recovery


@pytest.mark.parametrize(("queued", "until"), [((), 8940), ((5000, 8999), 4940)], ids=["up to date", "behind"])
def test_the_lost_position_is_set_before_the_last_queued_records(tmp_path, monkeypatch, queued, until):
    position = tmp_path / "journal"
    position.touch()
    os.utime(position, (9000, 9000))
    (tmp_path / "logs_mon1.00000002").write_bytes(b"".join(b"+ttGenTime:2:4:%d:\n" % each for each in queued))
    monkeypatch.setattr(
        recovery.subprocess, "run", lambda words, **_: SimpleNamespace(stdout=f"line\n-- cursor: {words[-1]}\n")
    )
    recovery.restore_position(tmp_path)
    assert position.read_text() == f"--until=@{until}"


@pytest.mark.parametrize(("files", "free_files", "full"), [(1000, 0, True), (1000, 500, False), (0, 0, False)])
def test_a_disk_without_inodes_is_full(tmp_path, monkeypatch, files, free_files, full):
    disk = SimpleNamespace(f_bavail=1 << 20, f_frsize=4096, f_files=files, f_favail=free_files)
    monkeypatch.setattr(recovery.os, "statvfs", lambda _: disk)
    assert recovery.is_full(tmp_path) == full


@pytest.mark.parametrize(("size", "killed"), [(b"1:0", []), (b"2:31", [7])])
def test_a_sender_with_a_backlog_is_killed_instead_of_stopped(tmp_path, monkeypatch, size, killed):
    (tmp_path / "logs_mon1.qi").write_bytes(b"+iQueueSize:2:1:0:\n")
    (tmp_path / "logs_mon2.qi").write_bytes(b"+iQueueSize:2:%s:\n" % size)
    found = []
    monkeypatch.setattr(recovery, "DRAIN_SECONDS", 0)
    monkeypatch.setattr(recovery.os, "kill", lambda pid, _: found.append(pid))
    monkeypatch.setattr(recovery.sys, "argv", ["log-recovery", "stop", str(tmp_path), "7"])
    recovery.main()
    assert found == killed
