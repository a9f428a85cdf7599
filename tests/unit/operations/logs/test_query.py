"""Tests for log queries, the format of log records, and filters."""

import json
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes import ssh
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.logs import journals, receivers
from cluster_cli.operations.logs.query import Query
from cluster_cli.operations.logs.record import Record, parse_journal_entry, parse_receiver_line

LINE = "2026-01-31T12:00:00.000001+00:00 web1 nginx info 33 nginx[12]: GET / [200]"


def test_a_line_from_a_receiver_is_shown_in_journalctl_format() -> None:
    record = parse_receiver_line(LINE + "\n")
    assert record
    assert record.as_text() == "2026-01-31T12:00:00.000001+00:00 web1 nginx[12]: GET / [200]"
    assert json.loads(record.as_json()) == {
        "schema_version": 1,
        "at": "2026-01-31T12:00:00.000001+00:00",
        "node": "web1",
        "service": "nginx",
        "severity": "info",
        "uid": "33",
        "speaker": "nginx",
        "pid": "12",
        "message": "GET / [200]",
    }


def test_records_without_a_pid_are_shown_without_one() -> None:
    record = parse_receiver_line("2026-01-31T12:00:00.000001+00:00 web1 kernel info - kernel[-]: up")
    assert record
    assert record.as_text().endswith(" web1 kernel: up")


@pytest.mark.parametrize("line", ["", "nonsense", "cluster-log-receiver is not receiving logs", "a b c d e f"])
def test_invalid_records_are_ignored(line: str) -> None:
    assert parse_receiver_line(line) is None


@pytest.mark.parametrize(
    ("fields", "service"),
    [
        ({"_SYSTEMD_UNIT": "nginx.service"}, "nginx"),
        ({"_SYSTEMD_UNIT": "cluster-backup@main.service"}, "cluster-backup"),
        ({"_SYSTEMD_UNIT": "init.scope", "UNIT": "nginx.service"}, "nginx"),
        ({"_SYSTEMD_UNIT": "init.scope"}, "systemd"),
        ({"_SYSTEMD_UNIT": "init.scope", "UNIT": "sysinit.target"}, "systemd"),
        ({"_SYSTEMD_UNIT": "apache2.service"}, "apache2"),
        ({"_SYSTEMD_UNIT": "php8.2-fpm.service"}, "php8.2-fpm"),
        ({"_SYSTEMD_UNIT": "cluster-firewall-way-back-128-3544420925499.service"}, "cluster-firewall-way-back"),
        ({"_SYSTEMD_UNIT": "run-r3fa.service"}, "run"),
        ({"_SYSTEMD_UNIT": "session-12.scope"}, "session"),
        ({"_TRANSPORT": "kernel"}, "kernel"),
        ({"_SYSTEMD_UNIT": "../../etc.service"}, "other"),
        ({}, "other"),
    ],
)
def test_the_service_of_a_record_is_its_unit(fields: dict[str, str], service: str) -> None:
    assert parse_journal_entry("a", {"__REALTIME_TIMESTAMP": "1", **fields}).service == service


@pytest.mark.parametrize("priority", ["", "high", "9", None, ["3", "4"]])
def test_a_journal_entry_with_unusual_fields_is_read(priority: object) -> None:
    """An invalid priority or a list of messages causes no error. Any program can write these to the journal."""
    record = parse_journal_entry(
        "a", {"__REALTIME_TIMESTAMP": "1", "PRIORITY": priority, "MESSAGE": ["one", [104, 105]]}
    )
    assert (record.severity, record.message) == ("info", "one hi")


def test_journal_entries_may_have_bytes_and_lack_fields() -> None:
    record = parse_journal_entry("a", {"__REALTIME_TIMESTAMP": "1769860800000001", "MESSAGE": [104, 105, 255]})
    assert record == Record(
        "2026-01-31T12:00:00.000001+00:00", "a", "other", "info", "-", "-", "-", "hi\N{REPLACEMENT CHARACTER}"
    )


def test_queries_are_quoted() -> None:
    query = Query(nodes=("a",), services=("x; reboot",), since="-1h", until="now", security=True)
    assert query.receiver_command() == (
        "python3 -I /usr/local/lib/cluster/logs --since='-1h' --until='now' --node='a' "
        "--service='x; reboot' --security"
    )
    assert query.journal_command().endswith(" --since='-1h' --until='now' -u 'x; reboot' --facility=auth,authpriv")


def test_long_messages_are_requested_from_the_journal() -> None:
    assert "--all" in Query().journal_command().split()


def hosts(*names: str) -> list[Any]:
    return [SimpleNamespace(name=name) for name in names]


def fake_ssh_run(replies: dict[str, CommandResult]) -> Callable[..., CommandResult]:
    return lambda host, _command, **_options: replies[host.name]


def test_the_next_receiver_is_used_if_one_fails(monkeypatch: pytest.MonkeyPatch) -> None:
    failure = CommandResult("m1", 3, "", "cluster-log-receiver is not receiving logs\n")
    monkeypatch.setattr(ssh, "run", fake_ssh_run({"m1": failure, "m2": CommandResult("m2", 0, LINE + "\n", "")}))
    messages: list[str] = []
    records = receivers.read(hosts("m1", "m2"), Query(), messages.append)
    assert records is not None
    assert [record.node for record in records] == ["web1"]
    assert messages == ["# m1 is not available: cluster-log-receiver is not receiving logs"]
    monkeypatch.setattr(ssh, "run", fake_ssh_run({"m1": failure, "m2": CommandResult("m2", 255, "", "no route")}))
    assert receivers.read(hosts("m1", "m2"), Query(), messages.append) is None


def test_an_invalid_time_is_a_usage_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ssh, "run", fake_ssh_run({"m1": CommandResult("m1", 2, "", "'soon' is not a time")}))
    with pytest.raises(ClusterError) as caught:
        receivers.read(hosts("m1"), Query(since="soon"), lambda _: None)
    assert caught.value.code == Exit.USAGE


def test_journals_are_merged_and_unreachable_nodes_are_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    row = {"_SYSTEMD_UNIT": "x.service", "MESSAGE": "hello"}
    early, late = ({**row, "__REALTIME_TIMESTAMP": str(at)} for at in (1, 2))
    replies = {
        "a": CommandResult("a", 0, json.dumps(late) + "\n", ""),
        "b": CommandResult("b", 0, json.dumps(early) + "\n", ""),
        "c": CommandResult("c", 255, "", "no route\n"),
    }
    monkeypatch.setattr(ssh, "run", fake_ssh_run(replies))
    messages: list[str] = []
    assert [record.node for record in journals.read(hosts("a", "b", "c"), Query(), messages.append)] == ["b", "a"]
    assert messages == ["# c: no route"]
    with pytest.raises(ClusterError) as caught:
        journals.read(hosts("c"), Query(), messages.append)
    assert caught.value.code == Exit.UNREACHABLE


def test_until_conflicts_with_follow(tmp_path: Path) -> None:
    from cluster_cli.commands.logs import command

    result = CliRunner().invoke(
        command, ["-C", str(tmp_path), "-f", "--until", "now"], obj=SimpleNamespace(json=0)
    )
    assert isinstance(result.exception, ClusterError)
