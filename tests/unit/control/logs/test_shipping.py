"""A log shipping drill fails unless each destination has acknowledged all records."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.control.logs import shipping

RUN: Any = SimpleNamespace(workspace=SimpleNamespace(host=str), emit=lambda _: None)
BEFORE = {"until": 50, "error": "", "refused": 2, "lost_bytes": 9}


def failure_reasons(monkeypatch: pytest.MonkeyPatch, *changes: dict[str, Any] | None) -> list[str]:
    """Return the reasons why the drill fails.

    The log shipper replies once a second, starting at time 100. Each item of `changes` has the fields in which one
    reply differs from BEFORE. None means that the shipper does not reply.
    """
    replies = iter(
        (0, {}) if change is None else (now, {"loki": BEFORE | change}) for now, change in enumerate(changes, 100)
    )
    monkeypatch.setattr(shipping, "attempts", lambda *_, **__: changes)
    monkeypatch.setattr(shipping, "shipper_status", lambda _: next(replies))
    return list(shipping.shipping_problems(RUN, "drill", {"log1": {"loki": BEFORE}}))


def test_only_the_records_up_to_the_first_reply_are_awaited(monkeypatch: pytest.MonkeyPatch) -> None:
    assert failure_reasons(monkeypatch, None, {"until": 99}, {"until": 100}, {"until": 101}) == []


def test_the_counts_of_a_killed_shipper_may_be_lower_than_before(monkeypatch: pytest.MonkeyPatch) -> None:
    assert failure_reasons(monkeypatch, {"until": 100, "refused": 1}) == []


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (None, "reports no status"),
        ({"until": 99, "error": "it is overloaded"}, "not acknowledged all records after 120 s: it is overloaded"),
        ({"until": 100, "refused": 5}, "loki lacks 3 invalid or rejected records"),
        ({"until": 100, "lost_bytes": 19}, "10 bytes of logs were deleted"),
    ],
)
def test_missing_records_fail_the_drill(
    change: dict[str, Any] | None, expected: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert [expected in reason for reason in failure_reasons(monkeypatch, change)] == [True]
