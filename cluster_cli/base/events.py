"""Define the events of runs and operations as plain values, which can be written as JSON.

An `Event` belongs to a run, and is written to the run's journal. An operation can consist of several runs. Its
caller receives their events, and the other kinds of `OperationEvent` between them (see caller.py).
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

TaskStatus = Literal["ok", "changed", "failed", "unreachable", "skipped"]
Detail = Literal["quiet", "waits", "verbose"] | None  # how much of a run is shown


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


@dataclass(frozen=True)
class RunPlanned:
    """A run is about to start. This event has what a progress display needs beyond the run's own events.

    Attributes:
        estimate: The seconds that each stage took in a past run.
        stage_nodes: The nodes of each stage, if they are known.
    """

    estimate: Mapping[str, float]
    stage_nodes: Mapping[str, Sequence[str]]
    detail: Detail


@dataclass(frozen=True)
class TimingRow:
    """A row of the timing table, which shows how long a run's stages and slowest tasks took.

    Attributes:
        seconds: The wall time of the stage or task.
        share: That time as a fraction of the whole run, from 0 to 1.
    """

    kind: Literal["stage", "task"]
    stage: str
    name: str
    seconds: float
    share: float


@dataclass(frozen=True)
class RunSummary:
    """The result of `up` or `verify`.

    Attributes:
        cluster: The name for the cluster in suggested commands.
        errors: One message for each failure.
        timings: Where the time went; empty if nothing was changed.
        endpoints: One line for each address that clients connect to; empty unless `up` succeeded.
        document: The JSON document for scripts (docs/reference/up-json.md).
    """

    cluster: str
    code: int
    checks: Sequence[TestEnded]
    errors: Sequence[str]
    timings: Sequence[TimingRow]
    endpoints: Sequence[str]
    document: Mapping[str, Any]


@dataclass(frozen=True)
class Notice:
    """A message for the user."""

    text: str


@dataclass(frozen=True)
class NodeStep:
    """The change of a node reached a new step, `seconds` after the operation began."""

    seconds: float
    node: str
    text: str


@dataclass(frozen=True)
class NodeWait:
    """A progress message of a long step that is not part of a run. `text` can be raw output from the node."""

    node: str
    text: str


@dataclass(frozen=True)
class StepFailed:
    """A step of an operation failed, with one message for each failure."""

    errors: Sequence[str]


@dataclass(frozen=True)
class ServiceChanged:
    """An operation on several services is done with one of them. `document` is that service's JSON result."""

    document: Mapping[str, Any]


@dataclass(frozen=True)
class TopologyEdited:
    """An operation changes these lines of the topology file, or would change them in a dry run."""

    diff: str


@dataclass(frozen=True)
class TopologyApplied:
    """An operation applied the topology. Unless `is_last` is set, it will apply the topology again."""

    summary: RunSummary
    is_last: bool


@dataclass(frozen=True)
class Uninstalled:
    """What the uninstallation restored, removed and kept on a node.

    Attributes:
        back: The systemd units that are running again with their configuration from before the installation.
        removed: How many packages and files were removed.
        left: The items that were kept, each with the reason.
    """

    node: str
    back: Sequence[str]
    removed: Mapping[str, int]
    left: Sequence[str]


Event = RunStarted | StageStarted | Step | TaskStarted | TaskEnded | StageEnded | TestEnded | RunEnded
OperationEvent = (
    Event
    | RunPlanned
    | Notice
    | NodeStep
    | NodeWait
    | StepFailed
    | ServiceChanged
    | TopologyEdited
    | TopologyApplied
    | Uninstalled
)
Listener = Callable[[Event], None]


def fan_out(*listeners: Listener) -> Listener:
    """Return a listener that passes every event to all given listeners, in order."""

    def notify_all(event: Event) -> None:
        for listener in listeners:
            listener(event)

    return notify_all
