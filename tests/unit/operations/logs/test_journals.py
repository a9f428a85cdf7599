"""Logs that are read from the journals of the nodes."""

import json

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.logs import journals
from cluster_cli.operations.logs.query import Query

HOST = Host(name="web1", address="10.0.0.1", groups=(), vars={"ansible_become": False})


def test_a_unicode_line_separator_does_not_end_an_entry(monkeypatch: pytest.MonkeyPatch) -> None:
    entry = json.dumps({"__REALTIME_TIMESTAMP": "1", "MESSAGE": "one\u2028two"}, ensure_ascii=False)
    monkeypatch.setattr(ssh, "run", lambda *_, **__: ssh.CommandResult("web1", 0, f"{entry}\n", ""))
    assert [record.message for record in journals.read([HOST], Query(), print)] == ["one\u2028two"]


def test_following_fails_when_no_node_remains(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ssh, "argv", lambda _: ["false"])
    with pytest.raises(ClusterError, match="no journal"):
        list(journals.follow([HOST], Query(follow=True), print))
