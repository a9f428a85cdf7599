"""Let a delayed replica resume applying changes after `cluster db hold` has paused it."""

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import hold_functions
from cluster_cli.control.plan import Plan, refusal_error


def make_plan(live: LiveDatabase, node: str) -> Plan:
    """Return the plan. Raises ClusterError if `cluster db hold` has not paused the node."""
    state = hold_functions(live, node, "release").applier_state(live, node)
    if not state.held:
        raise refusal_error(f"{node} is not held", "there is nothing to do", "see: cluster status", state.evidence)
    delay = live.database.delayed.get(node) or live.database.standby.get(node)
    return Plan(
        node, f"let {node} apply changes again, {'with its delay' if delay else 'immediately'}", state.evidence
    )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Let the node apply changes again."""
    hold_functions(live, plan.node, "release").run_step(live, plan.node, "release")
    live.report("", f"{plan.node} is applying changes again")
