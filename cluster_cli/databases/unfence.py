"""Let applications write to a database again."""

from functools import partial

from cluster_cli.databases.active_site import wake_site
from cluster_cli.databases.fence_file import refuse_half_restored, remove_fence
from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refused


def make_plan(live: Live) -> Plan:
    """Return the plan. Raises ClusterError during a restore, or if it is unclear which node has all writes."""
    refuse_half_restored(live)
    state = mode_of(live).writes.check_allow(live)
    if set(live.nodes) <= set(state.silent):
        hint = "start the servers first; see: cluster status"
        raise refused(f"{live.name} stays fenced", "no server answers:", hint, state.evidence)
    return Plan(
        state.node,
        f"let applications write to {live.name}",
        state.evidence,
        details={"silent": list(state.silent)},
    )


def carry_out(live: Live, plan: Plan) -> None:
    """Allow the writes. The fence's configuration files are removed first. An unreachable node stays fenced."""
    answering = [node for node in live.nodes if node not in plan.details["silent"]]
    remove_fence(live, answering)
    live.on_all([plan.node] if plan.node else answering, partial(mode_of(live).writes.allow, live))
    if wake_site(live, plan.node or next(iter(answering), live.nodes[0])):
        live.tell("", f"{live.name} takes writes")
    else:
        live.tell("", f"{live.name} is not fenced, but its site takes no writes; see: cluster status")
