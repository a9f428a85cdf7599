"""Tests for the hash chain of the run history: new records, interrupted writes, and tampering."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from cluster_cli.runs.history import chain
from cluster_cli.runs.history.chain import Head
from cluster_cli.runs.history.chain_check import check_history

Lines = list[bytes]


def record_run(state: Path, name: str, *, ends: bool = True, reports: bool = True) -> Head:
    """Record one run with its directory. Return the number and hash of its first record, which nodes store."""
    folder = state / "runs" / name
    folder.mkdir(parents=True)
    (folder / "journal.jsonl").write_text(f"journal of {name}\n")
    head = chain.append_record(
        chain.history_path(state), "started", {"run": name, "verb": "up", "who": "eva@desk"}
    )
    if ends:
        digest = chain.file_digest(folder / "journal.jsonl")
        chain.append_record(chain.history_path(state), "ended", {"run": name, "code": 0, "journal_sha256": digest})
    if ends and reports:
        (folder / "report.json").write_text(f"report of {name}")
        chain.append_record(
            chain.history_path(state),
            "reported",
            {"run": name, "report_sha256": chain.file_digest(folder / "report.json")},
        )
    return head


@pytest.fixture
def state(tmp_path: Path) -> Path:
    for name in ("first", "second", "third"):
        record_run(tmp_path, name)
    return tmp_path


def test_an_untouched_history_is_valid(state: Path) -> None:
    verdict = check_history(state)
    assert (verdict.records, verdict.fault, verdict.unfinished) == (9, None, ())
    assert verdict.head == chain.digest(chain.read_lines(chain.history_path(state))[-1])


def test_a_missing_history_is_valid(tmp_path: Path) -> None:
    assert check_history(tmp_path).records == 0


def test_the_history_is_private(state: Path) -> None:
    assert chain.history_path(state).stat().st_mode & 0o777 == 0o600


def edit_record(lines: Lines) -> Lines:
    return [line.replace(b"eva@desk", b"bob@desk") if n == 3 else line for n, line in enumerate(lines)]


def forge_history(lines: Lines) -> Lines:
    """Edit a record and recompute all later hashes. Only the hashes stored on nodes reveal the edit."""
    result: Lines = []
    for line in edit_record(lines):
        record = json.loads(line) | {"previous": chain.digest(result[-1]) if result else ""}
        result.append(json.dumps(record, separators=(",", ":")).encode())
    return result


TAMPERING: dict[str, tuple[Callable[[Lines], Lines], int, str]] = {
    "edited": (edit_record, 4, "it was edited"),
    "removed": (lambda lines: lines[:3] + lines[4:], 4, "records were removed, added or moved"),
    "first removed": (lambda lines: lines[1:], 1, "records were removed, added or moved"),
    "moved": (lambda lines: [*lines[:3], lines[4], lines[3], *lines[5:]], 4, "removed, added or moved"),
    "added": (lambda lines: [*lines[:3], lines[2], *lines[3:]], 4, "removed, added or moved"),
    "damaged": (lambda lines: [*lines[:3], b"{}", *lines[4:]], 4, "not a valid record"),
    "last edited": (lambda lines: [*lines[:8], lines[8].replace(b'"n":9', b'"n":8')], 9, "its number is 8"),
}


@pytest.mark.parametrize("how", TAMPERING)
def test_the_first_inconsistent_record_is_reported(state: Path, how: str) -> None:
    tamper, n, reason = TAMPERING[how]
    path = chain.history_path(state)
    path.write_bytes(b"".join(line + b"\n" for line in tamper(chain.read_lines(path))))
    fault = check_history(state).fault
    assert fault
    assert fault.n == n
    assert reason in fault.why


@pytest.mark.parametrize(
    ("file", "n", "why"),
    [("journal.jsonl", 5, "its journal was changed"), ("report.json", 6, "its report was changed")],
)
def test_a_later_change_to_a_journal_or_report_is_detected(state: Path, file: str, n: int, why: str) -> None:
    with (state / "runs" / "second" / file).open("a") as text:
        text.write("more")
    fault = check_history(state).fault
    assert fault
    assert (fault.n, fault.run) == (n, "second")
    assert why in fault.why


def test_only_a_missing_run_that_was_not_pruned_is_a_fault(state: Path) -> None:
    (state / "runs" / "first").rename(state / "elsewhere")
    fault = check_history(state).fault
    assert fault
    assert (fault.n, fault.run) == (2, "first")
    chain.append_record(chain.history_path(state), "pruned", {"runs": ["first"]})
    assert check_history(state).fault is None


def test_a_killed_run_is_reported_as_unfinished_but_is_not_a_fault(state: Path) -> None:
    record_run(state, "killed", ends=False)
    record_run(state, "after")
    verdict = check_history(state)
    assert (verdict.fault, verdict.unfinished) == (None, ("killed",))


@pytest.mark.parametrize("torn", [b"{", b'{"n":10,"previous":"ab', b"\xff\xfe"])
def test_a_record_left_incomplete_by_a_kill_is_removed(state: Path, torn: bytes) -> None:
    with chain.history_path(state).open("ab") as file:
        file.write(torn)
    assert check_history(state).fault is None
    assert record_run(state, "after").n == 10
    assert check_history(state).fault is None


def test_nodes_reveal_a_truncated_history(state: Path) -> None:
    node_heads = {"web1": [record_run(state, "fourth")]}
    assert check_history(state, node_heads).fault is None
    path = chain.history_path(state)
    path.write_bytes(b"".join(line + b"\n" for line in chain.read_lines(path)[:9]))
    assert check_history(state).fault is None, "the file alone does not reveal the change"
    fault = check_history(state, node_heads).fault
    assert fault
    assert fault.why == "web1 has record 10, but the history ends with 9"


def test_nodes_reveal_a_rewritten_history(state: Path) -> None:
    node_heads = {"web1": [record_run(state, "fourth")]}
    path = chain.history_path(state)
    path.write_bytes(b"".join(line + b"\n" for line in forge_history(chain.read_lines(path))))
    assert check_history(state).fault is None, "the file alone does not reveal the change"
    fault = check_history(state, node_heads).fault
    assert fault
    assert fault.why == "web1 has a different version of record 10"


def test_heads_of_other_histories_are_ignored(state: Path) -> None:
    assert check_history(state, {"web1": [Head("another", 99, "ab")]}).fault is None


def test_records_can_be_added_concurrently(tmp_path: Path) -> None:
    from concurrent.futures import ThreadPoolExecutor

    with ThreadPoolExecutor(8) as pool:
        list(
            pool.map(
                lambda n: chain.append_record(chain.history_path(tmp_path), "started", {"run": str(n)}), range(50)
            )
        )
    verdict = check_history(tmp_path)
    assert (verdict.records, verdict.fault) == (50, None)
