"""Tests of the transfer of files from a backup node."""

import subprocess
import time

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.backups import file_steps

BACKUP_NODE = Host("bak1", "10.0.0.9", (), {})
PIPE = subprocess.PIPE


def transfer(monkeypatch, sender, receiver):
    """Stream the output of one shell command to another one."""
    sender_process = subprocess.Popen(["sh", "-c", sender], stdout=PIPE, stderr=PIPE)
    monkeypatch.setattr(file_steps, "start_piped", lambda *_, **__: sender_process)
    file_steps.stream_backup(
        BACKUP_NODE, "web", "copy1", subprocess.Popen(["sh", "-c", receiver], stdin=PIPE, stderr=PIPE)
    )


def test_all_data_arrives(monkeypatch, tmp_path):
    transfer(monkeypatch, "head -c 3000000 /dev/zero", f"cat > {tmp_path}/copy")
    assert (tmp_path / "copy").stat().st_size == 3_000_000


@pytest.mark.parametrize("sender", ["exec sleep 30", "exec cat /dev/zero"])
def test_the_transfer_stops_when_the_receiver_fails(monkeypatch, sender):
    start = time.monotonic()
    with pytest.raises(ClusterError) as caught:
        transfer(monkeypatch, sender, "echo it is in use >&2; exit 1")
    assert caught.value.why == "it is in use"
    assert time.monotonic() - start < 20


def test_the_error_of_the_sender_is_reported(monkeypatch):
    with pytest.raises(ClusterError) as caught:
        transfer(monkeypatch, "echo the repository is damaged >&2; exit 1", "cat > /dev/null")
    assert caught.value.why == "the repository is damaged"
