"""Translate the events of ansible-runner into the events of `cluster`."""

import difflib
import re
from collections.abc import Callable, Iterable
from typing import Any

from cluster_cli.base.events import StageEnded, StageStarted, Step, TaskEnded, TaskStarted, TaskStatus
from cluster_cli.render.stages import REMOVE_STAGE, STAGES, Stage
from cluster_cli.runs.service_effects import describe_effect

STATUSES: dict[str, TaskStatus] = {
    "runner_on_ok": "ok",
    "runner_on_failed": "failed",
    "runner_on_unreachable": "unreachable",
    "runner_on_skipped": "skipped",
}
RawData = dict[str, Any]
SPEC_TASK = "Validating arguments against arg spec"  # this task appears only in user playbooks
MAX_DIFF_LENGTH = 20_000
# see plugin_utils/progress.py
PROGRESS_LINE = re.compile(r"(?P<kind>progress of|note on) (?P<node>\S+): (?P<text>.+)")
# Messages that leave the reason for a failure to the program's output. Their wording depends on Ansible's version.
NO_REASON = re.compile(
    "non-zero return code|exited with code|'failed_when' expression|MODULE FAILURE|result deserialization failed"
)
RESCUED_MARKER = "the failure is rescued"  # callback/report_rescues.py prints this right after a rescued failure
SURROGATE = re.compile("[\udc80-\udcff]")  # how Ansible passes on a byte that is not UTF-8


def escape_bytes(text: str) -> str:
    r"""Return text that can be printed and stored: a byte that is not UTF-8 becomes an escape like `\x8c`."""
    return SURROGATE.sub(lambda match: f"\\x{ord(match[0]) & 0xFF:02x}", text)


class Translator:
    """Translates the events of one run, and counts the results of the current stage.

    Args:
        emit: Receives the translated events.
        clock: Returns the time of a monotonic clock, in seconds.
        redact: Removes secrets from a string. It is called before the string is truncated.
        playbook: If one of the user's playbooks is running, the stage to which all its plays belong; else None.
        whole_diffs: Whether diffs are kept even beyond MAX_DIFF_LENGTH.
    """

    def __init__(
        self,
        emit: Callable[[object], None],
        clock: Callable[[], float],
        redact: Callable[[str], str] = lambda text: text,
        playbook: Stage | None = None,
        *,
        whole_diffs: bool = False,
    ) -> None:
        self.emit, self.clock = emit, clock
        self.redact: Callable[[str], str] = lambda text: escape_bytes(redact(text))
        self.stage: Stage | None = None
        self.playbook = playbook
        self.diff_length = None if whole_diffs else MAX_DIFF_LENGTH
        self.started = 0.0
        self.counts = {"changed": 0, "failed": 0, "unreachable": 0}
        self.failures: list[TaskEnded] = []
        self.stats: RawData = {}
        self.pending_failure: RawData | None = (
            None  # holds a failure until the next event shows whether it is rescued
        )

    def __call__(self, raw: RawData) -> None:
        """Translate one event of ansible-runner."""
        kind, data = raw.get("event", ""), raw.get("event_data", {})
        self.resolve_pending_failure(rescued=kind == "verbose" and RESCUED_MARKER in raw.get("stdout", ""))
        if kind == "runner_on_failed" and not data.get("ignore_errors"):
            self.pending_failure = data
        elif kind == "playbook_on_play_start":
            self.start_play(data)
        elif kind == "playbook_on_task_start":
            self.emit(TaskStarted(self.name, data.get("role", ""), short_task_name(data.get("task", ""))))
        elif kind in STATUSES:
            self.result(STATUSES[kind], data)
        elif kind == "playbook_on_stats":
            self.stats = data
        elif kind == "verbose" and (progress := PROGRESS_LINE.search(raw.get("stdout", ""))):
            self.emit(
                Step(
                    self.name, self.redact(progress["text"]), progress["node"], keep=progress["kind"] == "note on"
                )
            )

    @property
    def name(self) -> str:
        """The name of the current stage."""
        return self.stage.name if self.stage else ""

    def start_play(self, data: RawData) -> None:
        """Handle the start of a play. The play's name identifies the stage."""
        stage = self.playbook or stage_for_play(data.get("play", ""))
        if stage != self.stage:
            self.end()
            self.stage, self.started = stage, self.clock()
            if stage:
                self.emit(StageStarted(stage.name, stage.title))

    def resolve_pending_failure(self, *, rescued: bool) -> None:
        """Report the pending failure, if there is one. `rescued` says whether a `rescue` block handled it."""
        data, self.pending_failure = self.pending_failure, None
        if data is not None:
            self.result("failed", data, rescued=rescued)

    def result(self, status: TaskStatus, data: RawData, *, rescued: bool = False) -> None:
        """Handle the end of a task on a node."""
        res = data.get("res") or {}
        if status == "ok" and res.get("changed"):
            status = "changed"
        event = TaskEnded(
            stage=self.name,
            role=data.get("role", ""),
            task=short_task_name(data.get("task", "")),
            node=data.get("host", ""),
            status=status,
            seconds=round(float(data.get("duration") or 0), 3),
            message=self.redact(result_message(status, data.get("task_action", ""), res)),
            diff=self.redact(format_diff(res))[: self.diff_length] if status == "changed" else "",
            ignored=rescued or bool(data.get("ignore_errors")),
        )
        if status in self.counts and not event.ignored:
            self.counts[status] += 1
        if status in ("failed", "unreachable") and not event.ignored:
            self.failures.append(event)
        self.emit(event)

    def end(self) -> None:
        """End the current stage, if there is one."""
        self.resolve_pending_failure(rescued=False)
        if self.stage:
            self.emit(StageEnded(self.name, round(self.clock() - self.started, 3), **self.counts))
        self.stage, self.counts = None, dict.fromkeys(self.counts, 0)


