"""Stop a delayed replica from applying changes, so that an accidental deletion does not reach its data."""

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import hold_functions
from cluster_cli.control.plan import Plan, refusal_error


def make_plan(live: LiveDatabase, node: str) -> Plan:
    """Return the plan. Raises ClusterError if the server is not running, or if the node is not delayed."""
    state = hold_functions(live, node, "hold").applier_state(live, node)
    if not state.running:
        raise refusal_error(
            f"{node} cannot be held", "its server is not running:", "see: cluster status", state.evidence
        )
    if not state.can_be_held:
        reason, hint = (
            "it has already applied the changes that it received:",
            f"restore a backup instead: cluster restore {live.name}",
        )
        raise refusal_error(f"{node} is not delayed", reason, hint, state.evidence)
    return Plan(
        node,
        f"stop applying changes on {node} until you run `cluster db release {node} {live.name}`",
        state.evidence,
    )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Stop applying changes on the node, and report the position at which it stopped."""
    result = hold_functions(live, plan.node, "hold").run_step(live, plan.node, "hold")
    live.report("", f"{plan.node} is held at {result['position'] or 'an empty position'}")
