"""A full disk can make a log sender lose its position in the journal.

The sender then reads the journal again, starting shortly before the last records that it queued.
"""

import os
from types import SimpleNamespace

import pytest

from cluster_node.logs import recovery


@pytest.mark.parametrize(("queued", "until"), [((), 8940), ((5000, 8999), 4940)], ids=["up to date", "behind"])
def test_a_lost_position_is_reset_to_before_the_last_queued_records(tmp_path, monkeypatch, queued, until):
    position = tmp_path / "journal"
    position.touch()
    os.utime(position, (9000, 9000))
    (tmp_path / "logs_mon1.00000002").write_bytes(
        b"".join(b"+ttGenTime:2:4:%d:\n" % timestamp for timestamp in queued)
    )
    monkeypatch.setattr(
        recovery.subprocess, "run", lambda args, **_: SimpleNamespace(stdout=f"line\n-- cursor: {args[-1]}\n")
    )
    recovery.restore_position(tmp_path)
    assert position.read_text() == f"--until=@{until}"


@pytest.mark.parametrize(("files", "free_files", "full"), [(1000, 0, True), (1000, 500, False), (0, 0, False)])
def test_a_disk_without_free_inodes_is_full(tmp_path, monkeypatch, files, free_files, full):
    disk = SimpleNamespace(f_bavail=1 << 20, f_frsize=4096, f_files=files, f_favail=free_files)
    monkeypatch.setattr(recovery.os, "statvfs", lambda _: disk)
    assert recovery.is_full(tmp_path) == full
