"""Define the events of a run as plain values. Listeners display the events or write them to a journal."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal

TaskStatus = Literal["ok", "changed", "failed", "unreachable", "skipped"]


@dataclass(frozen=True)
class RunStarted:
    """A run started.

    Attributes:
        stages: The names of the run's stages, in order.
        nodes: All nodes of the topology.
    """

    run: str
    cluster: str
    verb: str
    stages: tuple[str, ...]
    nodes: tuple[str, ...]


@dataclass(frozen=True)
class StageStarted:
    """A stage of a run started. A stage is either a playbook or one of the steps "lab", "contact" and "verify".

    Attributes:
        needed: False if the stage is skipped because nothing has changed since the last run.
    """

    stage: str
    title: str
    needed: bool = True


@dataclass(frozen=True)
class Step:
    """A progress message for work outside Ansible, such as building an image.

    Attributes:
        keep: Whether the message stays on the screen after the run.
    """

    stage: str
    text: str
    node: str = ""
    keep: bool = False


@dataclass(frozen=True)
class TaskStarted:
    """An Ansible task started."""

    stage: str
    role: str
    task: str


@dataclass(frozen=True)
class TaskEnded:
    """An Ansible task ended on a node.

    Attributes:
        seconds: The wall time of the task.
        message: Why the task failed, or how the task's change affects services.
    """

    stage: str
    role: str
    task: str
    node: str
    status: TaskStatus
    seconds: float
    message: str = ""
    diff: str = ""
    ignored: bool = False  # the playbook handled the failure, so it does not count as a failure


@dataclass(frozen=True)
class StageEnded:
    """A stage ended.

    Attributes:
        seconds: The wall time of the stage.
        changed: The number of task results that report a change. Each task has one result per node.
        failed: The number of task results that report a failure.
        unreachable: The number of task results that report an unreachable node.
    """

    stage: str
    seconds: float
    changed: int
    failed: int
    unreachable: int


@dataclass(frozen=True)
class TestEnded:
    """A verification test ended.

    Attributes:
        role: The role under test. The test's directory has the same name.
        node: The node under test; empty for tests of the whole cluster.
        message: Why the test failed or was skipped. If the test passed, this is an optional note.
    """

    __test__ = False  # stops pytest from collecting this class because of its name

    role: str
    node: str
    test: str
    outcome: Literal["passed", "failed", "skipped"]
    seconds: float
    message: str = ""


@dataclass(frozen=True)
class RunEnded:
    """A run ended with the exit code `code`, after `seconds` of wall time."""

    code: int
    seconds: float
    summary: dict[str, object] = field(default_factory=dict)


Event = RunStarted | StageStarted | Step | TaskStarted | TaskEnded | StageEnded | TestEnded | RunEnded
Listener = Callable[[Event], None]


def fan_out(*listeners: Listener) -> Listener:
    """Return a listener that passes every event to all given listeners, in order."""

    def notify_all(event: Event) -> None:
        for listener in listeners:
            listener(event)

    return notify_all
