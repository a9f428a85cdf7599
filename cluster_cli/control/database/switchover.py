"""Make another node of a database accept the writes. No write is lost."""

import math
import time

from cluster_cli.base.counts import count
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes

STALL_SECONDS = 10.0
POLL_SECONDS = 0.3


def make_plan(live: LiveDatabase, to: str | None) -> Plan:
    """Plan which node will accept writes. Raises ClusterError if no node is eligible."""
    if to is not None:
        refuse_unknown_nodes(live, to)
    candidates = get_mode(live).switchover.candidates(live, to)
    lines, current, backlog = candidates.evidence, candidates.current, candidates.backlog
    if to is not None and to == current:
        raise refusal_error(f"{to} already accepts writes", "there is nothing to do", "see: cluster status", lines)
    if not backlog or (to is not None and to not in backlog):
        message = f"{to} cannot accept writes now" if to else "no other node can accept writes now"
        raise refusal_error(message, f"it must {candidates.requirement}:", "see: cluster status", lines)
    node = to or min(backlog, key=lambda name: (backlog[name], live.nodes.index(name)))
    description = f"move the writes of {live.name} from {current or 'no node'} to {node}"
    return Plan(node, description, lines, details={"from": current})


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Wait until the new node has nearly all changes, then move the writes."""
    old, new = plan.details["from"], plan.node
    wait_until_caught_up(live, old, new)
    get_mode(live).switchover.move(live, old, new)
    live.report("", f"{new} accepts writes for {live.name}")


def wait_until_caught_up(live: LiveDatabase, old: str | None, new: str) -> None:
    """Wait until the new node has nearly caught up. Meanwhile, clients still write to the old node.

    Raises ClusterError if the backlog reaches no new low for STALL_SECONDS.
    """
    lowest, lowest_at = math.inf, 0.0
    while (backlog := get_mode(live).switchover.backlog(live, old, new)) is not None:
        progress = f"{count(backlog, 'transaction')} to apply"
        if backlog < lowest:
            lowest, lowest_at = backlog, time.monotonic()
        elif time.monotonic() - lowest_at > STALL_SECONDS:
            reason = f"it still has {progress}, and has come no closer for {STALL_SECONDS:g} s"
            hint = "wait until there are fewer writes, or choose another node: --to NODE"
            raise refusal_error(f"{new} has not caught up", reason, hint)
        live.report(new, progress)
        time.sleep(POLL_SECONDS)
