import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.logs import receivers
from cluster_cli.operations.logs.query import Query
from cluster_cli.operations.logs.receivers import deduplicate
from cluster_cli.operations.logs.record import Record

HOST = Host(name="mon1", address="10.0.0.1", groups=(), vars={"ansible_become": False})
LOGIN = Record("2026-11-27T14:03:27.000001+00:00", "web1", "ssh", "notice", "0", "sshd", "1262", "session opened")


def test_a_record_that_was_sent_again_is_shown_once():
    other = replace(LOGIN, node="web2")
    assert list(deduplicate([LOGIN, other, LOGIN])) == [LOGIN, other]


def test_equal_lines_of_a_file_are_all_shown():
    line = replace(LOGIN, pid="-")
    assert list(deduplicate([line, line])) == [line, line]


def test_a_unicode_line_separator_does_not_end_a_message(monkeypatch: pytest.MonkeyPatch) -> None:
    line = f"{LOGIN.at} web1 shop info 0 shop[1]: one\u2028two\n"
    monkeypatch.setattr(ssh, "run", lambda *_, **__: ssh.CommandResult("mon1", 0, line, ""))
    assert [record.message for record in receivers.read([HOST], Query(), print)] == ["one\u2028two"]


def test_a_receiver_that_is_not_installed_yet_is_skipped(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    process = subprocess.run(
        [sys.executable, "-I", tmp_path / "logs"], capture_output=True, text=True, check=False
    )
    monkeypatch.setattr(
        ssh, "run", lambda *_, **__: ssh.CommandResult("mon1", process.returncode, "", process.stderr)
    )
    assert receivers.read([HOST], Query(), print) is None


def test_following_fails_when_no_receiver_remains(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ssh, "argv", lambda _: ["false"])
    with pytest.raises(ClusterError, match="no log receiver"):
        list(receivers.follow([HOST], Query(follow=True), print))
