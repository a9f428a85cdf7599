"""Bring a node that was restored from a backup back into its database, while the other nodes stay in use."""

from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refuse_unknown, refused


def make_plan(live: Live, node: str) -> Plan:
    """Return the plan. Raises ClusterError if the node takes writes, or if no other node has all data."""
    refuse_unknown(live, node)
    conditions = mode_of(live).readmission.preconditions(live, node)
    if conditions.no_source:
        why, hint = conditions.no_source
        raise refused(why, "state of the nodes:", hint, conditions.evidence)
    if conditions.hint_if_in_use:
        raise refused(
            f"{node} takes writes",
            "applications would be disconnected:",
            conditions.hint_if_in_use,
            conditions.evidence,
        )
    return Plan(node, conditions.will, conditions.evidence, conditions.stake)
