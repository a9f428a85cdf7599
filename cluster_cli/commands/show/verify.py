"""Format the results of a verification as a table."""

from collections.abc import Iterator, Sequence

from rich.text import Text

from cluster_cli.base.events import TestEnded
from cluster_cli.commands.show.columns import Cell, Columns


def checks_table(results: Sequence[TestEnded]) -> Columns:
    """Return a table with a row for each node, and a row for the cluster-wide checks."""
    nodes = sorted({row.node for row in results}, key=lambda name: (not name, name))
    header = tuple(Text(name, style="bold") for name in ("node", "checks"))
    return Columns(
        [
            header,
            *((node or "(cluster)", node_result([row for row in results if row.node == node])) for node in nodes),
        ]
    )


def node_result(rows: Sequence[TestEnded]) -> Cell:
    """Return how many of a node's checks passed. If any failed, return how many, and in which Ansible roles."""
    failed = [row for row in rows if row.outcome == "failed"]
    if failed:
        roles = ", ".join(dict.fromkeys(row.role for row in failed))
        return Text(f"{len(failed)} of {len(rows)} failed: {roles}", style="red")
    return Text(", ".join(outcome_counts(rows)), style="green")


def outcome_counts(rows: Sequence[TestEnded]) -> Iterator[str]:
    """Yield the numbers of passed and skipped checks."""
    yield f"{sum(row.outcome == 'passed' for row in rows)} passed"
    if skipped := sum(row.outcome == "skipped" for row in rows):
        yield f"{skipped} skipped"
