"""Extract the verification results from a journal, by node and role."""

from collections.abc import Iterable
from typing import Any

from cluster_cli.runs.history.journal import Record, truncate_text

WHOLE_CLUSTER = "(cluster)"  # the row for tests of the whole cluster; this is not a valid node name
MAX_MESSAGE_CHARACTERS = 4000


def verification_results(records: Iterable[Record]) -> dict[str, Any]:
    """Return the totals, the roles, and `matrix`: node -> role -> {passed, failed, skipped, tests}.

    Each entry of `tests` has the keys test, outcome, seconds and message. If a test was repeated, only its last
    result counts.
    """
    tests = _last_outcomes(records)
    matrix: dict[str, dict[str, dict[str, Any]]] = {}
    for r in tests:
        cell = matrix.setdefault(r["node"] or WHOLE_CLUSTER, {}).setdefault(
            r["role"], {"passed": 0, "failed": 0, "skipped": 0, "tests": []}
        )
        cell[r["outcome"]] += 1
        cell["tests"].append(_test_entry(r))
    totals = {outcome: sum(r["outcome"] == outcome for r in tests) for outcome in ("passed", "failed", "skipped")}
    return totals | {"roles": list(dict.fromkeys(r["role"] for r in tests)), "matrix": matrix}


def _last_outcomes(records: Iterable[Record]) -> list[Record]:
    last = {(r["role"], r["node"], r["test"]): r for r in records if r["type"] == "TestEnded"}
    return list(last.values())


def _test_entry(record: Record) -> dict[str, Any]:
    """Return the report's entry for one test."""
    entry = {key: record[key] for key in ("test", "outcome", "seconds")}
    return entry | {"message": truncate_text(record.get("message", ""), MAX_MESSAGE_CHARACTERS)}
