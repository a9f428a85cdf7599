"""Describe the replication position of data that was restored from a backup."""

import json
from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class RestoredPosition:
    """The replication position of restored data.

    Attributes:
        gtid: The GTID position. For MySQL, it is the exact GTID set.
        group: The UUID of the Galera group. The other modes do not use it.
        seqno: The sequence number within the Galera group. The other modes do not use it.
    """

    gtid: str
    group: str = ""
    seqno: int = 0

    def to_json(self, history: Sequence[str]) -> str:
        """Return the position as JSON for the steps that write it into a node's restored data.

        These steps are `seat` and `settle` in cluster_node/backup_source/exchange. `history` is the GTID history
        that matches the restored data, as the node's binary logs would record it.
        """
        return json.dumps({"history": list(history), "group": self.group, "seqno": self.seqno})
