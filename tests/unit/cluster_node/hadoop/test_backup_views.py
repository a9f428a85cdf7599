"""What a backup of HDFS learns from fsck, and which snapshots it may delete."""

import os
import time

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.hadoop import fsck, views

REPORT = """FSCK started by hdfs (auth:SIMPLE) from /127.0.0.1 for path / at Sat Jan 09 17:54:40 UTC 2027

/ <dir>
/data/a b 3 bytes, replicated: replication=1, 1 block(s):  OK
/data/new
line 8 bytes, replicated: replication=1, 1 block(s):  MISSING 1 blocks of total size 8 B
/data/well 8 bytes, replicated: replication=1, 1 block(s):  OK
/open 6 bytes, replicated: replication=1, 1 block(s), OPENFORWRITE:  OK
FSCK ended at Sat Jan 09 17:54:40 UTC 2027 in 9 milliseconds
"""


def test_open_and_damaged_files_are_found() -> None:
    assert fsck.parse(REPORT.splitlines(keepends=True)) == ({"/open"}, {"/data/new\nline"})


def test_a_report_that_breaks_off_is_not_taken_for_a_healthy_one() -> None:
    with pytest.raises(RefusedError, match="did not list all"):
        fsck.parse(REPORT.splitlines(keepends=True)[:4])


def test_only_the_snapshots_of_ended_backups_are_abandoned() -> None:
    now, ended = int(time.time()), 2**23
    assert views.is_abandoned(f"cluster-backup.n1.{ended}.{now}.temporary", "n1")
    assert views.is_abandoned(f"cluster-backup.n2.{os.getpid()}.{now - 8 * 86400}", "n1")
    assert not views.is_abandoned(f"cluster-backup.n1.{os.getpid()}.{now}", "n1")
    assert not views.is_abandoned(f"cluster-backup.n2.{ended}.{now}", "n1")
    assert not views.is_abandoned("before-migration", "n1")
