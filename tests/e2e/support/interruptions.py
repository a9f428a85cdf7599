"""Random moments at which to interrupt an upgrade. The moments are spread over the upgrades of all nodes."""

import random
import signal
import time
from dataclasses import dataclass, field

from .data_tier import SEED


@dataclass(frozen=True)
class Moment:
    """When to send the signal `number`: `seconds` after `nodes_done` nodes are upgraded.

    If that many nodes are already upgraded when a run starts, the time counts from the start of the run.
    """

    nodes_done: int
    seconds: float
    number: signal.Signals


def random_moments(name: str, count: int, nodes: int, span: float) -> list[Moment]:
    """Return random moments in chronological order. `span` is roughly the seconds needed to upgrade one node."""
    rng, signals = random.Random(f"{SEED} {name}"), (signal.SIGINT, signal.SIGKILL)
    return [Moment(index * nodes // count, rng.uniform(1, span), signals[index % 2]) for index in range(count)]


@dataclass
class Interruptions:
    """Follows the progress of an upgrade, and interrupts it at the planned moments.

    Each run of the upgrade command is interrupted at most once. The next run then uses the next moment.
    """

    remaining: list[Moment]
    nodes: int
    upgraded: set[str] = field(default_factory=set)
    sent: signal.Signals | None = None
    due: float | None = None

    def begin(self) -> None:
        """Prepare for the next run."""
        self.sent = self.due = None

    def __call__(self, line: str) -> signal.Signals | None:
        """Return the signal to send now, if any.

        After the last node is done, the signal is due at once, so that the upgrade cannot end with unused moments.
        """
        if line.endswith("  is healthy\n"):
            self.upgraded.add(line.split()[1])
        if self.sent or not self.remaining or len(self.upgraded) < self.remaining[0].nodes_done:
            return None
        self.due = self.due or time.monotonic() + self.remaining[0].seconds
        if time.monotonic() >= self.due or (line and len(self.upgraded) == self.nodes):
            self.sent = self.remaining.pop(0).number
        return self.sent
