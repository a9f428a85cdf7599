"""Promote a replica after the primary is lost. This is for replication modes that do not elect a primary."""

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode, require_support
from cluster_cli.control.plan import Plan


def make_plan(live: LiveDatabase, to: str | None, accept_loss: bool) -> Plan:
    """Return a plan that names the new primary.

    Raises ClusterError if writes could be lost, unless `accept_loss` is set.
    """
    return require_support(live, get_mode(live).failover, "failover").make_plan(live, to, accept_loss)


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Promote the node, and make all other nodes replicate from it."""
    require_support(live, get_mode(live).failover, "failover").carry_out(live, plan)
