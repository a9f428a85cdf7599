"""Decide which groups `make test` runs, and in which order."""

from collections.abc import Iterable, Mapping

from tests.runner.group import Group, When
from tests.runner.record import Pass

UNKNOWN_SECONDS = 420  # the assumed duration of a group that has never passed
KINDS = (
    "conformance",
    "access",
    "edits",
    "upgrades",
    "molecule",
    "e2e",
)  # a kind covers more for its time than the kinds after it


def has_passed(entry: Pass | None, fingerprint: str) -> bool:
    """Return whether a group has passed with its own files as they are now."""
    return entry is not None and entry.files == fingerprint and not entry.failed_on


def is_due(group: Group, entry: Pass | None, fingerprint: str) -> bool:
    """Return whether `make test` runs a group if there is time."""
    if group.when in (When.CHECK, When.CORE):
        return True
    is_optional = group.when is When.DRILL or bool(group.needs)  # `make test-all` must have seen it pass
    may_run = group.when is not When.NAMED and (entry is not None or not is_optional)
    return may_run and not has_passed(entry, fingerprint)


def expected_seconds(group: Group, record: Mapping[str, Pass]) -> int:
    return record[group.name].seconds if group.name in record else UNKNOWN_SECONDS


def in_order(groups: Iterable[Group], record: Mapping[str, Pass]) -> list[Group]:
    """Sort groups by their claim to the time budget. Long ones start first, so that the labs end together."""

    def rank(group: Group) -> tuple[int, int, int]:
        kind = KINDS.index(group.kind) if group.kind in KINDS else len(KINDS)
        return list(When).index(group.when), kind, -expected_seconds(group, record)

    return sorted(groups, key=rank)
