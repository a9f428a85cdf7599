"""Block and allow writes on the nodes of a Galera group."""

from collections.abc import Sequence

from cluster_cli.control.database.galera.nodes import describe_nodes, member_states
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import WriteState
from cluster_cli.topology.site_pairs import pair_of

BLOCK_SECONDS = 30.0  # the statement waits until running writes have finished


def write_state(live: LiveDatabase) -> WriteState:
    """Return the state of all nodes, and the nodes that did not respond."""
    nodes = member_states(live)
    return WriteState(describe_nodes(nodes), [node for node, row in nodes.items() if row["state"] is None])


def block(live: LiveDatabase, nodes: Sequence[str]) -> None:
    """Make the servers of these nodes read-only."""
    live.on_all(nodes, lambda node: live.query(node, "SET GLOBAL read_only = ON", BLOCK_SECONDS))


def allow(live: LiveDatabase, node: str) -> None:
    """Make a node's server writable.

    If the database has two sites, do nothing, because a service on the active site's nodes makes them writable.
    """
    if pair_of(live.workspace.topology, live.name) is None:
        live.query(node, "SET GLOBAL read_only = OFF")
