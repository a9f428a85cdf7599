"""The differences between two status documents."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.topology.monitoring import CRITICAL

Document = Mapping[str, Any]
Change = dict[str, str]
NUMBER = re.compile(r"(?<![\w.])[+-]?\d+(?:\.\d+)?(?![\w.])")  # separate numbers, not parts of names or addresses


def changes(before: Document, after: Document) -> list[Change]:
    """Return what changed between two status documents of a cluster.

    Each change has the keys `kind` ("worse", "better" or "moved") and `what` (a short description).
    """
    return [*problem_changes(before, after), *moves(before, after)]


def problem_changes(before: Document, after: Document) -> Iterator[Change]:
    """Yield problems and warnings that started or ended. Texts that differ only in numbers count as equal."""
    old, new = problems_by_text(before), problems_by_text(after)
    yield from ({"kind": "worse", "what": text} for key, text in new.items() if key not in old)
    yield from ({"kind": "better", "what": f"over: {text}"} for key, text in old.items() if key not in new)


def problems_by_text(document: Document) -> dict[str, str]:
    """Return every problem and warning. The key is its text with all numbers masked."""
    warnings = (
        f"alert {row['name']}: {row['summary']}"
        for row in document["alerts"]
        if row["state"] == "firing" and row["severity"] != CRITICAL
    )
    return {NUMBER.sub("#", text): text for text in (*document["problems"], *warnings)}


def moves(before: Document, after: Document) -> Iterator[Change]:
    """Yield virtual IPs and primaries that moved to another node, and databases whose guarantee changed."""
    old = dict(holders_and_guarantees(before))
    for what, holder in holders_and_guarantees(after):
        if what in old and old[what] != holder:
            yield {"kind": "moved", "what": f"{what}: {holder}, before {old[what]}"}


def holders_and_guarantees(document: Document) -> Iterator[tuple[str, str]]:
    """Yield the holders of virtual IPs, the nodes that take writes, and the guarantees of databases."""
    for address, row in document["virtual_ips"].items():
        yield f"virtual IP {address}", " and ".join(row["holders"]) or "no node"
    for name, row in document["databases"].items():
        yield f"database {name}, writes", row["primary"] or "no node"
        yield f"database {name}", row["guarantee"]
