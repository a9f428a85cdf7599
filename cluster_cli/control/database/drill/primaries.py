"""Bring back the restarted primary of a database in mode `replication`.

Such a server starts read-only, and waits for an operator. The operator normally runs `cluster up --only database`,
or `cluster rejoin` if there was a failover. A drill takes the same steps, but changes no configuration.
"""

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database import rejoin
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.replication.nodes import node_states, run_step, writers
from cluster_cli.control.database.replication.rejoin import START_SECONDS
from cluster_cli.control.database.replication.switchover import redirect, repoint_replica
from cluster_cli.services.database.replication_plan import ATTACH, make_plan

STEP_SECONDS = 120


def resume_primary(live: LiveDatabase) -> None:
    """Make the restarted primary writable again, if all servers are running and none of them accepts writes."""
    states = {node: state for node, state in node_states(live).items() if state and state.running}
    if len(states) < len(live.nodes):
        return
    decision = make_plan(states, live.nodes)
    if decision.refused:
        raise ClusterError(f"database {live.name} needs an operator", why=decision.refused)
    if not decision.enables_writes or decision.is_new:
        return
    primary = decision.primary
    live.report("", f"{primary} is read-only after its restart; making it writable again")
    if decision.fetch_from:  # a replica has received writes that the primary lost in the crash
        run_step(live, primary, "follow", decision.fetch_from, seconds=STEP_SECONDS)
        run_step(live, primary, "promote", states[decision.fetch_from].latest_position, seconds=STEP_SECONDS)
    else:
        run_step(live, primary, "promote", seconds=STEP_SECONDS)
    for node in (node for node, part in decision.actions.items() if part.kind == ATTACH):
        repoint_replica(live, node, primary)


def bring_back_primary(live: LiveDatabase, old: str) -> str:
    """Make the old primary replicate from the new primary, even if the failover was interrupted.

    If no replica was promoted, only start the old primary's server. `resume_primary` makes it writable later.
    Raises ClusterError on a failure.

    Returns:
        If a full copy from another node replaced the old primary's data, a warning that says what happened to
        the replaced data. Otherwise "".
    """
    states = node_states(live)
    if (old_state := states[old]) is None:
        raise ClusterError(f"{old} does not answer", hint=f"when it is back: cluster rejoin {old}")
    new = next((node for node in writers(states) if node != old), "")
    if not new:
        if not old_state.running:
            run_step(live, old, "start", seconds=START_SECONDS)
        return ""
    if stale_replicas := [
        node for node, state in states.items() if node != new and state and state.follows == old
    ]:
        redirect(live, stale_replicas, old, new)
    return rejoin_node(live, old) if old_state.follows != new else ""


def rejoin_node(live: LiveDatabase, node: str) -> str:
    """Do what `cluster rejoin` does. Return a warning if a full copy replaces the data on the node."""
    rejoin_plan = rejoin.make_plan(live, node, clone=False)
    if rejoin_plan.preparation:
        rejoin_plan.preparation.run(live)
        rejoin_plan = rejoin.make_plan(live, node, clone=False)
    live.report("", f"rejoin: {rejoin_plan.will}" + (f"; {rejoin_plan.stake}" if rejoin_plan.stake else ""))
    rejoin.carry_out(live, rejoin_plan)
    return rejoin_plan.stake
