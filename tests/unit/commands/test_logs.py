"""`cluster logs` says so if nothing matches, and suggests the service that was probably meant."""

from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.operations.logs import journals
from cluster_cli.operations.logs.record import Record

TOPOLOGY = """
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {web1: {address: 10.0.0.1}}
web: {shop: {nodes: [web1]}}
"""
RECORD = Record("2026-01-01T00:00:00", "web1", "sshd", "info", "0", "sshd", "1", "hello")


@pytest.mark.parametrize(
    ("args", "records", "messages"),
    [
        ("-s ngnix", [], ["no log records match service ngnix since -10min", 'did you mean "nginx"?']),
        ("-s tomcat", [], ["no log records match", "choose from: "]),
        ("-s nginx.service -n web1 -o json", [], ["nginx.service on web1", "--since"]),
        ("-s ngnix -s sshd", [RECORD], ['did you mean "nginx"?']),
        ("-s ngnix -f", [], ['did you mean "nginx"?']),
        ("-s sshd", [RECORD], []),
    ],
)
def test_missing_records_are_explained_on_stderr(
    args: str, records: list[Record], messages: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(journals, "read", lambda *_: records)
    monkeypatch.setattr(journals, "follow", lambda *_: iter(records))
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    result = CliRunner().invoke(cluster, ["logs", str(tmp_path), *args.split()], obj=Session())
    assert (result.exit_code, len(result.stdout.splitlines())) == (0, len(records))
    for line, message in zip(result.stderr.splitlines(), messages, strict=True):
        assert message in line


def run_logs(folder: Path, monkeypatch: pytest.MonkeyPatch, args: str) -> Result:
    monkeypatch.setenv("XDG_STATE_HOME", str(folder / "state"))
    monkeypatch.setattr(journals, "read", lambda *_: [RECORD, replace(RECORD, message="Hello, you", pid="2")])
    (folder / "topology.yml").write_text(TOPOLOGY)
    return CliRunner().invoke(cluster, ["logs", str(folder), *args.split()], obj=Session())


@pytest.mark.parametrize(
    ("args", "number"), [("", 2), ("-w HELLO", 2), ("-w hello -w you", 1), ("--field pid=1", 1), ("-w hell", 0)]
)
def test_journals_are_searched_and_counted(
    args: str, number: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert len(run_logs(tmp_path, monkeypatch, args).stdout.splitlines()) == number
    counts = run_logs(tmp_path, monkeypatch, f"{args} --count").stdout.split()
    assert counts == ([str(number), "web1", "sshd"] if number else [])


@pytest.mark.parametrize(
    ("args", "message"),
    [
        ("-w ...", "has no word"),
        ("--field sevrity=err", 'no field "sevrity"'),
        ("--field severity=error", "not a severity"),
        ("--field pid", "has no value"),
        ("--count -f", "cannot be combined"),
        ("--refill --since -1d", "always sends all logs"),
        ("--refill", "has no log index"),
    ],
)
def test_impossible_searches_are_refused(
    args: str, message: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert message in str(run_logs(tmp_path, monkeypatch, args).exception)
