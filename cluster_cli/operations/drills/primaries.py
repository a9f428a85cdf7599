"""Bring back the restarted primary of a database in mode replication.

Such a server starts read-only, and waits for an operator to run `cluster up --only database`, or `cluster rejoin`
after a failover. A drill takes the same steps, but changes no configuration.
"""

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases import rejoin
from cluster_cli.databases.live import Live
from cluster_cli.databases.replication.nodes import node_states, step, writers
from cluster_cli.databases.replication.rejoin import START_SECONDS
from cluster_cli.databases.replication.switchover import follow, redirect
from cluster_cli.services.database.replication_plan import ATTACH, plan

STEP_SECONDS = 120


def resume_primary(live: Live) -> None:
    """Let the former primary take writes, if all servers run and none of them takes writes."""
    states = {node: state for node, state in node_states(live).items() if state and state.running}
    if len(states) < len(live.nodes):
        return
    decision = plan(states, live.nodes)
    if decision.refused:
        raise ClusterError(f"database {live.name} needs an operator", why=decision.refused)
    if not decision.opens or decision.first:
        return
    primary = decision.primary
    live.tell("", f"{primary} is read-only after its restart; letting it take writes again")
    if decision.fetch:  # the primary lost writes in the crash that a replica had received
        step(live, primary, "follow", decision.fetch, seconds=STEP_SECONDS)
        step(live, primary, "promote", states[decision.fetch].latest_position, seconds=STEP_SECONDS)
    else:
        step(live, primary, "promote", seconds=STEP_SECONDS)
    for node in (node for node, part in decision.parts.items() if part.kind == ATTACH):
        follow(live, node, primary)


def bring_back(live: Live, old: str) -> str:
    """Let the old primary follow the new one, even if the failover was interrupted.

    If no replica was promoted, only start the old server, for `resume_primary`. Return what a new copy has
    replaced, or "" if there was none. Raises ClusterError on a failure.
    """
    states = node_states(live)
    if (own := states[old]) is None:
        raise ClusterError(f"{old} does not answer", hint=f"when it is back: cluster rejoin {old}")
    new = next((node for node in writers(states) if node != old), "")
    if not new:
        if not own.running:
            step(live, old, "start", seconds=START_SECONDS)
        return ""
    if behind := [node for node, state in states.items() if node != new and state and state.follows == old]:
        redirect(live, behind, old, new)
    return rejoin_node(live, old) if own.follows != new else ""


def rejoin_node(live: Live, node: str) -> str:
    """Do what `cluster rejoin` does. If the node gets a new copy, return what happens to its old data."""
    steps = rejoin.make_plan(live, node, clone=False)
    if steps.first:
        steps.first.run(live)
        steps = rejoin.make_plan(live, node, clone=False)
    live.tell("", f"rejoin: {steps.will}" + (f"; {steps.stake}" if steps.stake else ""))
    rejoin.carry_out(live, steps)
    return steps.stake
