"""The state of caches, from their servers and Sentinels."""

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Answers, Status, StatusProblem, reachable
from cluster_cli.services.caches.sites import nodes_by_site
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import SENTINEL_PORT, Cache
from cluster_cli.topology.model import Topology

PROGRAM = "/usr/local/lib/cluster/redis"
QUESTION = f"python3 -IB {PROGRAM} state"
PRIMARY, REPLICA, DISCONNECTED = "primary", "replica", "disconnected"


def described(topology: Topology, cache: Cache, found: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the state of a cache. `found` has the answer of each of its nodes."""
    address_of = address_texts(topology, "cluster")
    sentinels = {node: found[node].get("sentinel") for node in cache.voters}
    named = Counter(row["primary"] for row in sentinels.values() if row)
    chosen = named.most_common(1)[0][0] if named else None
    nodes = {node: server(found[node].get("server")) for node in cache.nodes}
    return {
        "engine": cache.engine,
        "through": cache.through,
        "addresses": addresses(topology, cache),
        "sentinels": [f"{address_of[node]}:{SENTINEL_PORT}" for node in cache.voters],
        "majority": any(row and row["majority"] for row in sentinels.values()),
        "primary": chosen if chosen in nodes and nodes[chosen]["state"] == PRIMARY else None,
        "nodes": nodes,
        "sites": nodes_by_site(topology, cache),
    }


def server(row: Mapping[str, Any] | None) -> dict[str, Any]:
    """Return the state of a server, and how much of its memory is used."""
    if row is None:
        return {"state": None, "memory_percent": None, "offset": None, "silent_seconds": None}
    state = PRIMARY if row["primary"] else REPLICA if row["linked"] else DISCONNECTED
    return {
        "state": state,
        "memory_percent": round(100 * row["used_bytes"] / max(1, row["limit_bytes"])),
        "offset": row.get("offset"),
        "silent_seconds": row.get("silent_seconds"),
    }


def addresses(topology: Topology, cache: Cache) -> dict[str, str]:
    """Return the address for clients, in the format "ADDRESS:PORT"; empty without a load balancer."""
    balancer = topology.load_balancers.get(cache.through or "")
    if balancer is None or not balancer.virtual_ips:
        return {}
    return {"write": f"{balancer.virtual_ips[0].address}:{cache.service_port}"}


def problems(document: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield each problem. Unreachable nodes are reported elsewhere."""
    answering = reachable(document)
    for name, row in document["caches"].items():
        if row["primary"] is None:
            yield StatusProblem(f"cache {name}: no node takes writes", command_without_primary(row, answering))
        if not row["majority"]:
            yield StatusProblem(
                f"cache {name}: its Sentinels have no majority, so there is no failover", "cluster up"
            )
        for node, each in row["nodes"].items():
            if each["state"] == DISCONNECTED and answering.get(node):
                text = f"{node}: its server of cache {name} is not connected to the primary"
                yield StatusProblem(text, f"cluster logs -n {node} -s cluster-cache -s cluster-cache-replica")
            elif each["state"] == PRIMARY and row["primary"] not in (None, node):
                text = f"{node}: its server of cache {name} has been replaced, but does not follow the new primary"
                yield StatusProblem(text, f"cluster logs -n {node} -s cluster-sentinel")


def command_without_primary(row: Mapping[str, Any], answering: Mapping[str, bool]) -> str:
    """Return the command to suggest if a cache has no primary. If only one of two sites answers, promote it."""
    sites = [site for site, nodes in row["sites"].items() if any(answering.get(node) for node in nodes)]
    return f"cluster site promote {sites[0]} --dry-run" if len(sites) == 1 else "cluster up"


def rows(caches: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the nodes and addresses of each cache for `cluster status`."""
    for name, row in caches.items():
        yield (
            f"cache {name}",
            ", ".join(f"{node} {each['state'] or 'DOWN'}" for node, each in row["nodes"].items()),
        )
        addresses = [f"{kind} at {address}" for kind, address in row["addresses"].items()]
        yield "  over TLS", ", ".join([*addresses, f"Sentinel at {' '.join(row['sentinels'])}"])


def describe_all(answers: Answers) -> dict[str, Any]:
    """Return the state of each cache."""
    found: dict[str, Any] = {node: outcome.json({}) for node, outcome in answers.to("cache").items()}
    return {
        name: described(answers.topology, cache, found) for name, cache in redis_caches(answers.topology).items()
    }


def questions(_: Topology, host: Host) -> dict[str, str]:
    """Return the command for nodes with a server or Sentinel."""
    return {"cache": QUESTION} if "redis" in host.groups else {}


STATUS = Status("caches", questions, describe_all, lambda _, document: problems(document), rows)
