"""Block and allow writes on the primary of a MySQL group."""

from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.group_replication.nodes import evidence, members, primary
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import WriteState
from cluster_cli.databases.plan import refused
from cluster_cli.topology.site_pairs import pair_of

SECONDS = 30.0  # the statement waits until running writes have finished
# This member action makes each new primary writable (MySQL's manual, "Configuring Member Actions"). Whether it is
# enabled is stored for the whole group.
ACTION = "'mysql_disable_super_read_only_if_primary', 'AFTER_PRIMARY_ELECTION'"


def check_block(live: Live) -> WriteState:
    """Return the primary and the unreachable nodes. Raises ClusterError if all answer and none is the primary."""
    nodes = members(live)
    lines, node = evidence(nodes), primary(nodes)
    silent = [name for name, row in nodes.items() if row["state"] is None]
    if node is None and not silent:
        raise no_primary(lines)
    return WriteState(lines, silent, node or "")


def check_allow(live: Live) -> WriteState:
    """Return the primary and the unreachable nodes. Raises ClusterError if there is no primary."""
    state = check_block(live)
    if not state.node:
        raise no_primary(state.evidence)
    return state


def no_primary(lines: tuple[str, ...]) -> ClusterError:
    """Return the error for a group that does not run."""
    return refused("the group has no primary", "it is not running:", "see: cluster recover", lines)


def block(live: Live, _nodes: Sequence[str]) -> None:
    """Make the primary and all future primaries read-only.

    Raises ClusterError if there is no primary, or after a timeout.
    """
    node = check_allow(live).node
    if pair_of(live.workspace.topology, live.name) is None:  # with two sites, the action is always disabled
        live.ask(node, f"SELECT group_replication_disable_member_action({ACTION})", SECONDS)
    live.ask(node, "SET GLOBAL super_read_only = ON", SECONDS)


def allow(live: Live, node: str) -> None:
    """Make the primary and all future primaries writable.

    The current primary comes first, because only a writable primary can enable the member action. With two sites,
    do nothing: the nodes make their primary writable themselves.
    """
    if pair_of(live.workspace.topology, live.name):
        return
    live.ask(node, "SET GLOBAL super_read_only = OFF; SET GLOBAL read_only = OFF", SECONDS)
    live.ask(node, f"SELECT group_replication_enable_member_action({ACTION})", SECONDS)
