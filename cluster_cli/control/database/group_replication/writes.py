"""Block and allow writes on the primary of a MySQL group."""

from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.group_replication.nodes import describe_nodes, find_primary, member_states
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import WriteState
from cluster_cli.control.plan import refusal_error
from cluster_cli.topology.site_pairs import pair_of

TIMEOUT_SECONDS = 30.0  # long, because setting super_read_only waits for running writes to finish
# MySQL runs this "member action" to make each new primary writable (MySQL's manual, "Configuring Member Actions").
# The setting applies to the whole group, so disabling the action on one node keeps all future primaries read-only.
MEMBER_ACTION = "'mysql_disable_super_read_only_if_primary', 'AFTER_PRIMARY_ELECTION'"


def check_block(live: LiveDatabase) -> WriteState:
    """Return the primary and the unreachable nodes.

    Raises ClusterError if all nodes respond and none of them is the primary.
    """
    nodes = member_states(live)
    lines, node = describe_nodes(nodes), find_primary(nodes)
    unresponsive = [name for name, row in nodes.items() if row["state"] is None]
    if node is None and not unresponsive:
        raise no_primary_error(lines)
    return WriteState(lines, unresponsive, node or "")


def check_allow(live: LiveDatabase) -> WriteState:
    """Return the primary and the unreachable nodes. Raises ClusterError if there is no primary."""
    state = check_block(live)
    if not state.node:
        raise no_primary_error(state.evidence)
    return state


def no_primary_error(lines: tuple[str, ...]) -> ClusterError:
    """Return the error for a group that is not running."""
    return refusal_error("the group has no primary", "the group is not running:", "see: cluster recover", lines)


def block(live: LiveDatabase, _nodes: Sequence[str]) -> None:
    """Make the primary and all future primaries read-only.

    Raises ClusterError if there is no primary, or if a statement times out.
    """
    node = check_allow(live).node
    if pair_of(live.workspace.topology, live.name) is None:  # with two sites, the action is always disabled
        live.query(node, f"SELECT group_replication_disable_member_action({MEMBER_ACTION})", TIMEOUT_SECONDS)
    live.query(node, "SET GLOBAL super_read_only = ON", TIMEOUT_SECONDS)


def allow(live: LiveDatabase, node: str) -> None:
    """Make the primary and all future primaries writable.

    The current primary is made writable first, because only a writable primary can enable MEMBER_ACTION.

    If the database has two sites, this function does nothing. In that case, a service on the nodes makes the
    primary writable.
    """
    if pair_of(live.workspace.topology, live.name):
        return
    live.query(node, "SET GLOBAL super_read_only = OFF; SET GLOBAL read_only = OFF", TIMEOUT_SECONDS)
    live.query(node, f"SELECT group_replication_enable_member_action({MEMBER_ACTION})", TIMEOUT_SECONDS)
