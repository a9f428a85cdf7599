"""Read the state of a MySQL group's nodes, and control whether a node joins the group."""

import time
from collections.abc import Mapping

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.live import collect_outcomes
from cluster_cli.services.database.group_replication_status import (
    STATE_COMMAND,
    is_healthy_member,
    is_primary,
    member,
)
from cluster_cli.services.database.status_rows import ServerRow
from cluster_node.mysql.gtid_sets import GtidSet, union

JOIN_UNIT = "cluster-group-join"
STARTUP_SECONDS = 180.0
WAIT_FOR_SERVER = "until mysql --no-defaults -e 'SELECT 1' >/dev/null 2>&1; do sleep 1; done"
Nodes = dict[str, ServerRow]


def member_states(live: LiveDatabase) -> Nodes:
    """Return the state of each node, in the format that group_replication_status.py defines."""
    return {node: member(result) for node, result in collect_outcomes(live, live.nodes, STATE_COMMAND).items()}


def describe_nodes(nodes: Mapping[str, ServerRow]) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    all_gtids = union(GtidSet.parse(row["has"]) for row in nodes.values())
    return tuple(state_line(name, row, all_gtids) for name, row in nodes.items())


def state_line(name: str, row: ServerRow, all_gtids: GtidSet) -> str:
    """Return one line about a node: its state, its transactions, and how many transactions it lacks."""
    if row["state"] is None:
        return f"{name}: its server does not answer"
    node_gtids = GtidSet.parse(row["has"])
    missing_text = f", lacks {len(all_gtids - node_gtids)} transactions" if all_gtids - node_gtids else ""
    state = f"{row['state']} {row['role'].strip('-')}".strip()
    return f"{name}: {state}, has {node_gtids or 'nothing'}{missing_text}"


def find_primary(nodes: Mapping[str, ServerRow]) -> str | None:
    """Return the primary of the group; None if there is none."""
    return next((name for name, row in nodes.items() if is_primary(row)), None)


def online_members(nodes: Mapping[str, ServerRow]) -> list[str]:
    """Return the nodes that are online members of a group that has a majority."""
    return [name for name, row in nodes.items() if is_healthy_member(row)]


def disable_auto_join(live: LiveDatabase, node: str) -> None:
    """Prevent a node from joining automatically, until `enable_auto_join` is called."""
    run_checked(live, node, f"systemctl stop {JOIN_UNIT}")


def enable_auto_join(live: LiveDatabase, node: str) -> None:
    """Let a node join automatically, now and whenever it is not a member."""
    run_checked(live, node, f"systemctl restart {JOIN_UNIT}")


def run_checked(live: LiveDatabase, node: str, command: str, seconds: float = 30) -> str:
    """Run a command on a node and return its output. Raises ClusterError with the error output if it fails."""
    result = live.run(node, command, seconds=seconds)
    if result.rc != 0:
        raise ClusterError(f"a command failed on {node}", where=command, why=result.err.strip())
    return result.out


def wait_for_server(live: LiveDatabase, node: str) -> None:
    """Wait until a node's server responds. Raises ClusterError after a timeout."""
    run_checked(live, node, WAIT_FOR_SERVER, STARTUP_SECONDS)


def wait_until_joined(live: LiveDatabase, node: str, seconds: float) -> None:
    """Wait until a node is an online member. Raises ClusterError after a timeout."""
    deadline = time.monotonic() + seconds
    while not is_healthy_member(row := member_states(live)[node]):
        if time.monotonic() > deadline:
            reason = f"it is {row['state'] or 'not answering'} after {seconds:g} s"
            hint = f"see: cluster logs -n {node} -s {JOIN_UNIT}"
            raise ClusterError(f"{node} did not join its group", why=reason, hint=hint)
        live.report(node, f"joining ({row['state'] or 'its server is starting'})")
        time.sleep(1)
