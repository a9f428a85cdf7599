"""Compute the current state of a run from its events. Callers supply the time; this module reads no clock."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Literal

from cluster_cli.base.errors import EXIT_CODE_TEXTS
from cluster_cli.base.events import (
    Event,
    RunEnded,
    RunStarted,
    StageEnded,
    StageStarted,
    Step,
    TaskEnded,
    TaskStarted,
    TestEnded,
)
from cluster_cli.runs.history.timing import task_label

State = Literal["waiting", "running", "done", "failed"]


@dataclass(frozen=True)
class Failure:
    """A failure of the task or test `what` on a node, with its error message."""

    node: str
    what: str
    message: str
    status: Literal["failed", "unreachable"] = "failed"


@dataclass
class Stage:
    """The state of a stage. `began` is in seconds since the start of the run."""

    name: str
    title: str = ""
    needed: bool = True
    state: State = "waiting"
    began: float = 0.0
    seconds: float = 0.0
    changed: int = 0
    doing: str = ""
    waits_for: tuple[str, ...] = ()
    answered: int = 0
    failures: list[Failure] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    tests: Counter[str] = field(default_factory=Counter)

    def elapsed(self, now: float) -> float:
        """Return how many seconds the stage has run so far."""
        return now - self.began if self.state == "running" else self.seconds


@dataclass
class Board:
    """The state of a run.

    Attributes:
        estimate: The expected seconds of each stage.
        stage_nodes: The nodes of each stage, if they are known in advance.
    """

    estimate: Mapping[str, float] = field(default_factory=dict)
    stage_nodes: Mapping[str, Sequence[str]] = field(default_factory=dict)
    started: RunStarted | None = None
    ended: RunEnded | None = None
    stages: dict[str, Stage] = field(default_factory=dict)
    seen: dict[str, list[str]] = field(default_factory=dict)
    lost: set[str] = field(default_factory=set)

    def take(self, event: Event, now: float) -> None:
        """Update the state with an event. `now` is in seconds since the start of the run."""
        match event:
            case RunStarted():
                self.started = event
                self.stages |= {name: Stage(name) for name in event.stages if name not in self.stages}
            case StageStarted():
                stage = self.stage(event.stage)
                stage.title, stage.state, stage.began = event.title, "running", now
                stage.needed = event.needed
            case Step():
                stage = self.stage(event.stage)
                stage.doing = f"{event.node}: {event.text}" if event.node else event.text
                if event.keep:
                    stage.notes.append(stage.doing)
            case TaskStarted():
                self._task_started(event)
            case TaskEnded():
                self._task_ended(event)
            case StageEnded():
                self._stage_ended(event)
            case TestEnded():
                self._test_ended(event)
            case RunEnded():
                self.ended = event
                self._stop_running(now)

    def stage(self, name: str) -> Stage:
        """Return the stage with this name. If the stage was not planned, add it first."""
        return self.stages.setdefault(name, Stage(name))

    @property
    def running(self) -> list[Stage]:
        """The stages that are running."""
        return [stage for stage in self.stages.values() if stage.state == "running"]

    @property
    def verb(self) -> str:
        """The command of the run, or "" if the run has not started."""
        return self.started.verb if self.started else ""

    def remaining(self, now: float) -> float | None:
        """Return the estimated seconds until the run ends, or None if a remaining stage has no estimate."""
        unfinished = [s for s in self.stages.values() if s.state in ("waiting", "running")]
        if not self.estimate or any(s.name not in self.estimate for s in unfinished):
            return None
        return sum(max(self.estimate[s.name] - s.elapsed(now), 0.0) for s in unfinished)

    def totals(self) -> Counter[str]:
        """Return the totals of the run: changed, failed, unreachable, passed and tests_failed."""
        sums: Counter[str] = Counter()
        for stage in self.stages.values():
            sums["changed"] += stage.changed
            sums["passed"] += stage.tests["passed"]
            sums["tests_failed"] += stage.tests["failed"]
            sums["unreachable"] += sum(f.status == "unreachable" for f in stage.failures)
            sums["failed"] += sum(f.status == "failed" for f in stage.failures) - stage.tests["failed"]
        return sums

    def changes(self, number: int) -> str:
        """Return "N changed", or "N to change" for a plan."""
        return f"{number} to change" if self.verb == "plan" else f"{number} changed"

    def verdict(self) -> str:
        """Return the result of the run in one or two words."""
        code = self.ended.code if self.ended else 1
        return EXIT_CODE_TEXTS.get(code, "failed")

    def _task_started(self, event: TaskStarted) -> None:
        stage = self.stage(event.stage)
        stage.doing, stage.answered = task_label(event.role, event.task), 0
        expected = self.stage_nodes.get(event.stage, self.seen.get(event.stage, []))
        stage.waits_for = tuple(node for node in dict.fromkeys(expected) if node not in self.lost)

    def _task_ended(self, event: TaskEnded) -> None:
        stage = self.stage(event.stage)
        nodes = self.seen.setdefault(event.stage, [])
        if event.node not in nodes:
            nodes.append(event.node)
        stage.waits_for = tuple(node for node in stage.waits_for if node != event.node)
        stage.answered += 1
        stage.changed += event.status == "changed"
        if event.status in ("failed", "unreachable") and not event.ignored:
            self.lost.add(event.node)
            status: Literal["failed", "unreachable"] = "failed" if event.status == "failed" else "unreachable"
            stage.failures.append(Failure(event.node, task_label(event.role, event.task), event.message, status))

    def _stage_ended(self, event: StageEnded) -> None:
        stage = self.stage(event.stage)
        has_failed = event.failed or event.unreachable or stage.failures
        stage.state = "failed" if has_failed else "done"
        stage.seconds, stage.changed = event.seconds, event.changed
        stage.doing, stage.waits_for = "", ()

    def _stop_running(self, now: float) -> None:
        for stage in self.stages.values():
            if stage.state == "running":
                stage.state, stage.seconds, stage.doing = "failed", now - stage.began, ""

    def _test_ended(self, event: TestEnded) -> None:
        stage = self.stage("verify")
        stage.tests[event.outcome] += 1
        if event.outcome == "failed":
            stage.failures.append(Failure(event.node, task_label(event.role, event.test), event.message))
