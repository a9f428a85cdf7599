"""Start a stopped Galera group from the node that has the latest data."""

import json

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Outage
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import Plan, refusal_error
from cluster_node.mariadb.galera_plan import (
    NodeState,
    describe_state,
    plan_bootstrap,
)

STATE_COMMAND = "python3 -I /usr/local/lib/cluster/galera-look"  # cluster_node/galera/state.py
TIMEOUT_SECONDS = 60.0  # long, because after a crash a server must read its log to find its last change


def survey(live: LiveDatabase, excluded: tuple[str, ...]) -> Outage:
    """Return the state of the nodes that are not excluded."""
    included = [node for node in live.nodes if node not in excluded]
    results = collect_outcomes(live, included, STATE_COMMAND, TIMEOUT_SECONDS)
    states = {node: NodeState(**json.loads(result.stdout)) for node, result in results.items() if result.rc == 0}
    unresponsive = [node for node in included if node not in states]
    lines = [state_line(node, state) for node, state in states.items()]
    lines += [unknown_state_line(node, results[node].stderr) for node in unresponsive] + [
        f"{node}: left out" for node in excluded
    ]
    running = any(state.status == "Primary" for state in states.values())
    hint = "see: cluster status; to start missing nodes: cluster up" if running else ""
    return Outage(tuple(lines), states, hint, unresponsive, "repeat this command when it answers")


def unknown_state_line(node: str, error: str) -> str:
    """Return one line about a node whose state is unknown."""
    return ": ".join([f"{node}: did not answer", *error.strip().splitlines()[-1:]])


def state_line(node: str, state: NodeState) -> str:
    """Return one line about the state of a node."""
    if state.status:
        return f"{node}: its server is running with status {state.status}"
    return f"{node}: its server is waiting for its group" if state.running else describe_state(node, state)


def plan_recovery(live: LiveDatabase, outage: Outage, excluded: tuple[str, ...]) -> Plan:
    """Return a plan that names the node to start. Raises ClusterError if the nodes' data is from different groups.

    If any server is running and waiting for its group, the plan names no node yet. The nodes cannot be compared at
    that point, because the position of a server's last change can be read only after the server has been stopped.
    """
    decision = plan_bootstrap(outage.states, list(outage.states))
    if decision.refused:
        raise refusal_error(
            "no node can start the group", decision.refused, "move the wrong data aside", outage.evidence
        )
    first_node = "" if any(state.running for state in outage.states.values()) else decision.first
    node_text = first_node or "the node with the latest data (determined after stopping the waiting servers)"
    stake = f"any writes that exist only on {' and '.join(excluded)} will be lost for good" if excluded else ""
    description = f"start {live.name} on {node_text}, then let the other nodes join"
    return Plan(first_node, description, outage.evidence, stake, {"without": list(excluded)})


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Apply the role `galera`, as `cluster up` does. One node starts the group, and the others join one by one."""
    excluded = plan.details["without"]
    live.apply([node for node in live.nodes if node not in excluded], {"galera_lost": excluded})
    live.report("", f"{live.name} accepts writes again")
