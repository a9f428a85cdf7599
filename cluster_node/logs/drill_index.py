"""The test client of the log index in `cluster drill`. It logs numbered records, which a search must find."""

import time
from collections.abc import Sequence

from cluster_node.drill.entries import Settings
from cluster_node.logs import drill, index
from cluster_node.logs.query import Query
from cluster_node.logs.shipper.endpoint import NotAcceptedError


class Entries(drill.Entries):
    """The records of a drill. They are read on a receiver."""

    def __init__(self, settings: Settings, turn: int) -> None:
        # Its own mark, because the client of the receivers may log the same numbers.
        super().__init__({**settings, "mark": f"index{settings['mark']}"}, turn)

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the records that the index has; none while it is behind."""
        try:
            lines = index.ask(index.records, Query(words=[f"drill-{self.settings['mark']}"]), time.time())
        except NotAcceptedError:
            return []
        return [int(word) for line in lines if (word := line.split()[-1]).isdigit()]
