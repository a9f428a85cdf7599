"""Format the output of `cluster list`."""

from collections.abc import Mapping, Sequence
from typing import Any

from rich.text import Text

from cluster_cli.commands.show.columns import Cell, Columns


def clusters_table(rows: Sequence[Mapping[str, Any]]) -> Columns:
    """Return a table with a row for each cluster."""
    header = tuple(Text(name, style="bold") for name in ("cluster", "last run", "", "topology"))
    return Columns([header, *map(cluster_row, rows)])


def cluster_row(row: Mapping[str, Any]) -> tuple[Cell, ...]:
    """Return a cluster's name, its last run with the result, and its topology file."""
    last_run = row["last_run"]
    path = row["topology"] or "unknown until the next run"
    note = " (no longer exists)" if row["topology"] and not row["exists"] else ""
    return (
        row["name"],
        last_run["started"][:16].replace("T", " "),
        f"{last_run['verb']}: {last_run['result']}",
        path + note,
    )
