"""List the past runs of a cluster, newest first, as rows for a table or for JSON."""

from collections.abc import Iterable, Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.nodes.collect import collect_all
from cluster_cli.nodes.contact import SYSLOG_TAG
from cluster_cli.runs.history import chain, rundir
from cluster_cli.runs.history.chain import Head, Line
from cluster_cli.runs.history.journal import Record, read
from cluster_cli.runs.report.checks import verification_results

READ_HEADS_COMMAND = f"journalctl -q -o cat --no-pager -t {SYSLOG_TAG} _UID=0"


@dataclass(frozen=True)
class PastRun:
    """A past run. `code` and `seconds` are None if the run was killed or is still running.

    Attributes:
        command: The command line that caused the run. One command can cause several runs.
        login: The user who logged in, before sudo or su.
        from_address: The client address of that user's SSH session.
        terminal: The terminal of that session.
        recorded: Whether the run has a record in the history.
        kept: Whether the run's directory still exists.
    """

    run: str
    verb: str
    command: str
    started: str
    seconds: float | None
    code: int | None
    changed: int
    failed: int
    unreachable: int
    verify_passed: int
    verify_failed: int
    who: str
    login: str
    from_address: str
    terminal: str
    topology_sha256: str
    recorded: bool
    kept: bool


def list_runs(state: Path, limit: int | None = None) -> list[dict[str, Any]]:
    """Return the latest `limit` runs in the state directory as dictionaries, or all runs if `limit` is None."""
    folders = {run.name: run for run in rundir.newest_first(state)}
    started, ended = records_by_run(state, "started"), records_by_run(state, "ended")
    names = sorted({*folders, *started}, reverse=True)[:limit]
    return [
        asdict(load_past_run(name, folders.get(name), started.get(name, {}), ended.get(name, {})))
        for name in names
    ]


def records_by_run(state: Path, kind: str) -> dict[str, Line]:
    """Return the records of one kind in the history, by run."""
    all_records = (chain.parse_record(line) for line in chain.read_lines(chain.history_path(state)))
    return {str(record.get("run")): record for record in all_records if record and record["what"] == kind}


def load_past_run(name: str, folder: rundir.RunDir | None, started: Line, ended: Line) -> PastRun:
    """Return a run's details, from its start and end records in the history and from its directory (if any)."""
    journal = list(read(folder.journal)) if folder else []
    facts = folder.facts() if folder else {}
    end_record: Record = next((r for r in reversed(journal) if r["type"] == "RunEnded"), ended)
    checks = verification_results(journal)
    run = folder or rundir.RunDir(Path(name))
    who = started.get("who") or "@".join(str(facts[key]) for key in ("who", "host") if facts.get(key))
    return PastRun(
        run=name,
        verb=run.verb,
        command=str(started.get("command", "")),
        started=run.started.isoformat(),
        seconds=end_record.get("seconds"),
        code=end_record.get("code"),
        changed=_count_results(journal, "changed"),
        failed=_count_results(journal, "failed"),
        unreachable=_count_results(journal, "unreachable"),
        verify_passed=checks["passed"],
        verify_failed=checks["failed"],
        who=str(who),
        login=str(started.get("login", "")),
        from_address=str(started.get("from", "")),
        terminal=str(started.get("terminal", "")),
        topology_sha256=str(started.get("topology_sha256") or facts.get("topology_sha256", "")),
        recorded=bool(started),
        kept=folder is not None,
    )


def heads_on_nodes(hosts: Iterable[Host]) -> tuple[dict[str, list[Head]], dict[str, str]]:
    """Return the heads in each node's systemd journal, and the error for each unreadable journal.

    A head identifies the history's newest record at the time of a run. The stored heads make it possible to detect
    that records were removed from the end of the history.
    """
    replies = collect_all((host, {"heads": READ_HEADS_COMMAND}) for host in hosts)
    heads_by_node = {
        name: list(parse_heads(row["heads"].stdout)) for name, row in replies.items() if row["heads"].rc == 0
    }
    return heads_by_node, {
        name: row["heads"].stderr.strip() for name, row in replies.items() if name not in heads_by_node
    }


def parse_heads(text: str) -> Iterator[Head]:
    """Yield the heads in the lines of a node's journal."""
    for line in text.splitlines():
        fields = dict(word.split("=", 1) for word in line.split() if "=" in word)
        if {"chain", "n", "sha256"} <= fields.keys() and fields["n"].isdecimal():
            yield Head(fields["chain"], int(fields["n"]), fields["sha256"])


def _count_results(records: list[Record], status: str) -> int:
    """Return the number of results with a status. Failures that Ansible rescued do not count."""
    results = (r for r in records if r["type"] == "TaskEnded" and r["status"] == status)
    return sum(not r.get("ignored", False) for r in results)
