"""Move the primary of a cache to another node."""

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.live import ProgressReporter, RoleApplier, ignore_progress, refuse_to_apply
from cluster_cli.control.database.plan import Plan, refusal_error
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.caches.problems import REPLICA
from cluster_cli.services.caches.status import PROGRAM, QUERY, describe_cache
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import Cache

TIMEOUT_SECONDS = 45.0  # generous, because Sentinel needs up to 10 s to notice which replica is to be promoted


@dataclass(frozen=True)
class LiveCache:
    """A cache of a running cluster. `report(node, text)` is called to report progress."""

    name: str
    cache: Cache
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    def run(self, node: str, command: str, seconds: float = TIMEOUT_SECONDS) -> Outcome:
        """Run a shell command as root on a node."""
        result = ssh.run(self.workspace.host(node), command, timeout=seconds, options=("ConnectTimeout=3",))
        return Outcome(result.rc, result.out, result.err)

    def state(self) -> Mapping[str, Any]:
        """Return the cache's entry in the status document."""
        with ThreadPoolExecutor() as pool:
            outcomes = pool.map(lambda node: self.run(node, QUERY), self.cache.members)
            replies: dict[str, Any] = {
                node: outcome.json({}) for node, outcome in zip(self.cache.members, outcomes, strict=True)
            }
            return describe_cache(self.workspace.topology, self.cache, replies)


def describe_nodes(state: Mapping[str, Any]) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    return tuple(f"{node}: {row['state'] or 'does not answer'}" for node, row in state["nodes"].items())


def make_plan(live: LiveCache, to: str | None) -> Plan:
    """Return a plan that names the new primary. Raises ClusterError if no node can become the primary."""
    state = live.state()
    lines = describe_nodes(state)
    if to is not None and to not in live.cache.nodes:
        reason = f"its nodes are {', '.join(live.cache.nodes)}"
        message = f"{to} is not a node of cache {live.name}"
        raise ClusterError(message, why=reason, hint="choose one of them", code=Exit.USAGE)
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
    outcome = live.run(plan.node, f"python3 -IB {PROGRAM} switch_over {address}")
    if outcome.rc != 0:
        raise refusal_error("the writes were not moved", outcome.stderr.strip(), "see: cluster status")
    live.report("", f"{plan.node} now accepts writes for {live.name}")


def select_cache(workspace: Workspace, name: str | None, node: str | None) -> LiveCache | None:
    """Return the cache that a switchover applies to, or None if the switchover applies to a database.

    `name` and `node` are the user's arguments. If both are None, and the cluster has one cache and no database,
    that cache is selected.
    """
    caches, databases = redis_caches(workspace.topology), workspace.topology.databases
    if name is None and node is not None:
        names = [item for item, cache in caches.items() if node in cache.nodes]
        names = [] if any(node in item.nodes for item in databases.values()) else names
    else:
        names = [name] if name in caches else list(caches) if name is None and not databases else []
    return LiveCache(names[0], caches[names[0]], workspace) if len(names) == 1 else None
