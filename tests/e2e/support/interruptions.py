"""Random moments at which an upgrade is interrupted, spread over all its nodes."""

import random
import signal
import time
from dataclasses import dataclass, field

from .data_tier import SEED


@dataclass(frozen=True)
class Moment:
    """When to send the signal `number`: `seconds` after `done` nodes are upgraded.

    If that many nodes are already upgraded when a run starts, the time counts from the start of the run.
    """

    done: int
    seconds: float
    number: signal.Signals


def moments(name: str, count: int, nodes: int, span: float) -> list[Moment]:
    """Return random moments in chronological order. `span` is roughly the seconds needed to upgrade one node."""
    chance, signals = random.Random(f"{SEED} {name}"), (signal.SIGINT, signal.SIGKILL)
    return [Moment(each * nodes // count, chance.uniform(1, span), signals[each % 2]) for each in range(count)]


@dataclass
class Interruptions:
    """Follows the progress of an upgrade of some nodes, and interrupts each run once while moments are left."""

    left: list[Moment]
    nodes: int
    done: set[str] = field(default_factory=set)
    sent: signal.Signals | None = None
    due: float | None = None

    def begin(self) -> None:
        """Prepare for the next run."""
        self.sent = self.due = None

    def __call__(self, line: str) -> signal.Signals | None:
        """Return the signal to send now, if any.

        Once the last node is done, the signal is due at once, so that the upgrade cannot end with moments left.
        """
        if line.endswith("  works\n"):
            self.done.add(line.split()[1])
        if self.sent or not self.left or len(self.done) < self.left[0].done:
            return None
        self.due = self.due or time.monotonic() + self.left[0].seconds
        if time.monotonic() >= self.due or (line and len(self.done) == self.nodes):
            self.sent = self.left.pop(0).number
        return self.sent
