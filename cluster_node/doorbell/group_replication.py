"""Health check for members of a MySQL group (MySQL's manual, "The replication_group_members Table")."""

from typing import Any

from cluster_node.doorbell.mode import Mode, State
from cluster_node.mysql.group import OFFLINE, ONLINE, PRIMARY, UNREACHABLE, has_majority

MEMBERS = """SELECT member_id = @@server_uuid, member_state, member_role
    FROM performance_schema.replication_group_members"""
# The query uses read_only and not super_read_only, because read_only alone keeps applications from writing.
# The third column is the lag: the age of the oldest transaction being applied, measured from its original commit.
SELF = """SELECT @@read_only, @@offline_mode, (SELECT COALESCE(MAX(GREATEST(0, TIMESTAMPDIFF(MICROSECOND,
    applying_transaction_original_commit_timestamp, NOW(6)))), 0) / 1000000
    FROM performance_schema.replication_applier_status_by_worker
    WHERE channel_name = 'group_replication_applier' AND applying_transaction <> '')"""


class GroupReplication(Mode):
    """A member that reaches a majority of the group. Only the primary accepts writes.

    A member without a majority still reports itself as ONLINE for some time, and the others as UNREACHABLE.
    """

    def state(self, cursor: Any) -> State:
        cursor.execute(MEMBERS)
        members = cursor.fetchall()
        cursor.execute(SELF)
        read_only, offline, lag = cursor.fetchone()
        own_state, own_role = next(((state, role) for own, state, role in members if own), (OFFLINE, ""))
        return {
            "member_state": own_state,
            "member_role": own_role,
            "members": str(len(members)),
            "unreachable": str(sum(state == UNREACHABLE for _, state, _ in members)),
            "super_read_only": str(read_only),
            "offline_mode": str(offline),
            "lag_seconds": str(lag),
        }

    def accepts_writes(self, state: State) -> bool:
        return online(state) and state["member_role"] == PRIMARY and state["super_read_only"] == "0"

    def accepts_reads(self, state: State, max_lag: float) -> bool:
        # Ignore the lag of a primary: it can still report the last transaction from before its election.
        lag = 0.0 if state["member_role"] == PRIMARY else float(state["lag_seconds"])
        return online(state) and lag <= max_lag


def online(state: State) -> bool:
    """Return whether a member is online and reaches a majority."""
    majority = has_majority(int(state["members"]), int(state["unreachable"]))
    return state["member_state"] == ONLINE and majority and state["offline_mode"] == "0"
