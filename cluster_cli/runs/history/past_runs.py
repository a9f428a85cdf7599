"""Past runs of a cluster, newest first, as rows for a table or JSON."""

from collections.abc import Iterable, Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.nodes.collect import collect_all
from cluster_cli.nodes.contact import NOTES
from cluster_cli.runs.history import chain, rundir
from cluster_cli.runs.history.chain import Head, Line
from cluster_cli.runs.history.journal import Record, read
from cluster_cli.runs.report.checks import verification

READ_HEADS = f"journalctl -q -o cat --no-pager -t {NOTES} _UID=0"


@dataclass(frozen=True)
class PastRun:
    """A past run. `code` and `seconds` are None if it did not end, because it was killed or is still running.

    Attributes:
        login: The user who logged in, before sudo or su.
        from_address: The client address of that user's SSH session.
        terminal: The terminal of that session.
        recorded: Whether the run has a record in the history.
        kept: Whether the run's directory still exists.
    """

    run: str
    verb: str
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


def rows(state: Path, limit: int | None = None) -> list[dict[str, Any]]:
    """Return the latest `limit` runs in the state directory (all if None), for JSON."""
    folders = {run.name: run for run in rundir.newest_first(state)}
    start, ended = records(state, "started"), records(state, "ended")
    names = sorted({*folders, *start}, reverse=True)[:limit]
    return [asdict(past_run(name, folders.get(name), start.get(name, {}), ended.get(name, {}))) for name in names]


def records(state: Path, what: str) -> dict[str, Line]:
    """Return the records of one kind in the history, by run."""
    found = (chain.parsed(line) for line in chain.read(chain.history_path(state)))
    return {str(record.get("run")): record for record in found if record and record["what"] == what}


def past_run(name: str, folder: rundir.RunDir | None, start: Line, ended: Line) -> PastRun:
    """Return a run from its records in the history, and from its directory if it exists."""
    journal = list(read(folder.journal)) if folder else []
    facts = folder.facts() if folder else {}
    last: Record = next((r for r in reversed(journal) if r["type"] == "RunEnded"), ended)
    checks = verification(journal)
    run = folder or rundir.RunDir(Path(name))
    who = start.get("who") or "@".join(str(facts[key]) for key in ("who", "host") if facts.get(key))
    return PastRun(
        run=name,
        verb=run.verb,
        started=run.started.isoformat(),
        seconds=last.get("seconds"),
        code=last.get("code"),
        changed=_count(journal, "changed"),
        failed=_count(journal, "failed"),
        unreachable=_count(journal, "unreachable"),
        verify_passed=checks["passed"],
        verify_failed=checks["failed"],
        who=str(who),
        login=str(start.get("login", "")),
        from_address=str(start.get("from", "")),
        terminal=str(start.get("terminal", "")),
        topology_sha256=str(start.get("topology_sha256") or facts.get("topology_sha256", "")),
        recorded=bool(start),
        kept=folder is not None,
    )


def heads_on_nodes(hosts: Iterable[Host]) -> tuple[dict[str, list[Head]], dict[str, str]]:
    """Return the heads of the history in each node's systemd journal, and the errors where it was not read."""
    answers = collect_all((host, {"heads": READ_HEADS}) for host in hosts)
    found = {name: list(heads(row["heads"].stdout)) for name, row in answers.items() if row["heads"].rc == 0}
    return found, {name: row["heads"].stderr.strip() for name, row in answers.items() if name not in found}


def heads(text: str) -> Iterator[Head]:
    """Yield the heads in the lines of a node's journal."""
    for line in text.splitlines():
        words = dict(word.split("=", 1) for word in line.split() if "=" in word)
        if {"chain", "n", "sha256"} <= words.keys() and words["n"].isdecimal():
            yield Head(words["chain"], int(words["n"]), words["sha256"])


def _count(records: list[Record], status: str) -> int:
    """Return the number of results with a status, without rescued failures."""
    results = (r for r in records if r["type"] == "TaskEnded" and r["status"] == status)
    return sum(not r.get("ignored", False) for r in results)
