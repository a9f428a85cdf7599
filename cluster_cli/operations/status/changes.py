"""Find the differences between two status documents."""

import re
from collections.abc import Iterator

from cluster_cli.contract.document import Change, Document
from cluster_cli.contract.unknown import UNKNOWN
from cluster_cli.services.database.status import STATUS as DATABASES
from cluster_cli.services.monitoring.service import ALERTS
from cluster_cli.topology.monitoring import CRITICAL

# Matches a number that stands alone, but not the digits in a name or an address.
NUMBER = re.compile(r"(?<![\w.])[+-]?\d+(?:\.\d+)?(?![\w.])")


def find_changes(before: Document, after: Document) -> list[Change]:
    """Return what changed between two status documents of a cluster."""
    return [*problem_changes(before, after), *find_moves(before, after)]


def problem_changes(before: Document, after: Document) -> Iterator[Change]:
    """Yield problems and warnings that started or ended. Texts that differ only in numbers count as equal."""
    old, new = problems_by_text(before), problems_by_text(after)
    yield from (Change(kind="worse", what=text) for key, text in new.items() if key not in old)
    yield from (Change(kind="better", what=f"resolved: {text}") for key, text in old.items() if key not in new)


def problems_by_text(document: Document) -> dict[str, str]:
    """Return the text of every problem and warning, keyed by the same text with all numbers masked."""
    warnings = (
        f"alert {row['name']}: {row['summary']}"
        for row in ALERTS.of(document)
        if row["state"] == "firing" and row["severity"] != CRITICAL
    )
    return {NUMBER.sub("#", text): text for text in (*document["problems"], *warnings)}


def find_moves(before: Document, after: Document) -> Iterator[Change]:
    """Yield virtual IPs and primaries that moved to another node, and databases whose guarantee changed.

    A database's "guarantee" says how safe its acknowledged writes are.
    """
    old = dict(holders_and_guarantees(before))
    for label, holder in holders_and_guarantees(after):
        if label in old and old[label] != holder:
            yield {"kind": "moved", "what": f"{label}: {holder} (was {old[label]})"}


def holders_and_guarantees(document: Document) -> Iterator[tuple[str, str]]:
    """Yield a (label, value) pair for each virtual IP's holder, and for each database's primary and guarantee."""
    for address, row in document["virtual_ips"].items():
        yield (
            f"virtual IP {address}",
            " and ".join(row["holders"]) or (UNKNOWN if row.get("unknown") else "no node"),
        )
    for name, database in DATABASES.of(document).items():
        yield (
            f"primary of database {name}",
            database["primary"] or (UNKNOWN if database.get("unknown") else "no node"),
        )
        yield f"database {name}", database["guarantee"]
