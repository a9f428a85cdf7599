"""Block and allow writes on the nodes of a Galera group."""

from collections.abc import Sequence

from cluster_cli.databases.galera.nodes import evidence, members
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import WriteState
from cluster_cli.topology.site_pairs import pair_of

BLOCK_SECONDS = 30.0  # the statement waits until running writes have finished


def write_state(live: Live) -> WriteState:
    """Return the state of all nodes, and which of them did not answer."""
    nodes = members(live)
    return WriteState(evidence(nodes), [node for node, row in nodes.items() if row["state"] is None])


def block(live: Live, nodes: Sequence[str]) -> None:
    """Make the servers of these nodes read-only."""
    live.on_all(nodes, lambda node: live.ask(node, "SET GLOBAL read_only = ON", BLOCK_SECONDS))


def allow(live: Live, node: str) -> None:
    """Make a node's server writable. With two sites, do nothing: nodes of the active site do this themselves."""
    if pair_of(live.workspace.topology, live.name) is None:
        live.ask(node, "SET GLOBAL read_only = OFF")
