"""Print the results of `cluster fleet`: one table, and the next step."""

from collections.abc import Mapping, Sequence
from typing import Any

import click
from rich.text import Text

from cluster_cli.base.counts import count
from cluster_cli.base.errors import Exit
from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.commands.show.console import show
from cluster_cli.operations.fleet.page import drift_text, first_remark, version_text

Row = Mapping[str, Any]
STYLES = {"healthy": "green", "passed": "green", "unhealthy": "red", "failed": "red", "unknown": "yellow"}


def state(word: str) -> Text:
    """Return a state in its colour."""
    return Text(word.replace("_", " "), style=STYLES.get(word, ""))


def plan_text(row: Row) -> str:
    """Return the summary of a cluster's plan."""
    if row["changes"] is None:
        return f"failed: {row['error']}"
    stages = ", ".join(dict.fromkeys(change["stage"] for change in row["changes"]))
    replaced = f"; replaces {count(len(row['replaced']), 'service')} in use" if row["replaced"] else ""
    lost = f"; loses data or work: {', '.join(loss['name'] for loss in row['losses'])}" if row["losses"] else ""
    return (f"{count(len(row['changes']), 'change')} in {stages}" if stages else "nothing") + lost + replaced


def cells(verb: str, row: Row) -> dict[str, Cell]:
    """Return a cluster's cells by their headings."""
    if verb == "validate":
        valid = state("failed") if row["error"] else "valid"
        return {"nodes": str(row["nodes"] or "-"), "design": row["design"] or "-", "topology": valid}
    if verb == "plan":
        return {"would change": plan_text(row)}
    if verb == "status":
        return {
            "health": state(row["health"]),
            "design": version_text(row),
            "drift": drift_text(row),
            "": first_remark(row),
        }
    changed = "-" if row["changed"] is None else str(row["changed"])
    return {"result": state(row["result"]), "changed": changed, "": row["error"]}


def next_steps(verb: str, document: Row) -> Sequence[str]:
    """Return the lines after the table."""
    if verb == "status":
        return [f"page: {document['page']}"]
    if verb == "validate":
        # A mistake in a design shows in every cluster, but is printed once.
        problems = dict.fromkeys(line for row in document["clusters"] for line in row["error"].splitlines())
        return [*problems] or ["next: cluster fleet plan"]
    if verb == "plan":
        return ["next: cluster fleet up; for details: cluster plan CLUSTER"] * (
            document["code"] == Exit.CHANGES_PENDING
        )
    if document["code"]:
        way_back = "; or go back: cluster fleet up --from COMMIT" * (verb == "up")
        return ["the rollout has stopped", f"next: mend the cause, and repeat the command{way_back}"]
    return ["next: cluster fleet status"]


def show_fleet(verb: str, document: Row) -> None:
    """Print the result of a verb."""
    rows = [{"cluster": row["name"], "wave": str(row["wave"]), **cells(verb, row)} for row in document["clusters"]]
    show(Columns([list(rows[0]), *(list(row.values()) for row in rows)]))
    for line in next_steps(verb, document):
        click.echo(line, err=True)