def stage_for_play(play: str) -> Stage | None:
    """Return the stage whose title is a prefix of the play's name."""
    return next((stage for stage in (*STAGES, REMOVE_STAGE) if play.startswith(stage.title)), None)


def short_task_name(name: str) -> str:
    """Return the name of a task without the role."""
    plain = name.split(" : ", 1)[-1]
    return "Check the variables" if plain.startswith(SPEC_TASK) else plain


def result_message(status: TaskStatus, module: str, res: RawData) -> str:
    """Return a failed task's error message. For a task that changed something, return how it affected services."""
    if status == "unreachable" and "Mitogen was disconnected" in str(res.get("msg")):
        return "the SSH connection was lost during this task"  # Mitogen's own text suggests a bug
    if status in ("failed", "unreachable"):
        return error_message(res)
    return describe_effect(module, res) if status == "changed" else ""


def error_message(res: RawData) -> str:
    """Return a module's error message as a few lines of text, never as JSON."""
    if "censored" in res:
        return "the output is hidden, because this task uses secrets"
    for item in res.get("results") or ():
        if isinstance(item, dict) and (item.get("failed") or "exception" in item):  # "failed" can be missing
            return error_message(item)
    parts = [str(res.get("msg") or "").strip()]
    if not parts[0] or NO_REASON.search(parts[0]):
        parts += [
            str(res.get(key) or "").strip() for key in ("stderr", "module_stderr", "stdout", "module_stdout")
        ]
    parts += [str(res.get("journal") or "").strip()]
    return "\n".join(dict.fromkeys(part for part in parts if part)) or "the task failed without a message"


def format_diff(res: RawData) -> str:
    """Return the changes of a result as a unified diff, with those of the items of a loop."""
    diff, results = res.get("diff") or [], res.get("results")
    entries = [diff] if isinstance(diff, dict) else diff
    results = results if isinstance(results, list) else []
    items = [item for item in results if isinstance(item, dict) and item.get("changed")]
    texts = (*(format_diff_entry(entry) for entry in entries if isinstance(entry, dict)), *map(format_diff, items))
    return "\n".join(filter(None, texts))


def format_diff_entry(entry: RawData) -> str:
    """Return one entry of Ansible's diff as a unified diff."""
    if "prepared" in entry:
        return str(entry["prepared"])
    before, after = (text_lines(entry.get(key)) for key in ("before", "after"))
    headers = [str(entry.get(f"{key}_header") or key) for key in ("before", "after")]
    return "\n".join(difflib.unified_diff(before, after, headers[0], headers[1], lineterm=""))


def text_lines(value: Any) -> list[str]:
    """Return one side of a diff as lines."""
    return value.splitlines() if isinstance(value, str) else [] if value is None else [str(value)]


def failed_hosts(stats: RawData, keys: Iterable[str] = ("failures", "dark")) -> set[str]:
    """Return the hosts that failed according to Ansible's statistics. Rescued failures do not count."""
    return {host for key in keys for host in stats.get(key) or {}}
