"""Compute the duration of a run's stages and tasks, and estimate the duration of the next run."""

from collections import defaultdict
from collections.abc import Iterable, Sequence

from cluster_cli.base.events import TimingRow
from cluster_cli.runs.history.journal import Record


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
            sums[r["stage"], task_label(r["role"], r["task"])] += float(r["seconds"])
    return dict(sorted(sums.items(), key=lambda item: -item[1]))


def task_label(role: str, task: str) -> str:
    """Return the display name of a task."""
    return f"{role} : {task}" if role else task


def timing_rows(records: Sequence[Record], top: int = 5) -> list[TimingRow]:
    """Return all stages, longest first, then the `top` longest tasks."""
    stages = stage_seconds(records)
    total = _total_seconds(records, stages) or 1.0
    longest = sorted(stages.items(), key=lambda item: -item[1])
    tasks = list(task_seconds(records).items())[:top]
    return [
        *(TimingRow("stage", name, name, seconds, seconds / total) for name, seconds in longest),
        *(TimingRow("task", stage, name, seconds, seconds / total) for (stage, name), seconds in tasks),
    ]


def estimate_stage_seconds(runs: Iterable[Iterable[Record]]) -> dict[str, float]:
    """Return the seconds per stage of the last successful `up`, given the journals of past runs, newest first."""
    for run in runs:
        records = list(run)
        started = next((r for r in records if r["type"] == "RunStarted"), {})
        ended = next((r for r in records if r["type"] == "RunEnded"), {})
        if started.get("verb") == "up" and ended.get("code") == 0:
            return stage_seconds(records)
    return {}


def _total_seconds(records: Sequence[Record], stages: dict[str, float]) -> float:
    """Return the wall time of the run in seconds. If the run did not end, return the sum of its stages' times."""
    ended = [float(r["seconds"]) for r in records if r["type"] == "RunEnded"]
    return ended[-1] if ended else sum(stages.values())
