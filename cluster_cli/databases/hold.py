"""Stop applying changes on a delayed node, to keep data that was deleted by mistake."""

from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import hold_of
from cluster_cli.databases.plan import Plan, refused


def make_plan(live: Live, node: str) -> Plan:
    """Return the plan. Raises ClusterError if the server does not run, or if the node is not delayed."""
    applying = hold_of(live, node, "hold").applying(live, node)
    if not applying.running:
        raise refused(
            f"{node} cannot be held", "its server does not run:", "see: cluster status", applying.evidence
        )
    if not applying.can_be_held:
        why, hint = "it has already applied what it received:", f"restore instead: cluster restore {live.name}"
        raise refused(f"{node} is not delayed", why, hint, applying.evidence)
    return Plan(
        node, f"stop applying changes on {node} until `cluster db release {node} {live.name}`", applying.evidence
    )


def carry_out(live: Live, plan: Plan) -> None:
    """Stop applying changes on the node, and report the position at which it stopped."""
    answer = hold_of(live, plan.node, "hold").step(live, plan.node, "hold")
    live.tell("", f"{plan.node} is held at {answer['position'] or 'nothing'}")
