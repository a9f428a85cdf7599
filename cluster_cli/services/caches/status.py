"""Report the state of caches in `cluster status`, based on the replies of their servers and Sentinels."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.contract.document import node_reachability
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status
from cluster_cli.contract.unknown import servers_seen_up, state_text, unknown_nodes
from cluster_cli.services.caches.problems import DISCONNECTED, PRIMARY, REPLICA, CacheRow, ServerRow, problems
from cluster_cli.services.caches.sites import nodes_by_site
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import SENTINEL_PORT, Cache
from cluster_cli.topology.model import Topology

PROGRAM = "/usr/local/lib/cluster/redis"
QUERY = f"python3 -IB {PROGRAM} state"
# Why a primary refuses writes, by the key in its reply.
REFUSALS = {"lacks_replicas": "it has too few connected replicas", "cannot_save": "it cannot save its data"}


def describe_cache(
    topology: Topology,
    cache: Cache,
    replies: Mapping[str, Mapping[str, Any]],
    unknown: Sequence[str] = (),
    seen_up: list[str] | None = None,
) -> CacheRow:
    """Return the state of a cache.

    Args:
        replies: Each node's reply to QUERY.
        unknown: The cache's nodes and voters that could not be asked.
        seen_up: The nodes that pass the load balancers' check; None if no load balancer reports.
    """
    address_of = address_texts(topology, "cluster")
    sentinels = {node: replies[node].get("sentinel") for node in cache.voters}
    primary_votes = Counter(row["primary"] for row in sentinels.values() if row)
    elected = primary_votes.most_common(1)[0][0] if primary_votes else None
    nodes = {node: describe_server(replies[node].get("server")) for node in cache.nodes}
    views = [row for row in sentinels.values() if row and row["primary"] == elected]
    return {
        "engine": cache.engine,
        "through": cache.through,
        "addresses": client_addresses(topology, cache),
        "sentinels": [f"{address_of[node]}:{SENTINEL_PORT}" for node in cache.voters],
        "majority": any(row and row["majority"] for row in sentinels.values()),
        "primary": elected if elected in nodes and nodes[elected]["state"] == PRIMARY else None,
        "elected": elected if any(row.get("primary_answers") for row in views) else None,
        "nodes": nodes,
        "unknown": list(unknown),
        "seen_up": seen_up,
        "voters": list(cache.voters),
        "sites": nodes_by_site(topology, cache),
    }


def describe_server(row: Mapping[str, Any] | None) -> ServerRow:
    """Return the state of a server, and how much of its memory is used."""
    if row is None:
        return {
            "state": None,
            "memory_percent": None,
            "offset": None,
            "silent_seconds": None,
            "promotable": None,
            "copying": None,
            "refuses_writes": None,
            "kept_data": [],
        }
    state = PRIMARY if row["primary"] else REPLICA if row["linked"] else DISCONNECTED
    return {
        "state": state,
        "memory_percent": round(100 * row["used_bytes"] / max(1, row["limit_bytes"])),
        "offset": row.get("offset"),
        "silent_seconds": row.get("silent_seconds"),
        "promotable": row.get("promotable"),
        "copying": row.get("copying") or None,
        "refuses_writes": next((text for key, text in REFUSALS.items() if row["primary"] and row.get(key)), None),
        "kept_data": row.get("kept_data", []),
    }


def client_addresses(topology: Topology, cache: Cache) -> dict[str, str]:
    """Return the address for clients, in the format "ADDRESS:PORT"; empty without a load balancer."""
    balancer = topology.load_balancers.get(cache.through or "")
    if balancer is None or not balancer.virtual_ips:
        return {}
    return {"write": f"{balancer.virtual_ips[0].address}:{cache.service_port}"}


def rows(caches: Mapping[str, CacheRow]) -> Iterator[tuple[str, str]]:
    """Yield the nodes and addresses of each cache for `cluster status`."""
    for name, row in caches.items():
        states = {node: state_text(server["state"], node, row["unknown"]) for node, server in row["nodes"].items()}
        yield f"cache {name}", ", ".join(f"{node} {state}" for node, state in states.items())
        addresses = [f"{kind} at {address}" for kind, address in row["addresses"].items()]
        yield "  over TLS", ", ".join([*addresses, f"Sentinel at {' '.join(row['sentinels'])}"])
        if kept := [f"{node}:{path}" for node, server in row["nodes"].items() for path in server["kept_data"]]:
            yield "  earlier data", ", ".join(kept)


def describe_caches(answers: QueryResults) -> dict[str, CacheRow]:
    """Return the state of each cache."""
    outcomes = answers.for_query("cache")
    replies: dict[str, Any] = {node: outcome.json({}) for node, outcome in outcomes.items()}
    return {
        name: describe_cache(
            answers.topology,
            cache,
            replies,
            unknown_nodes(outcomes, dict.fromkeys((*cache.nodes, *cache.voters))),
            servers_seen_up(answers, cache.balancers, f"{name}-cache"),
        )
        for name, cache in redis_caches(answers.topology).items()
    }


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the status query for a node that runs a cache server or Sentinel; empty for any other node."""
    return {"cache": QUERY} if "redis" in host.groups else {}


STATUS: Status[dict[str, CacheRow]] = Status(
    "caches",
    queries,
    describe_caches,
    lambda _, document: problems(STATUS.of(document), node_reachability(document)),
    rows,
)
