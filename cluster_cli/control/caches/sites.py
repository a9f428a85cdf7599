"""Move a cache's primary to its other site."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.base.durations import short_duration
from cluster_cli.control.caches import switchover
from cluster_cli.control.caches.live import LiveCache, describe_nodes
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.services.caches.problems import REPLICA
from cluster_cli.services.caches.status import PROGRAM

PROMOTION_SECONDS = 90.0


def site_servers(live: LiveCache, state: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return the state of each server at the site. Servers that do not respond are omitted."""
    topology_nodes = live.workspace.topology.nodes
    return {
        node: row
        for node, row in state["nodes"].items()
        if row["state"] and topology_nodes[node].site == live.site
    }


def no_change_plan(live: LiveCache, state: Mapping[str, Any]) -> Plan:
    """Return the plan for the case that the primary is already at the site."""
    return Plan("", f"keep the primary of cache `{live.name}` at site {live.site}", describe_nodes(state))


class Switch:
    """Moves the primary without losing data, by a switchover to a replica at the site."""

    def make_plan(self, live: LiveCache) -> Plan:
        """Return the plan. Raises ClusterError unless a node at the site replicates from the primary."""
        servers = site_servers(live, state := live.state())
        if state["primary"] in servers:
            return no_change_plan(live, state)
        if replicas := [node for node, row in servers.items() if row["state"] == REPLICA]:
            return switchover.make_plan(live, replicas[0])
        message = f"no node at site {live.site} replicates from the primary of cache `{live.name}`"
        hint = f"see: cluster status; if the other site is lost: cluster site promote {live.site}"
        raise refusal_error(message, "state of the nodes:", hint, describe_nodes(state))

    def carry_out(self, live: LiveCache, plan: Plan) -> None:
        """Carry out the switchover, unless the primary is already at the site."""
        if plan.node:
            switchover.carry_out(live, plan)


class Promotion:
    """Promotes a replica at the site after the cache's other site was lost."""

    def make_plan(self, live: LiveCache) -> Plan:
        """Return the plan to promote the most up-to-date replica. Raises ClusterError if promotion is refused."""
        servers = site_servers(live, state := live.state())
        lines = describe_nodes(state)
        if state["primary"] in servers:
            return no_change_plan(live, state)
        if any(row["state"] == REPLICA for row in servers.values()):
            hint = f"to move the primary without losing data, run: cluster site switch {live.site}"
            raise refusal_error(
                f"the primary of cache `{live.name}` is healthy",
                f"site {live.site} replicates from it:",
                hint,
                lines,
            )
        silent_seconds = {
            node: row["silent_seconds"] for node, row in servers.items() if row["silent_seconds"] is not None
        }
        if not silent_seconds or not state["majority"]:
            reason = "promotion needs a Sentinel majority, and a server that has replicated since it started:"
            raise refusal_error(
                f"site {live.site} cannot take over cache `{live.name}`", reason, "see: cluster status", lines
            )
        node = max(silent_seconds, key=lambda name: servers[name]["offset"])
        lines += (
            f"missing: all writes since {node} lost contact with the primary, "
            f"at least {short_duration(silent_seconds[node])} ago",
        )
        warning = f"keys that only the other site has written will be missing from cache `{live.name}`"
        return Plan(node, f"make {node} the primary of cache `{live.name}`", lines, warning)

    def carry_out(self, live: LiveCache, plan: Plan) -> None:
        """Wait until the lost site's permission to accept writes (its lease) expires, then promote the replica."""
        if not plan.node:
            return
        live.report(plan.node, "waiting for the other site's lease to expire")
        outcome = live.run(plan.node, f"python3 -IB {PROGRAM} take_over", seconds=PROMOTION_SECONDS)
        if outcome.rc != 0:
            raise refusal_error("the replica was not promoted", outcome.err.strip(), "see: cluster status")
        live.report("", f"{plan.node} is now the primary of cache `{live.name}`")
