"""Prevent all applications from writing to a database."""

from cluster_cli.control.database.active_site import refuse_passive
from cluster_cli.control.database.fence_file import write_fence
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.plan import Plan, refusal_error


def make_plan(live: LiveDatabase) -> Plan:
    """Return the plan. Raises ClusterError if a node is unreachable, or if a group has no primary."""
    refuse_passive(live, f"{live.name} cannot be fenced")
    state = get_mode(live).writes.check_block(live)
    if state.unresponsive:
        message = f"{', '.join(state.unresponsive)} cannot be reached, and could come back writable"
        raise refusal_error(message, "state of the nodes:", "make it reachable first: cluster up", state.evidence)
    stake = f"applications cannot write to {live.name} until you run `cluster db unfence {live.name}`"
    return Plan(state.node, f"block all application writes to {live.name}", state.evidence, stake)


def carry_out(live: LiveDatabase, _plan: Plan) -> None:
    """Block the writes. First write a configuration file that keeps each server read-only after a restart."""
    write_fence(live, live.nodes)
    get_mode(live).writes.block(live, live.nodes)
    live.report("", f"{live.name} accepts no writes")
