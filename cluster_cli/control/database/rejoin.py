"""Bring a node back into its database. If the node has diverged, replace its data with another node's data."""

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import rejoin_functions
from cluster_cli.control.plan import Plan, refusal_error


def make_plan(live: LiveDatabase, node: str, clone: bool) -> Plan:
    """Return the plan. The node either rejoins with its current data, or first gets a full copy.

    Raises ClusterError if the node is already a member, or cannot rejoin.
    """
    comparison = rejoin_functions(live, node).compare(live, node)
    if comparison.joined_message and not clone:
        raise refusal_error(
            comparison.joined_message, "there is nothing to do", "see: cluster status", comparison.evidence
        )
    if comparison.is_primary:
        hint = f"move the writes first: cluster switchover {live.name}"
        raise refusal_error(f"{node} is the primary", "its data cannot be replaced:", hint, comparison.evidence)
    if comparison.keep_description and not clone:
        return Plan(
            node, comparison.keep_description, comparison.evidence, details={**comparison.details, "copy": False}
        )
    details = {**comparison.details, "copy": True}
    return Plan(
        node,
        comparison.copy_description,
        comparison.evidence,
        comparison.stake,
        details,
        preparation=comparison.preparation,
    )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Copy the data if necessary, and bring the node back into its database."""
    rejoin_functions(live, plan.node).carry_out(live, plan)
