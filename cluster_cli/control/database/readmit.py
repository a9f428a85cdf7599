"""Bring a node that was restored from a backup back into its database, while the other nodes stay in use."""

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes


def make_plan(live: LiveDatabase, node: str) -> Plan:
    """Return the plan. Raises ClusterError if the node accepts writes, or if no other node has all data."""
    refuse_unknown_nodes(live, node)
    conditions = get_mode(live).readmission.preconditions(live, node)
    if conditions.no_source:
        message, hint = conditions.no_source
        raise refusal_error(message, "state of the nodes:", hint, conditions.evidence)
    if conditions.hint_if_in_use:
        raise refusal_error(
            f"{node} accepts writes",
            "restoring it would disconnect applications:",
            conditions.hint_if_in_use,
            conditions.evidence,
        )
    return Plan(node, conditions.description, conditions.evidence, conditions.stake)
