"""Move the primary of a cache to another node."""

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.databases.live import Apply, Tell, ignore_progress, refuse_to_apply
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.caches.status import PROGRAM, QUESTION, REPLICA, described
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import Cache

SECONDS = 45.0  # Sentinel needs up to 10 seconds to notice a preferred replica


@dataclass(frozen=True)
class LiveCache:
    """A cache of a running cluster. `tell(node, text)` is called to report progress."""

    name: str
    cache: Cache
    workspace: Workspace
    tell: Tell = ignore_progress
    apply: Apply = refuse_to_apply

    def run(self, node: str, command: str, seconds: float = SECONDS) -> Outcome:
        """Run a shell command as root on a node."""
        answer = ssh.run(self.workspace.host(node), command, timeout=seconds, options=("ConnectTimeout=3",))
        return Outcome(answer.rc, answer.out, answer.err)

    def state(self) -> Mapping[str, Any]:
        """Return the cache's entry in the status document."""
        with ThreadPoolExecutor() as pool:
            outcomes = pool.map(lambda node: self.run(node, QUESTION), self.cache.members)
            answers: dict[str, Any] = {
                node: outcome.json({}) for node, outcome in zip(self.cache.members, outcomes, strict=True)
            }
            return described(self.workspace.topology, self.cache, answers)


def evidence(state: Mapping[str, Any]) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    return tuple(f"{node}: {row['state'] or 'does not answer'}" for node, row in state["nodes"].items())


def make_plan(live: LiveCache, to: str | None) -> Plan:
    """Return the plan with the node that will take writes. Raises ClusterError if no node can."""
    state = live.state()
    lines = evidence(state)
    if to is not None and to not in live.cache.nodes:
        why = f"its nodes are {', '.join(live.cache.nodes)}"
        what = f"{to} is not a node of cache {live.name}"
        raise ClusterError(what, why=why, hint="choose one of them", code=Exit.USAGE)
    if to is not None and to == state["primary"]:
        raise refused(f"{to} already takes the writes", "there is nothing to do", "see: cluster status", lines)
    near = next((nodes for nodes in state["sites"].values() if state["primary"] in nodes), live.cache.nodes)
    replicas = [node for node in ([to] if to else near) if state["nodes"][node]["state"] == REPLICA]
    if not replicas or state["primary"] is None:
        what = f"{to} cannot take writes now" if to else "no other node can take writes now"
        raise refused(what, "there must be a primary with connected replicas:", "see: cluster status", lines)
    will = f"move the writes of {live.name} from {state['primary']} to {replicas[0]}"
    return Plan(replicas[0], will, lines)


def carry_out(live: LiveCache, plan: Plan) -> None:
    """Promote the replica. Clients' writes are paused until the replica has caught up with the old primary."""
    address = address_texts(live.workspace.topology, "cluster")[plan.node]
    live.tell(plan.node, "is announced to the Sentinels, which takes up to 10 s")
    outcome = live.run(plan.node, f"python3 -IB {PROGRAM} switch_over {address}")
    if outcome.rc != 0:
        raise refused("the writes were not moved", outcome.stderr.strip(), "see: cluster status")
    live.tell("", f"{plan.node} takes the writes of {live.name}")


def chosen(workspace: Workspace, name: str | None, node: str | None) -> LiveCache | None:
    """Return the cache that a switchover is about, or None if it is about a database.

    `name` and `node` are the user's arguments. If both are None, a cluster's only cache is chosen, provided that
    the cluster has no database.
    """
    caches, databases = redis_caches(workspace.topology), workspace.topology.databases
    if name is None and node is not None:
        names = [each for each, cache in caches.items() if node in cache.nodes]
        names = [] if any(node in each.nodes for each in databases.values()) else names
    else:
        names = [name] if name in caches else list(caches) if name is None and not databases else []
    return LiveCache(names[0], caches[names[0]], workspace) if len(names) == 1 else None
