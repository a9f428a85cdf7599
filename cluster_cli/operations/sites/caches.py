"""Move the writes of a cache to its other site."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.durations import short_duration
from cluster_cli.databases import cache as switchover
from cluster_cli.databases.cache import LiveCache
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.services.caches.status import PROGRAM, REPLICA

PROMOTION_SECONDS = 90.0


@dataclass(frozen=True)
class AtSite:
    """A command that gives the writes of a cache to the nodes with this `site`."""

    site: str

    def nodes(self, live: LiveCache, state: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
        """Return the state of each server at the site. Servers that do not answer are left out."""
        places = live.workspace.topology.nodes
        return {
            node: row for node, row in state["nodes"].items() if row["state"] and places[node].site == self.site
        }

    def unchanged(self, live: LiveCache, state: Mapping[str, Any]) -> Plan:
        """Return the plan if the site has the primary already."""
        return Plan("", f"keep the writes of cache {live.name} at {self.site}", switchover.evidence(state))


class Switch(AtSite):
    """Moves the writes without losing data, by a switchover to a replica at the site."""

    def make_plan(self, live: LiveCache) -> Plan:
        """Return the plan. Raises ClusterError unless a replica at the site follows the primary."""
        own = self.nodes(live, state := live.state())
        if state["primary"] in own:
            return self.unchanged(live, state)
        if replicas := [node for node, row in own.items() if row["state"] == REPLICA]:
            return switchover.make_plan(live, replicas[0])
        what = f"no node at {self.site} follows the primary of cache {live.name}"
        hint = f"see: cluster status; if the other site is lost: cluster site promote {self.site}"
        raise refused(what, "state of the nodes:", hint, switchover.evidence(state))

    def carry_out(self, live: LiveCache, plan: Plan) -> None:
        """Move the writes."""
        if plan.node:
            switchover.carry_out(live, plan)


class Promotion(AtSite):
    """Moves the writes after the other site was lost."""

    def make_plan(self, live: LiveCache) -> Plan:
        """Return the plan to promote the most up-to-date replica. Raises ClusterError if promotion is refused."""
        own = self.nodes(live, state := live.state())
        lines = switchover.evidence(state)
        if state["primary"] in own:
            return self.unchanged(live, state)
        if any(row["state"] == REPLICA for row in own.values()):
            hint = f"move the writes without a loss: cluster site switch {self.site}"
            raise refused(f"the primary of cache {live.name} is working", f"{self.site} follows it:", hint, lines)
        silent = {node: row["silent_seconds"] for node, row in own.items() if row["silent_seconds"] is not None}
        if not silent or not state["majority"]:
            why = "it needs a server that has followed since its start, and a majority of the Sentinels:"
            raise refused(
                f"{self.site} cannot take the writes of cache {live.name}", why, "see: cluster status", lines
            )
        node = max(silent, key=lambda each: own[each]["offset"])
        lines += (
            f"missing: all writes since {node} lost the primary, at least {short_duration(silent[node])} ago",
        )
        stake = f"keys that only the other site has written will be missing from cache {live.name}"
        return Plan(node, f"let {node} take the writes of cache {live.name}", lines, stake)

    def carry_out(self, live: LiveCache, plan: Plan) -> None:
        """Wait until the other site has stopped by itself, then promote the replica."""
        if not plan.node:
            return
        live.tell(plan.node, "waits until the lease of the other site has ended")
        outcome = live.run(plan.node, f"python3 -IB {PROGRAM} take_over", PROMOTION_SECONDS)
        if outcome.rc != 0:
            raise refused("the writes were not moved", outcome.stderr.strip(), "see: cluster status")
        live.tell("", f"{plan.node} takes the writes of {live.name}")
