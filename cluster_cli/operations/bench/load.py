"""Represent the throughput, latency and errors that a load generator measured."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import Any


@dataclass(frozen=True)
class Load:
    """The result of a load generator.

    Attributes:
        requests: The number of requests, including failed ones. For a database, these are transactions.
        seconds: How long the load lasted.
        latency: The latency in milliseconds by percentile (such as "99"). The key "100" has the maximum.
        errors: The number of failures by reason.
    """

    requests: int
    seconds: float
    latency: Mapping[str, float]
    errors: Mapping[str, int]

    @property
    def failed(self) -> int:
        """Return the number of requests that failed."""
        return min(self.requests, sum(self.errors.values()))

    @property
    def failed_percent(self) -> float:
        """Return the percentage of requests that failed."""
        return round(100 * self.failed / self.requests, 3) if self.requests else 100.0

    @property
    def rate(self) -> float:
        """Return the number of successful requests per second."""
        return round((self.requests - self.failed) / self.seconds, 1) if self.seconds else 0.0

    def document(self) -> dict[str, Any]:
        """Return the result as a dictionary for the JSON output."""
        return asdict(self) | {
            "failed": self.failed,
            "failed_percent": self.failed_percent,
            "per_second": self.rate,
        }
