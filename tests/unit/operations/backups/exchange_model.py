"""Models for restore tests: a node whose data is replaced, and a `cluster` process that can be killed any time."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Protocol

from cluster_cli.services.database.restore_note import Note

OLD, NEW = "old", "new"
UNLIMITED = 10**6  # more than the total number of events


class KilledError(BaseException):
    """Raised to simulate that the process on the control machine is killed."""


@dataclass
class KillableProcess:
    """A process that is killed after a number of events."""

    events_left: int = UNLIMITED

    def count_event(self) -> None:
        """Count one event: the start or the end of a step. Raise KilledError if no events are left."""
        if self.events_left == 0:
            raise KilledError
        self.events_left -= 1


@dataclass
class Node:
    """The state of a node. Each method simulates the restore step of the same name."""

    data: str | None = OLD
    running: bool = True
    masked: bool = False
    before: str | None = None
    undone: str | None = None
    incoming: bool = False
    note: Note | None = None

    def look(self) -> dict[str, Any]:
        return {"running": self.running, "incoming": self.incoming, "before": bool(self.before), "moving": False,
                "undone": bool(self.undone), "version": "10.11.1", "note": self.note}  # fmt: skip

    def room(self) -> None:
        """Report enough free space."""

    def stop(self) -> None:
        self.running, self.masked = False, True

    def release(self) -> None:
        self.masked = False

    def put(self) -> dict[str, Any]:
        assert not self.running
        if not self.before:
            self.before, self.data = self.data or "nothing", None
        if self.incoming:
            self.data, self.incoming = NEW, False
        return {"aside": "there"}

    def back(self) -> dict[str, Any]:
        assert not self.running
        if self.before:
            self.undone, self.data, self.before = self.undone or self.data or "nothing", self.before, None
        self.incoming = False
        return {"aside": self.undone or ""}

    def forget(self) -> None:
        self.before = self.undone = self.note = None
        self.incoming = False


@dataclass
class SingleNode(Node, KillableProcess):
    """Node db3, which is restored alone. `step` calls the method that has the name of the step."""

    def step(self, _live: Any, name: str, *args: str, stdin: str = "", **_kwargs: Any) -> dict[str, Any]:
        """Simulate a step of cluster_node/backup_source/exchange/steps.py."""
        assert name == "db3", "a step was run on another node"
        self.count_event()
        reply: dict[str, Any] = getattr(self, args[0])(*([stdin] if stdin else [])) or {}
        self.count_event()
        return reply

    def store_note(self, _live: Any, note: Note) -> Note:
        self.count_event()
        self.note = note
        self.count_event()
        return note

    def stream(self, *_: Any) -> None:
        self.count_event()
        self.incoming = True
        self.count_event()


class Killable(Protocol):
    events_left: int


def killed_at_every_point[Model: Killable](
    make_model: Callable[[], Model], action: Callable[[Model], object]
) -> Iterator[Model]:
    """Interrupt `action` at every possible point, and yield the model after each interruption.

    Each attempt uses a new model, and kills the process one event later than the previous attempt did.
    """
    point = 0
    while True:
        model = make_model()
        model.events_left = point
        try:
            action(model)
        except KilledError:
            model.events_left = UNLIMITED
            yield model
            point += 1
            continue
        return
