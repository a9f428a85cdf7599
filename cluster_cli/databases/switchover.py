"""Move the writes of a database to another node, without losing any."""

import time

from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refuse_unknown, refused

CATCH_UP_SECONDS = 10.0
PERIOD = 0.3


def make_plan(live: Live, to: str | None) -> Plan:
    """Return the plan with the node that will take writes. Raises ClusterError if no node can."""
    if to is not None:
        refuse_unknown(live, to)
    candidates = mode_of(live).switchover.candidates(live, to)
    lines, now, able = candidates.evidence, candidates.current, candidates.waiting
    if to is not None and to == now:
        raise refused(f"{to} already takes the writes", "there is nothing to do", "see: cluster status", lines)
    if not able or (to is not None and to not in able):
        what = f"{to} cannot take writes now" if to else "no other node can take writes now"
        raise refused(what, f"it must {candidates.required}:", "see: cluster status", lines)
    node = to or min(able, key=lambda name: (able[name], live.nodes.index(name)))
    will = f"move the writes of {live.name} from {now or 'no node'} to {node}"
    return Plan(node, will, lines, details={"from": now})


def carry_out(live: Live, plan: Plan) -> None:
    """Wait until the new node has nearly all changes, then move the writes."""
    old, new = plan.details["from"], plan.node
    wait_caught_up(live, old, new)
    mode_of(live).switchover.move(live, old, new)
    live.tell("", f"{new} takes the writes of {live.name}")


def wait_caught_up(live: Live, old: str | None, new: str) -> None:
    """Wait until the new node has nearly caught up. Meanwhile, clients still write to the old node."""
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while left := mode_of(live).switchover.missing(live, old, new):
        if time.monotonic() > deadline:
            why = f"after {CATCH_UP_SECONDS:g} s it still has {left} to apply"
            hint = "wait until there are fewer writes, or choose another node: --to NODE"
            raise refused(f"{new} is behind", why, hint)
        live.tell(new, f"{left} to apply")
        time.sleep(PERIOD)
