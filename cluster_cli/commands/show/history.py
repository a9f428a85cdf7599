"""Format the output of `cluster history`."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from rich.text import Text

from cluster_cli.base.counts import count
from cluster_cli.base.errors import Exit
from cluster_cli.base.run_results import result_label, result_tone
from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.runs.history.timing import duration_text

STYLES = {"ok": "green", "warn": "yellow", "bad": "red"}


def history_table(rows: Sequence[Mapping[str, Any]]) -> Columns:
    """Return a table with a row for each past run. The row of a failed run says what failed."""
    header = tuple(Text(name, style="bold") for name in ("run", "took", "result"))
    return Columns([header, *map(run_row, rows)], right=(1,))


def run_row(row: Mapping[str, Any]) -> tuple[Cell, ...]:
    """Return a run's name, its duration, its result, the user who started it, and the command."""
    label = result_label(row["code"])
    outcome = Text(label, style=STYLES[result_tone(label)]).append(
        "".join(f", {text}" for text in run_details(row))
    )
    duration = "" if row["seconds"] is None else duration_text(row["seconds"])
    outcome.append(f"  {row['who']}", style="dim")
    if command := row.get("command"):
        outcome.append(f"\n{command if command.isprintable() else ascii(command)}")
    return str(row["run"]), duration, outcome


def run_details(row: Mapping[str, Any]) -> Iterator[str]:
    """Yield the number of changes, and what failed."""
    if row["changed"]:
        yield (
            count(row["changed"], "change") if row["code"] == Exit.CHANGES_PENDING else f"{row['changed']} changed"
        )
    if row["failed"]:
        yield f"{count(row['failed'], 'task')} failed"
    if row["unreachable"]:
        yield f"{count(row['unreachable'], 'node')} unreachable"
    if row["verify_failed"]:
        yield f"{row['verify_failed']} of {row['verify_passed'] + row['verify_failed']} checks failed"
    elif row["verify_passed"]:
        yield f"{count(row['verify_passed'], 'check')} passed"
