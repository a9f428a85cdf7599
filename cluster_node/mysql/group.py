"""Evaluate the member list that a server in a MySQL replication group reports.

See MySQL's manual, "The replication_group_members Table". A member that lost the majority still reports itself as
ONLINE for a while. It reports the other members as UNREACHABLE.
"""

from collections.abc import Sequence
from typing import NamedTuple

from cluster_node.base.majority import majority_of

ONLINE, RECOVERING, OFFLINE, UNREACHABLE = "ONLINE", "RECOVERING", "OFFLINE", "UNREACHABLE"
PRIMARY = "PRIMARY"
APPLIER_CHANNEL = "group_replication_applier"  # the channel whose relay log has the transactions of the group
RECEIVED_GTIDS_QUERY = (
    "SELECT received_transaction_set FROM performance_schema.replication_connection_status "
    f"WHERE channel_name = '{APPLIER_CHANNEL}'"
)
# After a crash, MySQL 9.7.4 reads its old relay log again. That can take minutes, and the commits of the log's
# transactions can block forever (cluster_node/group_replication/stuck_commits.py). To prevent that, this statement
# deletes the relay log. Use it only if the group has already applied the transactions in that log.
DELETE_RELAY_LOG = f"RESET REPLICA FOR CHANNEL '{APPLIER_CHANNEL}'"


class Member(NamedTuple):
    """A member of the group. `is_self` is true for the server that was queried."""

    is_self: bool
    state: str
    role: str


def own_state(group: Sequence[Member]) -> str:
    """Return the state of the server that was queried."""
    return next((member.state for member in group if member.is_self), OFFLINE)


def in_working_group(group: Sequence[Member]) -> bool:
    """Return whether a server is a group member that sees a primary and reaches a majority of the group."""
    unreachable = sum(member.state == UNREACHABLE for member in group)
    has_primary = any((member.state, member.role) == (ONLINE, PRIMARY) for member in group)
    return own_state(group) in (ONLINE, RECOVERING) and has_primary and has_majority(len(group), unreachable)


def has_majority(size: int, unreachable: int) -> bool:
    """Return whether a member reaches a majority of a group of `size` members."""
    return size - unreachable >= majority_of(size)
