"""Move the primary of a cache to another node."""

from cluster_cli.control.caches.live import TIMEOUT_SECONDS, LiveCache, describe_nodes
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes
from cluster_cli.services.caches.problems import REPLICA
from cluster_cli.services.caches.status import PROGRAM
from cluster_cli.topology.addresses import address_texts


def make_plan(live: LiveCache, to: str | None) -> Plan:
    """Return a plan that names the new primary. Raises ClusterError if no node can become the primary."""
    if to is not None:
        refuse_unknown_nodes(live, to)
    state = live.state()
    lines = describe_nodes(state)
    if to is not None and to == state["primary"]:
        raise refusal_error(f"{to} already accepts writes", "there is nothing to do", "see: cluster status", lines)
    same_site = next((nodes for nodes in state["sites"].values() if state["primary"] in nodes), live.cache.nodes)
    replicas = [node for node in ([to] if to else same_site) if state["nodes"][node]["state"] == REPLICA]
    if not replicas or state["primary"] is None:
        message = f"{to} cannot accept writes now" if to else "no other node can accept writes now"
        raise refusal_error(
            message, "there must be a primary with connected replicas:", "see: cluster status", lines
        )
    description = f"move the writes of {live.name} from {state['primary']} to {replicas[0]}"
    return Plan(replicas[0], description, lines)


def carry_out(live: LiveCache, plan: Plan) -> None:
    """Promote the replica. Clients' writes are paused until the replica has caught up with the old primary."""
    address = address_texts(live.workspace.topology, "cluster")[plan.node]
    live.report(plan.node, "is being announced to the Sentinels; this takes up to 10 s")
    outcome = live.run(plan.node, f"python3 -IB {PROGRAM} switch_over {address}", seconds=TIMEOUT_SECONDS)
    if outcome.rc != 0:
        raise refusal_error("the writes were not moved", outcome.err.strip(), "see: cluster status")
    live.report("", f"{plan.node} now accepts writes for {live.name}")
