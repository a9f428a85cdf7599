"""Refuse changes that would make a cache lose data or reject writes."""

import hashlib
from collections.abc import Iterable, Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.caches.memcached import new_demands
from cluster_cli.topology.caches import CLUSTER_ACCOUNT, REPLICATED_ENGINES, Cache, cache_account
from cluster_cli.topology.model import Topology

UNCHANGED = "nothing was changed"


def check_caches(topology: Topology, outputs: NodeOutputs, accepted: ValidSecrets) -> None:
    """Raise ClusterError if the caches on the nodes cannot safely be changed to match the topology.

    `outputs` has the output of cluster_node/redis/existing.py for each node.
    """
    for name, cache in topology.caches.items():
        if cache.engine in REPLICATED_ENGINES:
            refuse_other_cache(name, cache, outputs)
            current = {node: output for node, output in outputs.items() if output["cache"] == name}
            refuse_unknown_nodes(name, current)
            refuse_unsafe_removal(name, cache, list(current))
            if (secret := cache_account(name, CLUSTER_ACCOUNT)) in accepted:
                refuse_edited_password(secret, accepted[secret], current.values())


def refuse_other_cache(name: str, cache: Cache, outputs: NodeOutputs) -> None:
    """Raise ClusterError if a node of this cache currently runs a cache with a different name.

    The node would start the cache `name` without the data of the cache that it runs now.
    """
    for node in cache.members:
        other = outputs[node]["cache"] if node in outputs else ""
        if other and other != name:
            raise ClusterError(
                f"{node} runs cache `{other}`, and would start cache `{name}` without the existing data",
                where=f"caches.{name}",
                hint=f"{UNCHANGED}; keep the name `{other}`, or first run `cluster up` without cache `{name}`",
            )


def refuse_unknown_nodes(name: str, current: NodeOutputs) -> None:
    """Raise ClusterError if a node still runs the cache, but is not in the topology.

    The Sentinels would count that node, and could make it the primary.
    """
    for node in sorted({node for output in current.values() for node in output["unknown"]}):
        raise ClusterError(
            f"{node} still runs cache `{name}`, but is not in the topology",
            where=f"caches.{name}.nodes",
            why="the node could become the primary",
            hint=f"{UNCHANGED}; add the node to `nodes` but not to the cache, run `cluster up`, then remove it",
        )


def refuse_unsafe_removal(name: str, cache: Cache, current: list[str]) -> None:
    """Raise ClusterError if several nodes would leave at once, or if the remaining nodes would refuse writes.

    `current` lists the nodes that run the cache at present. Nodes that join in the same run do not count as
    remaining nodes, because a leaving node stops before the joining nodes have the data.
    """
    leaving = [node for node in current if node not in cache.members]
    staying = [node for node in current if node in cache.nodes]
    if len(leaving) > 1:
        raise ClusterError(
            f"{' and '.join(leaving)} cannot leave cache `{name}` at the same time",
            where=f"caches.{name}.nodes",
            why="the remaining nodes might lose their majority, or might lack data",
            hint=f"{UNCHANGED}; remove one node, run `cluster up`, then remove the next node",
        )
    if leaving and len(staying) <= cache.min_replicas_to_write:
        raise ClusterError(
            f"{leaving[0]} cannot leave cache `{name}` yet",
            where=f"caches.{name}.nodes",
            why=f"{' and '.join(staying) or 'new nodes'} would refuse writes without a replica",
            hint=f"{UNCHANGED}; first run `cluster up` with both the old and the new nodes",
        )


def refuse_edited_password(name: str, accepted: Iterable[str], current: Iterable[Mapping[str, Any]]) -> None:
    """Raise ClusterError if a node would reject the replication password that is now stored in the secrets."""
    digests = {hashlib.sha256(value.encode()).hexdigest() for value in accepted}
    if any(output["passwords"] and not digests.intersection(output["passwords"]) for output in current):
        raise ClusterError(
            f"the nodes do not know the value of the secret {name}",
            why="the secret was edited, but a cache can be updated only one node at a time",
            hint=f"{UNCHANGED}; restore the old value, then run `cluster secrets rotate {name}`",
        )


PRECHECK = Precheck("redis.existing", lambda topology, _: list(topology.nodes), check_caches, new_demands)
