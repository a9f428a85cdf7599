"""Let applications write to a database again."""

from functools import partial

from cluster_cli.control.database.active_site import wake_site
from cluster_cli.control.database.fence_file import refuse_during_restore, remove_fence
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.plan import Plan, refusal_error


def make_plan(live: LiveDatabase) -> Plan:
    """Return the plan. Raises ClusterError if a restore is running, or if no node is known to have all writes."""
    refuse_during_restore(live)
    state = get_mode(live).writes.check_allow(live)
    if set(live.nodes) <= set(state.unresponsive):
        hint = "start the servers first; see: cluster status"
        raise refusal_error(f"{live.name} stays fenced", "no server answers:", hint, state.evidence)
    return Plan(
        state.node,
        f"let applications write to {live.name}",
        state.evidence,
        details={"silent": list(state.unresponsive)},
    )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Remove the files that keep the servers read-only, then allow writes. An unreachable node stays read-only."""
    responding = [node for node in live.nodes if node not in plan.details["silent"]]
    remove_fence(live, responding)
    live.on_all([plan.node] if plan.node else responding, partial(get_mode(live).writes.allow, live))
    if wake_site(live, plan.node or next(iter(responding), live.nodes[0])):
        live.report("", f"{live.name} accepts writes")
    else:
        live.report("", f"{live.name} is not fenced, but its site does not accept writes; see: cluster status")
