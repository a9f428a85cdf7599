"""Block all writes of applications to a database."""

from cluster_cli.databases.active_site import refuse_passive
from cluster_cli.databases.fence_file import write_fence
from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refused


def make_plan(live: Live) -> Plan:
    """Return the plan. Raises ClusterError if a node is unreachable, or if a group has no primary."""
    refuse_passive(live, f"{live.name} cannot be fenced")
    state = mode_of(live).writes.check_block(live)
    if state.silent:
        what = f"{', '.join(state.silent)} cannot be reached, and could be writable after returning"
        raise refused(what, "state of the nodes:", "make it reachable first: cluster up", state.evidence)
    stake = f"applications cannot write to {live.name} until `cluster db unfence {live.name}`"
    return Plan(state.node, f"block all writes of applications to {live.name}", state.evidence, stake)


def carry_out(live: Live, _plan: Plan) -> None:
    """Block the writes. The configuration files are written first, so that a restarted server stays read-only."""
    write_fence(live, live.nodes)
    mode_of(live).writes.block(live, live.nodes)
    live.tell("", f"{live.name} takes no writes")
