"""The duration of stages and tasks of a run, and an estimate for the next run."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from cluster_cli.runs.history.journal import Record

if TYPE_CHECKING:
    from rich.table import Table


@dataclass(frozen=True)
class ReceiptRow:
    """A row of the receipt, which is the table of where the time of a run went.

    Attributes:
        seconds: The wall time of the stage or task.
        share: Its fraction of the whole run, from 0 to 1.
    """

    kind: Literal["stage", "task"]
    stage: str
    name: str
    seconds: float
    share: float


def duration_text(seconds: float) -> str:
    """Return a duration as text, for example `0.4 s`, `38.2 s`, `3 min 07 s` or `2 h 05 min`.

    >>> duration_text(187)
    '3 min 07 s'
    """
    if round(seconds, 1) < 60:
        return f"{max(seconds, 0):.1f} s"
    minutes, rest = divmod(round(seconds), 60)
    if minutes < 60:
        return f"{minutes} min {rest:02d} s"
    return f"{minutes // 60} h {minutes % 60:02d} min"


def stage_seconds(records: Iterable[Record]) -> dict[str, float]:
    """Return the wall time of each stage in seconds, in the order in which the stages ended."""
    return {r["stage"]: float(r["seconds"]) for r in records if r["type"] == "StageEnded"}


def task_seconds(records: Iterable[Record]) -> dict[tuple[str, str], float]:
    """Return the wall time in seconds by (stage, `role : task`), longest first. Repeated tasks are added up."""
    sums: dict[tuple[str, str], float] = defaultdict(float)
    for r in records:
        if r["type"] == "TaskSummary":
            sums[r["stage"], label(r["role"], r["task"])] += float(r["seconds"])
    return dict(sorted(sums.items(), key=lambda item: -item[1]))


def label(role: str, task: str) -> str:
    """Return the name of a task for users."""
    return f"{role} : {task}" if role else task


def receipt_rows(records: Sequence[Record], top: int = 5) -> list[ReceiptRow]:
    """Return all stages, longest first, then the `top` longest tasks."""
    stages = stage_seconds(records)
    whole = _whole(records, stages) or 1.0
    longest = sorted(stages.items(), key=lambda item: -item[1])
    tasks = list(task_seconds(records).items())[:top]
    return [
        *(ReceiptRow("stage", name, name, took, took / whole) for name, took in longest),
        *(ReceiptRow("task", stage, name, took, took / whole) for (stage, name), took in tasks),
    ]


def receipt_table(rows: Sequence[ReceiptRow]) -> Table:
    """Return the receipt as a table, without the stages that were skipped."""
    from rich.padding import Padding
    from rich.table import Table
    from rich.text import Text

    table = Table(box=None, pad_edge=False, show_edge=False, header_style="bold")
    table.add_column("where the time went", overflow="fold")
    table.add_column("seconds", justify="right")
    table.add_column("share", justify="right")
    for row in rows:
        figures = f"{row.seconds:.1f}", f"{row.share:.0%}"
        if row.kind == "task":
            table.add_row(Padding.indent(Text(_task_name(row)), 2), *figures, style="dim")
        elif row.seconds:
            table.add_row(Text(row.name), *figures)
    return table


def _task_name(row: ReceiptRow) -> str:
    """Return the name of a task with its stage. Omit the stage if it has the same name as the task's role."""
    return row.name if row.name.startswith(f"{row.stage} :") else f"{row.stage}  {row.name}"


def estimate(runs: Iterable[Iterable[Record]]) -> dict[str, float]:
    """Return the seconds per stage of the last successful `up`, given the journals of past runs, newest first."""
    for run in runs:
        records = list(run)
        started = next((r for r in records if r["type"] == "RunStarted"), {})
        ended = next((r for r in records if r["type"] == "RunEnded"), {})
        if started.get("verb") == "up" and ended.get("code") == 0:
            return stage_seconds(records)
    return {}


def _whole(records: Sequence[Record], stages: dict[str, float]) -> float:
    """Return the wall time of the run in seconds, or the sum of its stages if it did not end."""
    ended = [float(r["seconds"]) for r in records if r["type"] == "RunEnded"]
    return ended[-1] if ended else sum(stages.values())
