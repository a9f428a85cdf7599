"""Apply changes again on a delayed node after `hold`."""

from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import hold_of
from cluster_cli.databases.plan import Plan, refused


def make_plan(live: Live, node: str) -> Plan:
    """Return the plan. Raises ClusterError if the node is not on hold."""
    applying = hold_of(live, node, "release").applying(live, node)
    if not applying.held:
        raise refused(f"{node} is not held", "there is nothing to do", "see: cluster status", applying.evidence)
    delay = live.database.delayed.get(node) or live.database.standby.get(node)
    return Plan(
        node, f"let {node} apply changes again, {'with its delay' if delay else 'immediately'}", applying.evidence
    )


def carry_out(live: Live, plan: Plan) -> None:
    """Let the node apply changes again."""
    hold_of(live, plan.node, "release").step(live, plan.node, "release")
    live.tell("", f"{plan.node} applies changes again")
