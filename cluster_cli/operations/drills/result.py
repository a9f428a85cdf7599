"""Define the result of a drill and its verdicts."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import UTC, datetime
from typing import Any

from cluster_cli.operations.drills.measures import ClientMeasurement

PASSED, FAILED, IMPOSSIBLE, UNMEASURED = "passed", "failed", "impossible", "unmeasured"


@dataclass(frozen=True)
class DrillResult:
    """The result of a drill. Times are in seconds after the fault began.

    Attributes:
        drill: The name of the drill.
        what: The description of the fault.
        began: The time at which the fault began, in ISO 8601.
        nodes: The nodes that had the fault.
        moments: The time of each milestone by name, for example "detected" and "healthy".
        clients: The measurements of each test client.
        unmeasured: The clients that were already failing before the fault, each with its error.
        changes: The state changes of the nodes, as (time, node, description).
        alerts: The alerts that detected the fault.
        reasons: The reasons why the drill failed.
        impossible: The reason why the fault could not be injected, or "" if it could.
        measured: Whether a test client of the affected service was measured. It is also true if the service has no
            test clients.
        older_problems: The problems that the cluster had before the drills. They do not count.
    """

    drill: str
    what: str
    began: str
    nodes: Sequence[str] = ()
    moments: Mapping[str, float | None] = field(default_factory=dict)
    clients: Sequence[ClientMeasurement] = ()
    unmeasured: Mapping[str, str] = field(default_factory=dict)
    changes: Sequence[tuple[float, str, str]] = ()
    alerts: Sequence[str] = ()
    reasons: Sequence[str] = ()
    impossible: str = ""
    measured: bool = True
    older_problems: Sequence[str] = ()

    @property
    def verdict(self) -> str:
        """Return "passed", "failed", "impossible" (no fault injected) or "unmeasured" (no client measured)."""
        if self.reasons:
            return FAILED
        return IMPOSSIBLE if self.impossible else PASSED if self.measured else UNMEASURED

    @property
    def is_repaired(self) -> bool:
        """Return whether the cluster was healthy again after the drill."""
        return self.moments.get("healthy") is not None

    def document(self) -> dict[str, Any]:
        """Return the result as a JSON document."""
        clients = [asdict(client) | {"failed_percent": client.failed_percent} for client in self.clients]
        return asdict(self) | {"clients": clients, "verdict": self.verdict}


def format_utc(timestamp: float) -> str:
    """Format a Unix time as ISO 8601, in UTC."""
    return datetime.fromtimestamp(timestamp, UTC).isoformat(timespec="milliseconds")
