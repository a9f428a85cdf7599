"""Read the state of the nodes of a MySQL group, and let nodes join or keep them out."""

import time
from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.live import Live
from cluster_cli.databases.questions import outcomes
from cluster_cli.services.database.group_replication_status import QUESTION, is_primary, member, takes_part
from cluster_node.mysql.gtid_sets import GtidSet, union

JOIN_UNIT = "cluster-group-join"
ANSWER_SECONDS = 180.0
ANSWERS = "until mysql --no-defaults -e 'SELECT 1' >/dev/null 2>&1; do sleep 1; done"
Nodes = dict[str, dict[str, Any]]


def members(live: Live) -> Nodes:
    """Return the state of each node, as group_replication_status.member describes it."""
    return {node: member(answer) for node, answer in outcomes(live, live.nodes, QUESTION).items()}


def evidence(nodes: Mapping[str, Mapping[str, Any]]) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    everything = union(GtidSet.parse(row["has"]) for row in nodes.values())
    return tuple(state_line(name, row, everything) for name, row in nodes.items())


def state_line(name: str, row: Mapping[str, Any], everything: GtidSet) -> str:
    """Return one line about a node: its state, its transactions, and how many it lacks."""
    if row["state"] is None:
        return f"{name}: its server does not answer"
    has = GtidSet.parse(row["has"])
    lacks = f", lacks {len(everything - has)} transactions" if everything - has else ""
    state = f"{row['state']} {row['role'].strip('-')}".strip()
    return f"{name}: {state}, has {has or 'nothing'}{lacks}"


def primary(nodes: Mapping[str, Mapping[str, Any]]) -> str | None:
    """Return the primary of the group; None if there is none."""
    return next((name for name, row in nodes.items() if is_primary(row)), None)


def online_members(nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the nodes that are online members of a group that has a majority."""
    return [name for name, row in nodes.items() if takes_part(row)]


def keep_out(live: Live, node: str) -> None:
    """Prevent a node from joining automatically, until `let_join`."""
    run_checked(live, node, f"systemctl stop {JOIN_UNIT}")


def let_join(live: Live, node: str) -> None:
    """Let a node join automatically, now and whenever it is not a member."""
    run_checked(live, node, f"systemctl restart {JOIN_UNIT}")


def run_checked(live: Live, node: str, command: str, seconds: float = 30) -> str:
    """Run a command on a node and return its output. Raises ClusterError with the error output if it fails."""
    answer = live.run(node, command, seconds=seconds)
    if answer.rc != 0:
        raise ClusterError(f"a command failed on {node}", where=command, why=answer.err.strip())
    return answer.out


def wait_answers(live: Live, node: str) -> None:
    """Wait until a node's server answers. Raises ClusterError after a timeout."""
    run_checked(live, node, ANSWERS, ANSWER_SECONDS)


def wait_joined(live: Live, node: str, seconds: float) -> None:
    """Wait until a node is an online member. Raises ClusterError after a timeout."""
    deadline = time.monotonic() + seconds
    while not takes_part(row := members(live)[node]):
        if time.monotonic() > deadline:
            why = f"it is {row['state'] or 'not answering'} after {seconds:g} s"
            hint = f"see: cluster logs -n {node} -s {JOIN_UNIT}"
            raise ClusterError(f"{node} did not join its group", why=why, hint=hint)
        live.tell(node, f"joining ({row['state'] or 'its server starts'})")
        time.sleep(1)
