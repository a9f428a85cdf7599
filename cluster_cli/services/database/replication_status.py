"""The state of a database with a primary, and what it guarantees for writes."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import asdict, replace
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.services.database.replication_node import TWO_WRITERS_HINT, NodeState, read, span
from cluster_cli.topology.databases import Database
from cluster_node.mysql import positions

PROGRAM = "python3 /usr/local/lib/cluster/replication"  # roles/replication installs it
QUESTION = f"{PROGRAM} look"
NO_ANSWER = "it does not answer"


def member(outcome: Outcome | None) -> dict[str, Any]:
    """Return the state that a node reports: the fields of NodeState, and its role under the key `state`."""
    state = reported_state(outcome)
    return asdict(state) | {"state": role_of(state) if state.running else None}


def reported_state(outcome: Outcome | None) -> NodeState:
    """Return the state in a node's answer. Without a valid answer, its server counts as not running."""
    if outcome and outcome.rc == 0:
        with suppress(ValueError, TypeError):
            return read(outcome.stdout)
    return NodeState(why=NO_ANSWER)


def state_of(row: Mapping[str, Any]) -> NodeState:
    """Return the NodeState from which a row was made."""
    return NodeState(**{name: value for name, value in row.items() if name != "state"})


def role_of(state: NodeState) -> str:
    """Return the role of a node whose server runs."""
    if state.blank:
        return "empty"
    if state.follows_nobody:
        return "primary" if state.waits_for_replicas or state.writable else "alone"
    if state.held and state.io == "Yes":
        return "held"
    return "replica" if state.replicates else "cut off"


def describe(database: Database, nodes: Mapping[str, Mapping[str, Any]], chosen: str | None) -> dict[str, Any]:  # noqa: ARG001
    """Return the state of the whole database. `chosen` is not used, because the servers report the primary."""
    states = {name: state_of(row) for name, row in nodes.items()}
    writers = [name for name, state in states.items() if state.writable]
    # A primary that takes no writes is fenced, or is being switched over.
    primaries = [name for name, state in states.items() if state.follows_nobody and state.waits_for_replicas]
    primary = next(iter(writers or primaries), None) if len(writers or primaries) == 1 else None
    good = [name for name, state in states.items() if primary and state.follows == primary and state.replicates]
    clients = states[primary].clients if primary else 0
    takes = len(writers) == 1 and clients > 0 and states[writers[0]].waits_for_replicas
    return {
        "primary": primary,
        "writers": writers,
        "writable": takes and not states[writers[0]].stuck,
        "quorum": None,
        "may_fail": max(0, min(clients, len(good)) - 1) if primary else 0,
        "acknowledging": clients,
        "replicas": {
            name: replica(state, states[primary] if primary else None, running=name in good)
            for name, state in states.items()
            if name != primary
        },
        "guarantee": guarantee(without_failed_replicas(states, primary), len(database.nodes)),
    }


def without_failed_replicas(states: Mapping[str, NodeState], primary: str | None) -> NodeState | None:
    """Return the state of the primary, with failed replicas left out of `clients`.

    The primary itself still counts a failed replica for a few seconds.
    """
    if primary is None:
        return None
    running = sum(state.running for name, state in states.items() if name != primary)
    return replace(states[primary], clients=min(states[primary].clients, running))


def replica(state: NodeState, primary: NodeState | None, *, running: bool) -> dict[str, Any]:
    """Return the state of a replica. Its key `behind` is the number of transactions that it has not applied."""
    return {
        "running": running,
        "lag_seconds": state.lag if running else None,
        "behind": positions.distance(primary.position, state.position) if primary and state.running else None,
        "position": state.position,
        "received": state.received,
        "acknowledges": state.acknowledges,
        "delay_seconds": state.delay,
        "why": state.error,
    }


def guarantee(primary: NodeState | None, nodes: int) -> str:
    """Return a sentence about the safety of writes."""
    if primary is None:
        return "no node takes writes; acknowledged writes are on the nodes' disks"
    if not primary.waits_for_replicas:
        return "writes are acknowledged before a replica has them: if the primary fails, they are lost"
    if primary.clients == 0:
        return "no replica acknowledges, so writes wait until one does; none is lost"
    if primary.stuck:
        return (
            f"writes have waited for a replica for {primary.stalled_seconds} s; none is lost: cluster failover, "
            "unless its replicas return soon"
        )
    if primary.clients == 1:
        return "every acknowledged write is on the primary and one replica; if that replica fails, writes wait"
    return (
        f"every acknowledged write is on the primary and one of {min(primary.clients, nodes - 1)} replicas; "
        "a failover needs all remaining nodes"
    )


def problems(database: Database, row: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, sentence). The node is empty for a problem of the whole database."""
    if len(row["writers"]) > 1:
        where = " and ".join(f"{name} (at {row['nodes'][name]['position']})" for name in row["writers"])
        yield "", f"{where} both take writes: {TWO_WRITERS_HINT}"
    primary = row["nodes"].get(row["primary"] or "")
    if primary and (not (primary["master"] and primary["clients"]) or state_of(primary).stuck):
        yield "", row["guarantee"]
    for address in primary["strangers"] if primary else ():
        yield (
            "",
            f"{address} is not a node of the database, but acknowledges its writes (cluster up --only database)",
        )
    for name, each in row["nodes"].items():
        if each["why"] == NO_ANSWER:
            yield name, "does not answer, so its server may or may not be running"
        elif each["state"] is None:
            yield name, f"its server does not run ({each['why'] or 'no reason given'})"
        elif each["held"]:
            yield name, f"is on hold and applies no changes (cluster db release {name})"
        elif name not in (*row["writers"], row["primary"]) and not row["replicas"].get(name, {}).get("running"):
            yield name, f"does not follow {row['primary'] or 'a primary'} ({reason_of(each)})"
        elif name in row["replicas"] and each["delay"] != (wanted := database.delay(name)):
            now, wish = (f"a delay of {span(delay)}" if delay else "no delay" for delay in (each["delay"], wanted))
            yield name, f"has {now}, but should have {wish} (cluster up --only database)"


def next_command(name: str, row: Mapping[str, Any], node: str) -> str:
    """Return the command that solves a problem of a node, or of the whole database if `node` is empty."""
    if len(row["writers"]) > 1:
        least_followed = min(row["writers"], key=lambda writer: row["nodes"][writer]["clients"])
        return f"cluster rejoin {least_followed} --dry-run"
    if not row["writers"] and not row.get("read_only_site"):
        return f"cluster failover {name}"
    each = row["nodes"].get(node)
    if each and each["held"]:
        return f"cluster db release {node}"
    if each and not row["replicas"].get(node, {}).get("running"):
        return f"cluster rejoin {node}"
    return "cluster up --only database"


def reason_of(each: Mapping[str, Any]) -> str:
    """Return a short reason why a node does not follow the primary."""
    if each["follows"]:
        return each["error"] or f"it follows {each['follows']}: receives {each['io']}, applies {each['sql']}"
    return "it holds no data: cluster rejoin" if each["blank"] else "it follows no node: cluster rejoin"
