"""The position of data that was restored from a backup."""

import json
from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class RestoredPosition:
    """The replication position of restored data.

    Attributes:
        gtid: The GTID position. For MySQL, it is the exact GTID set.
        group: Only for Galera. The UUID of the group.
        seqno: Only for Galera. The sequence number within the group.
    """

    gtid: str
    group: str = ""
    seqno: int = 0

    def document(self, history: Sequence[str]) -> str:
        """Return the position as JSON for the steps that write it into a node's restored data.

        These steps are `seat` and `settle` in cluster_node/backup_source/exchange. `history` has the GTIDs that
        the binary logs of the node would have.
        """
        return json.dumps({"history": list(history), "group": self.group, "seqno": self.seqno})
