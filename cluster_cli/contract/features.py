"""Declare what a feature that all services share cannot do for one of them.

Support needs no further declaration: it follows from the service's stores, drills, dashboards and archives.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Literal

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath

Feature = Literal["backup", "upgrade", "bundle", "rehearsal", "runners", "drills", "dashboards"]


@dataclass(frozen=True)
class Cannot:
    """A gap. `validate`, the feature's command and the table of what is supported show it.

    Attributes:
        reason: A sentence that names the service or its part, without a capital or a full stop.
        hint: What the user can do instead.
        found_at: For a gap that only some topologies have, returns the fields that cause it.
    """

    reason: str
    hint: str = ""
    found_at: Callable[[Topology], Iterable[FieldPath]] | None = None

    def __str__(self) -> str:
        return "; ".join(filter(None, (self.reason, self.hint)))


def without_drill(title: str) -> Cannot:
    """Return the gap of a service that no client of a drill can measure."""
    return Cannot(f"no drill measures {title}", "a drill of another service on the same node still interrupts it")
