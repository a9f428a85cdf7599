"""Define what a rule of tuning returns: a proposal, or a note about what it cannot judge."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

from cluster_cli.base.counts import count
from cluster_cli.operations.tune.measurements import Measurements

Kind = Literal["connections", "buffer-pool", "cache-memory", "weights", "workers", "servers"]
Field = tuple[str, ...]
MIB = 1 << 20
MIN_REQUESTS = 200  # fewer requests say nothing about a server


@dataclass(frozen=True)
class Symptom:
    """The figure that a change should lower, and the function that reads it."""

    name: str
    read: Callable[[Measurements], float]


@dataclass(frozen=True)
class Proposal:
    """A change of the topology.

    Attributes:
        subject: What is changed, such as "database main".
        change: The change in words.
        values: The fields to set.
        add: The name of a new node, and the node that it resembles.
        remove: The node to delete.
        by_hand: Why `--apply` does not make the change, and what to do instead; empty if it does.
    """

    kind: Kind
    subject: str
    change: str
    evidence: str
    effect: str
    symptom: Symptom | None = None
    values: Mapping[Field, int | str] = field(default_factory=dict)
    add: tuple[str, str] | None = None
    remove: str | None = None
    by_hand: str = ""

    @property
    def key(self) -> str:
        """What identifies the proposal from one run to the next."""
        return f"{self.kind} of {self.subject}" + (", fewer" if self.remove else "")

    def document(self) -> dict[str, Any]:
        """Return the proposal for the JSON output."""
        texts = {
            name: getattr(self, name) for name in ("kind", "subject", "change", "evidence", "effect", "by_hand")
        }
        values = {".".join(path): value for path, value in self.values.items()}
        return texts | {"values": values, "add": self.add[0] if self.add else None, "remove": self.remove}


@dataclass(frozen=True)
class Note:
    """Something that was not judged, for lack of data, or that no change of the topology can mend."""

    text: str
    lacks_data: bool = True


Finding = Proposal | Note


def too_few(subject: str, number: float, noun: str, needed: int) -> Note:
    """Return the note for too little traffic."""
    return Note(f"{subject}: too little data: {count(round(number), noun)}, and {needed} are needed")


def no_memory(subject: str, evidence: str) -> Note:
    """Return the note for a limit that cannot be raised."""
    return Note(f"{subject}: {evidence}, but the nodes have no memory to spare; give them more", lacks_data=False)


def time_text(seconds: float) -> str:
    """Return the time of a request."""
    return f"{seconds:.1f} s" if seconds >= 1 else f"{1000 * seconds:.{0 if seconds >= 0.01 else 1}f} ms"
