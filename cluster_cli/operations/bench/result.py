"""These classes hold the result of `cluster bench`."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.servers import Share

SCHEMA_VERSION = 1
NORMAL, STICKY, RELOAD, DRAIN = "normal", "sticky", "reload", "drain"  # the parts of a measurement, in order


@dataclass(frozen=True)
class StickyResult:
    """The result of the test of whether clients stay with their server.

    Attributes:
        by: How the load balancer recognises a client: "cookie" or "source" (the client's address).
        moved: The number of requests that went to a different server than the client's previous request.
    """

    by: str
    clients: int
    requests: int
    moved: int


@dataclass
class Measurement:
    """The results of all parts of a measurement.

    Attributes:
        parts: The load generator's result for each part: normal operation, a reload, and a drain.
        servers: The share of the requests that each server got.
        sticky: The result of the stickiness test, or None if it did not run.
        drained: The server that was drained, as "BACKEND/SERVER".
        notes: Remarks for the user about what could not be measured, or could not be cleaned up afterwards.
    """

    parts: dict[str, Load] = field(default_factory=dict)
    servers: list[Share] = field(default_factory=list)
    sticky: StickyResult | None = None
    drained: str = ""
    notes: list[str] = field(default_factory=list)

    def document(self) -> dict[str, Any]:
        """Return the result as a dictionary for the JSON output."""
        return {
            "parts": [{"part": name, **load.document()} for name, load in self.parts.items()],
            "servers": [asdict(share) for share in self.servers],
            "sticky": asdict(self.sticky) if self.sticky else None,
            "drained": self.drained,
            "notes": self.notes,
        }

    def exceeds(self, percent: float) -> bool:
        """Return whether more than `percent` percent of the requests failed in any part."""
        return any(load.failed_percent > percent for load in self.parts.values())


Document = Mapping[str, Any]
