"""Start a stopped Galera group from the node that has the latest data."""

import json

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.galera_plan import (
    NodeState,
    describe_state,
    plan,
)
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Outage
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.databases.questions import outcomes

QUESTION = "python3 -I /usr/local/lib/cluster/galera-look"  # cluster_node/galera/state.py
SECONDS = 60.0  # after a crash, a server reads its log to find its last change


def survey(live: Live, without: tuple[str, ...]) -> Outage:
    """Return the state of the nodes that are not excluded."""
    included = [node for node in live.nodes if node not in without]
    answers = outcomes(live, included, QUESTION, SECONDS)
    states = {node: NodeState(**json.loads(answer.stdout)) for node, answer in answers.items() if answer.rc == 0}
    silent = [node for node in included if node not in states]
    lines = [state_line(node, state) for node, state in states.items()]
    lines += [no_answer_line(node, answers[node].stderr) for node in silent] + [
        f"{node}: left out" for node in without
    ]
    running = any(state.status == "Primary" for state in states.values())
    hint = "see: cluster status; to start missing nodes: cluster up" if running else ""
    return Outage(tuple(lines), states, hint, silent, "repeat this command when it answers")


def no_answer_line(node: str, error: str) -> str:
    """Return one line about a node whose state is unknown."""
    return ": ".join([f"{node}: did not answer", *error.strip().splitlines()[-1:]])


def state_line(node: str, state: NodeState) -> str:
    """Return one line about the state of a node."""
    if state.status:
        return f"{node}: its server runs, {state.status}"
    return f"{node}: its server waits for its group" if state.running else describe_state(node, state)


def choose(live: Live, outage: Outage, without: tuple[str, ...]) -> Plan:
    """Return the plan with the node to start. Raises ClusterError if the nodes have data of different groups.

    If a server is running and waits for its group, its last change is only known once it has been stopped. The
    plan then names no node.
    """
    decision = plan(outage.states, list(outage.states))
    if decision.refused:
        raise refused(
            "no node can start the group", decision.refused, "move the wrong data aside", outage.evidence
        )
    first = "" if any(state.running for state in outage.states.values()) else decision.first
    node = first or "the node with the latest data, which is known when the waiting servers are stopped"
    lost = f"writes that only {' and '.join(without)} may have are lost for good" if without else ""
    will = f"start {live.name} on {node}, then let the other nodes join"
    return Plan(first, will, outage.evidence, lost, {"without": list(without)})


def carry_out(live: Live, plan: Plan) -> None:
    """Apply role galera, as `cluster up` does: one node starts the group, then the others join one by one."""
    lost = plan.details["without"]
    live.apply([node for node in live.nodes if node not in lost], {"galera_lost": lost})
    live.tell("", f"{live.name} takes writes again")
