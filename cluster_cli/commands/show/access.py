"""Format operators and their SSH certificates as tables, or as a JSON document."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from rich.text import Text

from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.security.access.grants import Grant
from cluster_cli.topology.security import Access

STYLES = {"good": "green", "revoked": "red", "expired": "dim"}


def access_document(access: Access, grants: Sequence[Grant], now: datetime | None = None) -> dict[str, Any]:
    """Return the JSON document that `cluster access list -o json` prints."""
    now = now or datetime.now(UTC)
    operators = {
        name: {"role": operator.role, "keys": len(operator.keys)} for name, operator in access.operators.items()
    }
    certificates = [
        {
            "id": row.id,
            "operator": row.operator,
            "role": row.role,
            "key": row.key,
            "since": row.since,
            "until": row.until,
            "by": row.by,
            "state": row.state(access.revoked, now),
            "known": row.operator in access.operators,
        }
        for row in grants
    ]
    return {
        "schema_version": 1,
        "operators": operators,
        "certificates": certificates,
        "revoked": list(access.revoked),
    }


def access_tables(document: Mapping[str, Any]) -> Iterator[Columns]:
    """Yield a table of operators, and then a table of certificates with the oldest certificate first."""
    operators = [(name, row["role"], str(row["keys"])) for name, row in document["operators"].items()]
    yield Columns([("operator", "role", "keys in the topology"), *operators])
    if document["certificates"]:
        header = ("certificate", "valid until", "state", "role, granted by")
        yield Columns([header, *map(certificate_row, document["certificates"])])


def certificate_row(row: Mapping[str, Any]) -> tuple[Cell, ...]:
    """Return the table row for a certificate."""
    state = Text(row["state"], style=STYLES[row["state"]])
    if row["state"] == "good" and not row["known"]:
        state = Text("operator removed", style="dim")
    return row["id"], row["until"][:16].replace("T", " "), state, f"{row['role']}, {row['by']}"
