"""Restart a group after all its nodes have stopped. The node with the latest data starts first."""

from cluster_cli.control.database.balancers import refuse_reachable
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode, require_support
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes


def make_plan(live: LiveDatabase, without: tuple[str, ...]) -> Plan:
    """Plan which node starts first. Raises ClusterError if the group is running or a node does not respond."""
    recovery = require_support(live, get_mode(live).recovery, "recover")
    refuse_unknown_nodes(live, *without)
    outage = recovery.survey(live, without)
    if outage.hint_if_running:
        message = "the group is running, so there is nothing to recover"
        raise refusal_error(message, "state of the nodes:", outage.hint_if_running, outage.evidence)
    refuse_reachable(live, without, outage.evidence)
    if set(without) >= set(live.nodes):
        raise refusal_error(
            "no node can start the group", "--without excludes all nodes", "exclude fewer nodes", outage.evidence
        )
    if outage.unresponsive:
        excluded_args = " --without ".join((*without, *outage.unresponsive))
        hint = (
            f"{outage.hint_if_unresponsive}; "
            f"if it is lost for good: cluster recover {live.name} --without {excluded_args}"
        )
        reason = "it may have writes that the other nodes lack:"
        raise refusal_error(f"{', '.join(outage.unresponsive)} did not answer", reason, hint, outage.evidence)
    return recovery.plan_recovery(live, outage, without)


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Start the group on one node, and let the others join."""
    require_support(live, get_mode(live).recovery, "recover").carry_out(live, plan)
