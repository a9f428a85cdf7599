"""Translate events of ansible-runner."""

import difflib
import re
from collections.abc import Callable, Iterable
from typing import Any

from cluster_cli.base.events import StageEnded, StageStarted, Step, TaskEnded, TaskStarted, TaskStatus
from cluster_cli.render.stages import REMOVE, STAGES, Stage
from cluster_cli.runs.service_effects import effect

STATUSES: dict[str, TaskStatus] = {
    "runner_on_ok": "ok",
    "runner_on_failed": "failed",
    "runner_on_unreachable": "unreachable",
    "runner_on_skipped": "skipped",
}
Raw = dict[str, Any]
SPEC_TASK = "Validating arguments against arg spec"  # only in playbooks of the user
MAX_DIFF = 20_000
PROGRESS = re.compile(r"(?P<kind>progress of|note on) (?P<node>\S+): (?P<text>.+)")  # plugin_utils/progress.py
RESCUED = "the failure is rescued"  # callback/report_rescues.py prints a line right after each failure


class Translator:
    """Translates the events of one run, and counts the results of the current stage.

    Args:
        emit: Receives the translated events.
        clock: Returns the time of a monotonic clock, in seconds.
        redact: Removes secrets from a text. It is called before the text is shortened.
        playbook: Only for a user's playbook: the stage to which all of its plays belong.
    """

    def __init__(
        self,
        emit: Callable[[object], None],
        clock: Callable[[], float],
        redact: Callable[[str], str] = lambda text: text,
        playbook: Stage | None = None,
    ) -> None:
        self.emit, self.clock, self.redact = emit, clock, redact
        self.stage: Stage | None = None
        self.playbook = playbook
        self.started = 0.0
        self.counts = {"changed": 0, "failed": 0, "unreachable": 0}
        self.failures: list[TaskEnded] = []
        self.stats: Raw = {}
        self.undecided: Raw | None = None  # a failure, until the next event shows whether it is rescued

    def __call__(self, raw: Raw) -> None:
        """Translate one event of ansible-runner."""
        kind, data = raw.get("event", ""), raw.get("event_data", {})
        self.decide(rescued=kind == "verbose" and RESCUED in raw.get("stdout", ""))
        if kind == "runner_on_failed" and not data.get("ignore_errors"):
            self.undecided = data
        elif kind == "playbook_on_play_start":
            self.play(data)
        elif kind == "playbook_on_task_start":
            self.emit(TaskStarted(self.name, data.get("role", ""), plain_task(data.get("task", ""))))
        elif kind in STATUSES:
            self.result(STATUSES[kind], data)
        elif kind == "playbook_on_stats":
            self.stats = data
        elif kind == "verbose" and (progress := PROGRESS.search(raw.get("stdout", ""))):
            self.emit(
                Step(
                    self.name, self.redact(progress["text"]), progress["node"], keep=progress["kind"] == "note on"
                )
            )

    @property
    def name(self) -> str:
        """The name of the current stage."""
        return self.stage.name if self.stage else ""

    def play(self, data: Raw) -> None:
        """Handle the start of a play. Its name identifies the stage."""
        stage = self.playbook or stage_of(data.get("play", ""))
        if stage != self.stage:
            self.end()
            self.stage, self.started = stage, self.clock()
            if stage:
                self.emit(StageStarted(stage.name, stage.title))

    def decide(self, *, rescued: bool) -> None:
        """Handle the failure that waits for this decision, if there is one."""
        data, self.undecided = self.undecided, None
        if data is not None:
            self.result("failed", data, rescued=rescued)

    def result(self, status: TaskStatus, data: Raw, *, rescued: bool = False) -> None:
        """Handle the end of a task on a node."""
        res = data.get("res") or {}
        if status == "ok" and res.get("changed"):
            status = "changed"
        ended = TaskEnded(
            stage=self.name,
            role=data.get("role", ""),
            task=plain_task(data.get("task", "")),
            node=data.get("host", ""),
            status=status,
            seconds=round(float(data.get("duration") or 0), 3),
            message=self.redact(result_message(status, data.get("task_action", ""), res)),
            diff=self.redact(diff_of(res))[:MAX_DIFF] if status == "changed" else "",
            ignored=rescued or bool(data.get("ignore_errors")),
        )
        if status in self.counts and not ended.ignored:
            self.counts[status] += 1
        if status in ("failed", "unreachable") and not ended.ignored:
            self.failures.append(ended)
        self.emit(ended)

    def end(self) -> None:
        """End the current stage, if there is one."""
        self.decide(rescued=False)
        if self.stage:
            self.emit(StageEnded(self.name, round(self.clock() - self.started, 3), **self.counts))
        self.stage, self.counts = None, dict.fromkeys(self.counts, 0)


def stage_of(play: str) -> Stage | None:
    """Return the stage whose title is a prefix of the play's name."""
    return next((stage for stage in (*STAGES, REMOVE) if play.startswith(stage.title)), None)


def plain_task(name: str) -> str:
    """Return the name of a task without the role."""
    plain = name.split(" : ", 1)[-1]
    return "Check the variables" if plain.startswith(SPEC_TASK) else plain


def result_message(status: TaskStatus, module: str, res: Raw) -> str:
    """Return the message of a result: why it failed, or its effect on services."""
    if status in ("failed", "unreachable"):
        return message_of(res)
    return effect(module, res) if status == "changed" else ""


def message_of(res: Raw) -> str:
    """Return the error message of a module on a few lines, never as JSON."""
    if "censored" in res:
        return "the output is hidden, because this task uses secrets"
    for item in res.get("results") or ():
        if isinstance(item, dict) and item.get("failed"):
            return message_of(item)
    words = [str(res.get("msg") or "").strip()]
    if words[0] in ("", "non-zero return code", "MODULE FAILURE") or words[0].startswith("MODULE FAILURE"):
        words += [
            str(res.get(key) or "").strip() for key in ("stderr", "module_stderr", "stdout", "module_stdout")
        ]
    words += [str(res.get("journal") or "").strip()]
    return "\n".join(dict.fromkeys(word for word in words if word)) or "the task failed without a message"


def diff_of(res: Raw) -> str:
    """Return the changes of a result as a unified diff."""
    found = res.get("diff") or []
    rows = [found] if isinstance(found, dict) else found
    return "\n".join(filter(None, (one_diff(row) for row in rows if isinstance(row, dict))))


def one_diff(row: Raw) -> str:
    """Return one entry of Ansible's diff as a unified diff."""
    if "prepared" in row:
        return str(row["prepared"])
    before, after = (text_lines(row.get(key)) for key in ("before", "after"))
    names = [str(row.get(f"{key}_header") or key) for key in ("before", "after")]
    return "\n".join(difflib.unified_diff(before, after, names[0], names[1], lineterm=""))


def text_lines(value: Any) -> list[str]:
    """Return one side of a diff as lines."""
    return value.splitlines() if isinstance(value, str) else [] if value is None else [str(value)]


def failed_hosts(stats: Raw, keys: Iterable[str] = ("failures", "dark")) -> set[str]:
    """Return the hosts that failed according to Ansible's statistics, without rescued failures."""
    return {host for key in keys for host in stats.get(key) or {}}
