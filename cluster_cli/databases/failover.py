"""Promote a replica after the loss of the primary, in modes without elections."""

from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of, required
from cluster_cli.databases.plan import Plan


def make_plan(live: Live, to: str | None, accept_loss: bool) -> Plan:
    """Return the plan with the new primary. Raises ClusterError on a risk of lost writes, unless `accept_loss`."""
    return required(live, mode_of(live).failover, "failover").make_plan(live, to, accept_loss)


def carry_out(live: Live, plan: Plan) -> None:
    """Promote the node, and let all others follow it."""
    required(live, mode_of(live).failover, "failover").carry_out(live, plan)
