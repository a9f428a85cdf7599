"""Check the history: the lines of the chain, the run directories, and the records on the nodes."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.runs.history import chain
from cluster_cli.runs.history.chain import Head, Line


@dataclass(frozen=True)
class Fault:
    """A record that fails the check.

    Attributes:
        n: The number of the record; 0 if the fault concerns no single record.
    """

    n: int
    run: str
    why: str


@dataclass(frozen=True)
class Verdict:
    """The result of checking the history.

    Attributes:
        head: The digest of the newest record.
        fault: The first record that fails the check; None if all pass.
        unfinished: The runs that started, but have no record of their end.
    """

    records: int
    head: str
    fault: Fault | None
    unfinished: tuple[str, ...]


def check(state: Path, node_heads: Mapping[str, Iterable[Head]] | None = None) -> Verdict:
    """Check the history in a state directory.

    Args:
        node_heads: For each node, the heads of the chain that were written to its systemd journal.
    """
    lines = chain.read(chain.history_path(state))
    records = [record for line in lines if (record := chain.parsed(line))]
    faults = (*broken_links(lines), *changed_runs(state, records), *missing_heads(lines, node_heads or {}))
    first = min(faults, key=lambda fault: fault.n or len(lines) + 1, default=None)
    return Verdict(
        records=len(lines),
        head=chain.digest(lines[-1]) if lines else "",
        fault=first,
        unfinished=unfinished(records),
    )


def broken_links(lines: list[bytes]) -> Iterator[Fault]:
    """Yield a fault for the first line that is invalid, has the wrong number, or has the wrong previous digest."""
    before = ""
    for n, line in enumerate(lines, 1):
        record = chain.parsed(line)
        if record is None:
            yield Fault(n, "", "it is not a valid record: it was edited")
            return
        run = str(record.get("run", ""))
        if record["n"] != n:
            yield Fault(n, run, f"its number is {record['n']}: records were removed, added or moved")
            return
        if record.get("previous") != before:
            yield Fault(n - 1 or 1, "", f"record {n} contains a different digest of it, so it was edited")
            return
        before = chain.digest(line)


def changed_runs(state: Path, records: list[Line]) -> Iterator[Fault]:
    """Yield journals and reports that were changed after their run, and missing directories."""
    pruned = {name for record in records if record["what"] == "pruned" for name in record.get("runs", ())}
    reports = {record.get("run"): record for record in records if record["what"] == "reported"}
    for record in records:
        run = str(record.get("run", ""))
        folder = state / "runs" / run
        if record["what"] != "ended" or "journal_sha256" not in record or run in pruned:
            continue
        if not folder.is_dir():
            yield Fault(record["n"], run, "its directory is missing, but was not pruned")
        elif chain.digest_of(folder / "journal.jsonl") != record["journal_sha256"]:
            yield Fault(record["n"], run, "its journal was changed after the run")
        elif run in reports and chain.digest_of(folder / "report.json") != reports[run].get("report_sha256"):
            yield Fault(reports[run]["n"], run, "its report was changed after it was written")


def missing_heads(lines: list[bytes], node_heads: Mapping[str, Iterable[Head]]) -> Iterator[Fault]:
    """Yield a fault for each head that a node has but the chain lacks: the chain was shortened or rewritten."""
    name = chain.chain_id(lines)
    for node, heads in node_heads.items():
        for head in heads:
            if head.chain != name:
                continue
            if head.n > len(lines):
                yield Fault(0, "", f"{node} has record {head.n}, but the history ends with {len(lines)}")
            elif chain.digest(lines[head.n - 1]) != head.digest:
                yield Fault(head.n, "", f"{node} has a different version of record {head.n}")


def unfinished(records: list[Line]) -> tuple[str, ...]:
    """Return runs without an end: killed, or still running."""
    ended = {record.get("run") for record in records if record["what"] == "ended"}
    return tuple(
        str(record["run"]) for record in records if record["what"] == "started" and record.get("run") not in ended
    )
