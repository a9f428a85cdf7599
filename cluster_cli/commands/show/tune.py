"""Format the output of `cluster tune`."""

from collections.abc import Iterator, Mapping
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.base.durations import short_duration
from cluster_cli.commands.show.columns import Columns
from cluster_cli.operations.tune.proposal import time_text

Document = Mapping[str, Any]


def tune_text(document: Document) -> Group:
    """Return what was tried, what is proposed, what could not be judged, and what is slowest."""
    return Group(*trial_lines(document), *proposal_lines(document), *slowest_lines(document))


def number_text(value: float) -> str:
    """Return a figure with about three digits."""
    return f"{value:.{0 if value >= 100 else 1 if value >= 1 else 2}f}"


def trial_lines(document: Document) -> Iterator[RenderableType]:
    """Yield each change that was tried, with its figures."""
    if document["unfinished"]:
        yield Text(f"not judged yet, and `tune --apply` takes it back: {document['unfinished']}", style="yellow")
    for row in document["tried"]:
        label, style = ("kept", "green") if row["kept"] else ("taken back", "yellow")
        yield Text.assemble((label, style), f" {row['subject']}: {row['change']} ({row['reason']})")
        figures = [
            ("", it["name"], f"{number_text(it['before'])} -> {number_text(it['after'])}") for it in row["figures"]
        ]
        if figures:
            yield Columns(figures)


def proposal_lines(document: Document) -> Iterator[RenderableType]:
    """Yield the proposals and the notes."""
    for row in document["proposals"]:
        yield Text.assemble((row["subject"], "bold"), f": {row['change']}")
        parts = (("evidence", row["evidence"]), ("effect", row["effect"]), ("not automatic", row["by_hand"]))
        yield Columns([("", label, text) for label, text in parts if text])
    yield from (Text(note["text"], style="yellow") for note in document["notes"])
    if not document["proposals"]:
        period = short_duration(document["seconds"])
        if document["notes"]:
            yield Text(f"no proposal from the last {period}")
        else:
            yield Text(f"nothing to change, judged by the last {period}", style="green")


def slowest_lines(document: Document) -> Iterator[RenderableType]:
    """Yield the slowest routes and statements."""
    if routes := document["routes"]:
        yield Text("\nSlowest routes", style="bold")
        rows = [
            (
                "",
                time_text(row["mean_seconds"]),
                time_text(row["longest_seconds"]),
                str(row["requests"]),
                row["web"],
                row["route"],
            )
            for row in routes
        ]
        yield Columns([("", "mean", "longest", "requests", "web", "route"), *rows], right=(1, 2, 3))
    if statements := document["statements"]:
        yield Text("\nStatements that take the most time", style="bold")
        lines = [
            (
                "",
                f"{100 * row['share']:.0f} %",
                time_text(row["mean_seconds"]) if row["mean_seconds"] else "-",
                row["database"],
                row["statement"],
            )
            for row in statements
        ]
        yield Columns([("", "share", "mean", "database", "statement"), *lines], right=(1, 2))
