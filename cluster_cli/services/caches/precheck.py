"""Refuse changes that would make a cache lose data or reject writes."""

import hashlib
from collections.abc import Iterable, Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import Accepted, Answers, Precheck
from cluster_cli.topology.caches import CLUSTER_ACCOUNT, REPLICATED, Cache, cache_account
from cluster_cli.topology.model import Topology

UNCHANGED = "no node was changed"


def check_caches(topology: Topology, answers: Answers, accepted: Accepted) -> None:
    """Raise ClusterError if the caches on the nodes cannot safely be changed to match the topology.

    `answers` has the output of cluster_node/redis/existing.py for each node.
    """
    for name, cache in topology.caches.items():
        if cache.engine in REPLICATED:
            refuse_other_data(name, cache, answers)
            current = {node: answer for node, answer in answers.items() if answer["cache"] == name}
            refuse_unknown(name, current)
            refuse_removal(name, cache, list(current))
            if (secret := cache_account(name, CLUSTER_ACCOUNT)) in accepted:
                refuse_edited_password(secret, accepted[secret], current.values())


def refuse_other_data(name: str, cache: Cache, answers: Answers) -> None:
    """Raise ClusterError for a node that runs another cache. The new cache would lack the old cache's data."""
    for node in cache.members:
        other = answers[node]["cache"] if node in answers else ""
        if other and other != name:
            raise ClusterError(
                f"{node} runs cache {other}, and would start cache {name} without its data",
                where=f"caches.{name}",
                hint=f"{UNCHANGED}; keep the name {other}, or first run `cluster up` without cache {name}",
            )


def refuse_unknown(name: str, current: Answers) -> None:
    """Raise ClusterError for a node that runs the cache, but is no longer in the topology.

    The Sentinels would count it, and could make it the primary.
    """
    for node in sorted({node for answer in current.values() for node in answer["unknown"]}):
        raise ClusterError(
            f"{node} still runs cache {name}, and is not in the topology",
            where=f"caches.{name}.nodes",
            why="it could become the primary",
            hint=f"{UNCHANGED}; add it to the section `nodes` only, run `cluster up`, then remove it",
        )


def refuse_removal(name: str, cache: Cache, current: list[str]) -> None:
    """Raise ClusterError if several nodes would leave at once, or if the remaining nodes would refuse writes.

    `current` lists the nodes that run the cache now. A leaving node stops before new nodes have the data.
    """
    leaving = [node for node in current if node not in cache.members]
    staying = [node for node in current if node in cache.nodes]
    if len(leaving) > 1:
        raise ClusterError(
            f"{' and '.join(leaving)} cannot leave cache {name} at once",
            where=f"caches.{name}.nodes",
            why="the remaining nodes may have no majority, or may lack data",
            hint=f"{UNCHANGED}; remove one of them, run `cluster up`, then remove the next one",
        )
    if leaving and len(staying) <= cache.min_replicas_to_write:
        raise ClusterError(
            f"{leaving[0]} cannot leave cache {name} yet",
            where=f"caches.{name}.nodes",
            why=f"{' and '.join(staying) or 'new nodes'} would refuse writes without a replica",
            hint=f"{UNCHANGED}; first run `cluster up` with the old and the new nodes",
        )


def refuse_edited_password(name: str, accepted: Iterable[str], current: Iterable[Mapping[str, Any]]) -> None:
    """Raise ClusterError if a node would reject the password with which the other nodes copy its data."""
    digests = {hashlib.sha256(value.encode()).hexdigest() for value in accepted}
    if any(answer["passwords"] and not digests.intersection(answer["passwords"]) for answer in current):
        raise ClusterError(
            f"the nodes do not know the value of the secret {name}",
            why="it was edited, and a cache changes one node at a time",
            hint=f"{UNCHANGED}; restore its value, then: cluster secrets rotate {name}",
        )


PRECHECK = Precheck("redis.existing", lambda topology, _: list(topology.nodes), check_caches)
