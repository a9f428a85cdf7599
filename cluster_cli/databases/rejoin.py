"""Bring a node back into its database. If its data has diverged, copy the data of another node to it."""

from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import rejoin_of
from cluster_cli.databases.plan import Plan, refused


def make_plan(live: Live, node: str, clone: bool) -> Plan:
    """Return the plan: the node either follows at once, or gets a copy first.

    Raises ClusterError if the node is already a member, or cannot rejoin.
    """
    comparison = rejoin_of(live, node).compare(live, node)
    if comparison.joined and not clone:
        raise refused(comparison.joined, "there is nothing to do", "see: cluster status", comparison.evidence)
    if comparison.primary:
        hint = f"first: cluster switchover {live.name}"
        raise refused(f"{node} takes the writes", "its data cannot be replaced:", hint, comparison.evidence)
    if comparison.follow and not clone:
        return Plan(node, comparison.follow, comparison.evidence, details={**comparison.details, "copy": False})
    details = {**comparison.details, "copy": True}
    return Plan(node, comparison.copy, comparison.evidence, comparison.stake, details, first=comparison.first)


def carry_out(live: Live, plan: Plan) -> None:
    """Copy the data if necessary, and let the node follow the database."""
    rejoin_of(live, plan.node).carry_out(live, plan)
