"""Check that the history of runs was not tampered with.

The history is a hash chain: each line is a record that contains the digest of the previous line. The check covers
these lines, the directories of the runs, and the digests that the nodes have stored.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.runs.history import chain
from cluster_cli.runs.history.chain import Head, Line


@dataclass(frozen=True)
class Fault:
    """A record that fails the check.

    Attributes:
        n: The number of the record, or 0 if the fault does not concern a single record.
    """

    n: int
    run: str
    why: str


@dataclass(frozen=True)
class Verdict:
    """The result of checking the history.

    Attributes:
        head: The digest of the newest record.
        fault: The first record that fails the check, or None if all records pass.
        unfinished: The runs that started, but have no record of their end.
    """

    records: int
    head: str
    fault: Fault | None
    unfinished: tuple[str, ...]


def check_history(state: Path, node_heads: Mapping[str, Iterable[Head]] | None = None) -> Verdict:
    """Check the history in a state directory.

    Args:
        node_heads: For each node, the heads that were written to the node's systemd journal. A head identifies the
            record that was the newest when the head was written.
    """
    lines = chain.read_lines(chain.history_path(state))
    records = [record for line in lines if (record := chain.parse_record(line))]
    faults = (*broken_links(lines), *tampered_runs(state, records), *missing_heads(lines, node_heads or {}))
    first_fault = min(faults, key=lambda fault: fault.n or len(lines) + 1, default=None)
    return Verdict(
        records=len(lines),
        head=chain.digest(lines[-1]) if lines else "",
        fault=first_fault,
        unfinished=unfinished_runs(records),
    )


def broken_links(lines: list[bytes]) -> Iterator[Fault]:
    """Yield a fault for the first line that is invalid, has the wrong number, or has the wrong previous digest."""
    previous_digest = ""
    for n, line in enumerate(lines, 1):
        record = chain.parse_record(line)
        if record is None:
            yield Fault(n, "", "it is not a valid record, so it was edited")
            return
        run = str(record.get("run", ""))
        if record["n"] != n:
            yield Fault(n, run, f"its number is {record['n']}, so records were removed, added or moved")
            return
        if record.get("previous") != previous_digest:
            yield Fault(n - 1 or 1, "", f"it does not match the digest in record {n}, so it was edited")
            return
        previous_digest = chain.digest(line)


def tampered_runs(state: Path, records: list[Line]) -> Iterator[Fault]:
    """Yield a fault for each journal or report that was changed after its run, and for each missing directory."""
    pruned = {name for record in records if record["what"] == "pruned" for name in record.get("runs", ())}
    reports = {record.get("run"): record for record in records if record["what"] == "reported"}
    for record in records:
        run = str(record.get("run", ""))
        folder = state / "runs" / run
        if record["what"] != "ended" or "journal_sha256" not in record or run in pruned:
            continue
        if not folder.is_dir():
            yield Fault(record["n"], run, "its directory is missing, but was not pruned")
        elif chain.file_digest(folder / "journal.jsonl") != record["journal_sha256"]:
            yield Fault(record["n"], run, "its journal was changed after the run")
        elif run in reports and chain.file_digest(folder / "report.json") != reports[run].get("report_sha256"):
            yield Fault(reports[run]["n"], run, "its report was changed after it was written")


def missing_heads(lines: list[bytes], node_heads: Mapping[str, Iterable[Head]]) -> Iterator[Fault]:
    """Detect a truncated or rewritten chain.

    Each head that a node has stored identifies a record. Yield a fault if the chain no longer has that record.
    """
    own_chain_id = chain.chain_id(lines)
    for node, heads in node_heads.items():
        for head in heads:
            if head.chain != own_chain_id:
                continue
            if head.n > len(lines):
                yield Fault(0, "", f"{node} has record {head.n}, but the history ends with {len(lines)}")
            elif chain.digest(lines[head.n - 1]) != head.digest:
                yield Fault(head.n, "", f"{node} has a different version of record {head.n}")


def unfinished_runs(records: list[Line]) -> tuple[str, ...]:
    """Return the runs that have no end record, because they were killed or are still running."""
    ended = {record.get("run") for record in records if record["what"] == "ended"}
    return tuple(
        str(record["run"]) for record in records if record["what"] == "started" and record.get("run") not in ended
    )
