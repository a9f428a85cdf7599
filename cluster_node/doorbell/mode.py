"""The interface that the health check needs for each replication mode."""

from abc import ABC, abstractmethod
from typing import Any

State = dict[str, str]  # the values that a server reports, keyed by lower-case name


class Mode(ABC):
    """The health rules of one replication mode."""

    @abstractmethod
    def state(self, cursor: Any) -> State:
        """Query the server through a pymysql cursor, and return its state."""

    @abstractmethod
    def accepts_writes(self, state: State) -> bool:
        """Return whether a server in this state accepts writes."""

    @abstractmethod
    def accepts_reads(self, state: State, max_lag: float) -> bool:
        """Return whether the data is recent enough for reads. `max_lag` is the limit in seconds."""
