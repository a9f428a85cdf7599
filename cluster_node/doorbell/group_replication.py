"""Health check for members of a MySQL group (see "The replication_group_members Table" in MySQL's manual)."""

from typing import Any

from cluster_node.doorbell.mode import Mode, State
from cluster_node.mysql.group import OFFLINE, ONLINE, PRIMARY, UNREACHABLE, has_majority

MEMBERS_QUERY = """SELECT member_id = @@server_uuid, member_state, member_role
    FROM performance_schema.replication_group_members"""
# The query uses read_only and not super_read_only, because read_only alone keeps applications from writing.
# The third column is the lag: the age of the oldest transaction being applied, measured from its original commit.
SERVER_STATE_QUERY = """SELECT @@read_only, @@offline_mode,
    (SELECT COALESCE(MAX(GREATEST(0, TIMESTAMPDIFF(MICROSECOND,
    applying_transaction_original_commit_timestamp, NOW(6)))), 0) / 1000000
    FROM performance_schema.replication_applier_status_by_worker
    WHERE channel_name = 'group_replication_applier' AND applying_transaction <> '')"""


class GroupReplication(Mode):
    """The health rules for a MySQL group. A healthy member reaches a majority. Only the primary accepts writes.

    A member that has lost the majority still reports itself as ONLINE for some time, so its own state is not
    enough. The check therefore also counts how many other members this member reports as UNREACHABLE.
    """

    def state(self, cursor: Any) -> State:
        cursor.execute(MEMBERS_QUERY)
        members = cursor.fetchall()
        cursor.execute(SERVER_STATE_QUERY)
        read_only, offline, lag = cursor.fetchone()
        own_state, own_role = next(((state, role) for is_self, state, role in members if is_self), (OFFLINE, ""))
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
        return is_online(state) and state["member_role"] == PRIMARY and state["super_read_only"] == "0"

    def accepts_reads(self, state: State, max_lag: float) -> bool:
        # Ignore the lag that a primary reports. The value can be left over from the last transaction that this
        # member applied before it was elected.
        lag = 0.0 if state["member_role"] == PRIMARY else float(state["lag_seconds"])
        return is_online(state) and lag <= max_lag


def is_online(state: State) -> bool:
    """Return whether a member is online and reaches a majority."""
    reaches_majority = has_majority(int(state["members"]), int(state["unreachable"]))
    return state["member_state"] == ONLINE and reaches_majority and state["offline_mode"] == "0"
