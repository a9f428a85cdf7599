"""Find the problems of caches in the status document."""

from collections.abc import Iterator, Mapping
from typing import TypedDict

from cluster_cli.contract.members import majority
from cluster_cli.contract.status import StatusProblem
from cluster_cli.contract.unknown import balancer_evidence, unknown_problem

PRIMARY, REPLICA, DISCONNECTED = "primary", "replica", "disconnected"  # the states of a server


class ServerRow(TypedDict):
    """The state of a cache's server. If the server does not answer, its fields are None."""

    state: str | None
    memory_percent: int | None
    offset: int | None
    silent_seconds: int | None
    promotable: bool | None
    copying: str | None
    refuses_writes: str | None
    kept_data: list[str]


class CacheRow(TypedDict):
    """A cache's entry in the status document."""

    engine: str
    through: str | None
    addresses: dict[str, str]
    sentinels: list[str]
    majority: bool
    primary: str | None
    elected: str | None
    nodes: dict[str, ServerRow]
    unknown: list[str]
    seen_up: list[str] | None
    voters: list[str]
    sites: dict[str, list[str]]


def problems(caches: Mapping[str, CacheRow], reachable: Mapping[str, bool]) -> Iterator[StatusProblem]:
    """Yield the problems of all caches. Unreachable nodes are reported elsewhere."""
    for name, row in caches.items():
        is_reachable = {**reachable, **dict.fromkeys(row["unknown"], False)}
        yield from write_problems(name, row, is_reachable)
        yield from failover_problems(name, row, is_reachable)
        for node in filter(is_reachable.get, row["nodes"]):
            yield from server_problems(name, row, node)


def write_problems(name: str, row: CacheRow, is_reachable: Mapping[str, bool]) -> Iterator[StatusProblem]:
    """Report a cache that does not accept writes, or for which that is unknown."""
    if primary := row["primary"]:
        if reason := row["nodes"][primary]["refuses_writes"]:
            text = f"cache {name}: its primary, {primary}, refuses writes, because {reason}"
            yield StatusProblem(text, f"cluster logs -n {primary} -s cluster-cache")
    elif row["elected"] and not is_reachable.get(row["elected"]):
        text = f"cache {name}: the state of its primary, {row['elected']}, is unknown; it answers the Sentinels"
        yield StatusProblem(text, "cluster status")
    else:
        yield no_primary_problem(name, row, is_reachable)


def no_primary_problem(name: str, row: CacheRow, is_reachable: Mapping[str, bool]) -> StatusProblem:
    """Return the problem of a cache of which no node is known to be the primary."""
    command, states = command_without_primary(row, is_reachable), [node["state"] for node in row["nodes"].values()]
    # A server that answers as the primary is not confirmed if the Sentinels cannot be asked.
    needed = dict.fromkeys((*row["nodes"], *(row["voters"] if PRIMARY in states else ())))
    silent = [node for node in needed if not is_reachable.get(node)]
    evidence = balancer_evidence(row["seen_up"]) or ("a replica is still connected" if REPLICA in states else "")
    if not silent or row["seen_up"] == [] or (row["majority"] and not row["seen_up"]):
        return StatusProblem(f"cache {name}: no node accepts writes", command)
    may_be_down = not evidence and any(states) and PRIMARY not in states
    question = f"cache {name}: unknown whether it accepts writes"
    return unknown_problem(question, silent, evidence=evidence, if_down=command if may_be_down else "")


def command_without_primary(row: CacheRow, is_reachable: Mapping[str, bool]) -> str:
    """Return the command to suggest if a cache has no primary.

    If only one of the cache's two sites is reachable, the suggestion is to promote that site.
    """
    sites = [site for site, nodes in row["sites"].items() if any(is_reachable.get(node) for node in nodes)]
    return f"cluster site promote {sites[0]} --dry-run" if len(sites) == 1 else "cluster up"


def failover_problems(name: str, row: CacheRow, is_reachable: Mapping[str, bool]) -> Iterator[StatusProblem]:
    """Report a cache whose primary the Sentinels could not replace."""
    silent = [node for node in row["voters"] if not is_reachable.get(node)]
    if not row["majority"] and len(silent) >= majority(row["voters"]):
        yield unknown_problem(f"cache {name}: unknown whether it can fail over", silent)
    elif not row["majority"]:
        yield StatusProblem(f"cache {name}: its Sentinels have no majority, so it cannot fail over", "cluster up")
    sites = row["sites"].values()  # replicas at a site without the primary are never promoted
    site = next((nodes for nodes in sites if row["primary"] in nodes), () if sites else row["nodes"])
    others = {node: row["nodes"][node] for node in site if node != row["primary"]}
    barred = [node for node, server in others.items() if server["promotable"] is False]
    if barred and not any(server["promotable"] for server in others.values()):
        text = f"cache {name}: it cannot fail over, because no replica is known to have the data"
        yield StatusProblem(text, f"cluster logs -n {barred[0]} -s cluster-cache -s cluster-cache-replica")


def server_problems(name: str, row: CacheRow, node: str) -> Iterator[StatusProblem]:
    """Report a server that is neither the primary nor a connected replica."""
    server, logs = row["nodes"][node], f"cluster logs -n {node} -s"
    if server["state"] is None:
        yield StatusProblem(f"{node}: the server of cache `{name}` does not answer", f"{logs} cluster-cache")
    elif server["copying"]:
        yield StatusProblem(f"{node}: this server of cache `{name}` is {server['copying']}", "cluster status")
    elif server["state"] == DISCONNECTED:
        text = f"{node}: this replica of cache `{name}` is not connected to the primary"
        yield StatusProblem(text, f"{logs} cluster-cache -s cluster-cache-replica")
    elif server["state"] == PRIMARY and row["primary"] not in (None, node):
        text = f"{node}: this former primary of cache `{name}` does not replicate from the new primary"
        yield StatusProblem(text, f"{logs} cluster-sentinel")
