"""Health check for nodes of a Galera cluster (see "Galera status variables" in Galera's documentation)."""

from typing import Any

from cluster_node.doorbell.mode import Mode, State

STATUS_QUERY = """SELECT variable_name, variable_value FROM information_schema.global_status WHERE variable_name IN
    ('wsrep_cluster_size', 'wsrep_cluster_status', 'wsrep_local_recv_queue', 'wsrep_local_state', 'wsrep_ready')
    UNION SELECT 'read_only', @@read_only"""
READY_STATUS = {"wsrep_cluster_status": "Primary", "wsrep_ready": "ON"}
DONOR, SYNCED = "2", "4"  # wsrep_local_state
MAX_QUEUE = 100  # write sets waiting to be applied; Galera's flow control uses the same limit


class Galera(Mode):
    """The health rules for Galera. A healthy node is in the primary component and has all data."""

    def state(self, cursor: Any) -> State:
        cursor.execute(STATUS_QUERY)
        return {str(name).lower(): str(value) for name, value in cursor.fetchall()}

    def accepts_writes(self, state: State) -> bool:
        """See the base class.

        A donor (a node that is sending its data to another node) accepts writes too, because mariabackup permits
        writes during the transfer.
        """
        ready = READY_STATUS.items() <= state.items() and state["wsrep_local_state"] in (SYNCED, DONOR)
        return ready and state["read_only"] == "0"

    def accepts_reads(self, state: State, max_lag: float) -> bool:  # noqa: ARG002 - checks the queue instead
        ready = READY_STATUS.items() <= state.items() and state["wsrep_local_state"] == SYNCED
        return ready and int(state["wsrep_local_recv_queue"]) <= MAX_QUEUE
