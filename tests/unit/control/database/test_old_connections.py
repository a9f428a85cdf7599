"""Tests for closing the database connections that old haproxy processes still have open after a reload."""

import os
import subprocess
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.control.database.old_connections import close_old_connections
from cluster_cli.nodes import ssh

MASTER = """#!/bin/sh
# Replies like the master process of haproxy 2.6, and records all other commands.
commands=$(cat)
case $commands in
'show proc')
    printf '%s\\n' '#<PID> <type>' '7 master 2' '# workers' '90 worker 0' '# old workers' '80 worker 1' ;;
'@!80 show sess')
    echo '0x55a0: proto=tcpv4 src=10.0.0.9:4120 fe=main-write be=main-write srv=db1 ts=00 age=6s'
    echo '0x55b0: proto=tcpv4 src=10.0.0.9:4121 fe=main-write be=main-write srv=db10 ts=00 age=6s'
    echo '0x55c0: proto=tcpv4 src=10.0.0.9:4122 fe=main-read be=main-read srv=db1 ts=00 age=6s' ;;
*) echo "$commands" >>"$NOTES" ;;
esac
"""


def test_only_old_connections_to_the_server_are_closed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "socat").write_text(MASTER)
    (tmp_path / "socat").chmod(0o755)
    notes = tmp_path / "notes"
    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "NOTES": str(notes)}

    def run(_host: Any, command: str, **_: Any) -> None:
        subprocess.run(["sh", "-c", command], env=env, check=True)

    monkeypatch.setattr(ssh, "on_all", lambda hosts, work: [work(host) for host in hosts])
    monkeypatch.setattr(ssh, "run", run)
    close_old_connections(["lb1"], "main-write", "db1")  # type: ignore[list-item]
    assert notes.read_text().split("\n") == ["prompt", "@!80 shutdown session 0x55a0", "quit", ""]
