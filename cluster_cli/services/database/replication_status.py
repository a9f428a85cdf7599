"""Report the state of a database in mode `replication`, and how safe its writes are."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import asdict, replace
from typing import Any, cast

from cluster_cli.base.outcome import Outcome
from cluster_cli.services.database.replication_node import (
    TWO_WRITERS_HINT,
    NodeState,
    acknowledging_replicas,
    format_delay,
    parse_state,
)
from cluster_cli.services.database.status_rows import (
    DatabaseRow,
    ModeRow,
    ReplicaRow,
    ServerRow,
)
from cluster_cli.topology.databases import Database
from cluster_node.mysql import positions

PROGRAM = "python3 /usr/local/lib/cluster/replication"  # roles/replication installs it
STATE_COMMAND = f"{PROGRAM} look"
NO_ANSWER = "it does not answer"


def member(outcome: Outcome | None) -> ServerRow:
    """Return a node's status row: the fields of its NodeState, plus its role under the key `state`."""
    state = reported_state(outcome)
    return cast("ServerRow", asdict(state) | {"state": role_of(state) if state.running else None})


def reported_state(outcome: Outcome | None) -> NodeState:
    """Parse the state from a node's output. If the output is invalid, the server counts as not running."""
    if outcome and outcome.rc == 0:
        with suppress(ValueError, TypeError):
            return parse_state(outcome.stdout)
    return NodeState(why=NO_ANSWER)


def state_of(row: ServerRow) -> NodeState:
    """Return the NodeState from which a node's status row was built."""
    values: dict[str, Any] = {name: value for name, value in row.items() if name != "state"}
    return NodeState(**values)


def role_of(state: NodeState) -> str:
    """Return the role of a node whose server is running."""
    if state.blank:
        return "empty"
    if state.follows_nobody:
        return "primary" if state.waits_for_replicas or state.writable else "alone"
    if state.held and state.io == "Yes":
        return "held"
    return "replica" if state.replicates else "cut off"


def describe(database: Database, nodes: Mapping[str, ServerRow], chosen: str | None) -> ModeRow:  # noqa: ARG001
    """Return the state of the whole database. `chosen` is not used, because the servers report the primary."""
    states = {name: state_of(row) for name, row in nodes.items()}
    writers = [name for name, state in states.items() if state.writable]
    # Also look for primaries that are not among `writers`. A primary accepts no writes while it is fenced
    # (deliberately made read-only) or in a switchover.
    primaries = [name for name, state in states.items() if state.follows_nobody and state.waits_for_replicas]
    primary = next(iter(writers or primaries), None) if len(writers or primaries) == 1 else None
    following = [
        name for name, state in states.items() if primary and state.follows == primary and state.replicates
    ]
    answers = {name: None if state.why == NO_ANSWER else state for name, state in states.items()}
    clients = acknowledging_replicas(answers, primary) if primary else 0
    accepts_writes = len(writers) == 1 and clients > 0 and states[writers[0]].waits_for_replicas
    return {
        "primary": primary,
        "writers": writers,
        "writable": accepts_writes and not states[writers[0]].is_stuck,
        "quorum": None,
        "may_fail": max(0, min(clients, len(following)) - 1) if primary else 0,
        "acknowledging": clients,
        "replicas": {
            name: describe_replica(state, states[primary] if primary else None, running=name in following)
            for name, state in states.items()
            if name != primary
        },
        "guarantee": guarantee(without_failed_replicas(states, primary, clients), len(database.nodes)),
    }


def without_failed_replicas(
    states: Mapping[str, NodeState], primary: str | None, clients: int
) -> NodeState | None:
    """Return the primary's state, with failed replicas removed from `clients` (its acknowledging replicas).

    This is needed because the primary keeps counting a failed replica for a few seconds.
    """
    if primary is None:
        return None
    running = sum(state.running for name, state in states.items() if name != primary)
    return replace(states[primary], clients=min(clients, running))


def describe_replica(state: NodeState, primary: NodeState | None, *, running: bool) -> ReplicaRow:
    """Return the state of a replica. The key `behind` counts the transactions that are not yet applied."""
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


def guarantee(primary: NodeState | None, node_count: int) -> str:
    """Return a sentence that says how safe acknowledged writes are."""
    if primary is None:
        return "no node accepts writes; acknowledged writes are on the nodes' disks"
    if not primary.waits_for_replicas:
        return "writes are acknowledged before a replica has them: if the primary fails, they are lost"
    if primary.clients == 0:
        return "writes wait until a replica can acknowledge them; no write is lost"
    if primary.is_stuck:
        return (
            f"writes have waited for a replica for {primary.stalled_seconds} s; no write is lost. "
            "Unless the replicas return soon, run `cluster failover`"
        )
    if primary.clients == 1:
        return "every acknowledged write is on the primary and one replica; if that replica fails, writes wait"
    return (
        f"every acknowledged write is on the primary and one of {min(primary.clients, node_count - 1)} replicas; "
        "a failover needs all remaining nodes"
    )


def counts_unknown_nodes(row: DatabaseRow) -> bool:
    """Return whether a node that could not be asked is the source of a replica, or acknowledges writes."""
    answering = sum(node["running"] for name, node in row["nodes"].items() if name != row["primary"])
    return row["acknowledging"] > answering or any(follows_unknown_node(row, name) for name in row["nodes"])


def follows_unknown_node(row: DatabaseRow, name: str) -> bool:
    """Return whether a node replicates from a node that could not be asked."""
    state = state_of(row["nodes"][name])
    return state.replicates and state.follows in row.get("unknown", ())


def problems(database: Database, row: DatabaseRow) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, message). The node is empty if the problem affects the whole database."""
    if len(row["writers"]) > 1:
        writers = " and ".join(f"{name} (at {row['nodes'][name]['position']})" for name in row["writers"])
        yield "", f"{writers} both accept writes: {TWO_WRITERS_HINT}"
    primary = row["nodes"].get(row["primary"] or "")
    if primary and (not (primary["master"] and row["acknowledging"]) or state_of(primary).is_stuck):
        yield "", row["guarantee"]
    for address in primary["strangers"] if primary else ():
        yield (
            "",
            f"{address} is not a node of the database, but acknowledges its writes (cluster up --only database)",
        )
    for name, node_row in row["nodes"].items():
        if node_row["why"] == NO_ANSWER:
            yield name, "does not answer, so its server may or may not be running"
        elif node_row["state"] is None:
            yield name, f"its server is not running ({node_row['why'] or 'no reason given'})"
        elif node_row["held"]:
            yield name, f"is on hold and applies no changes (cluster db release {name})"
        elif not row["primary"] and follows_unknown_node(row, name):
            continue
        elif name not in (*row["writers"], row["primary"]) and not row["replicas"].get(name, {}).get("running"):
            yield name, f"does not follow {row['primary'] or 'a primary'} ({not_following_reason(node_row)})"
        elif name in row["replicas"] and node_row["delay"] != (expected_delay := database.delay(name)):
            actual, expected = (
                f"a delay of {format_delay(delay)}" if delay else "no delay"
                for delay in (node_row["delay"], expected_delay)
            )
            yield name, f"has {actual}, but should have {expected} (cluster up --only database)"


def next_command(name: str, row: DatabaseRow, node: str) -> str:
    """Return the command that fixes a problem on `node`, or in the whole database if `node` is empty."""
    if len(row["writers"]) > 1:
        least_followed = min(row["writers"], key=lambda writer: row["nodes"][writer]["clients"])
        return f"cluster rejoin {least_followed} --dry-run"
    if not row["writers"] and not row.get("read_only_site"):
        return f"cluster failover {name}"
    primary = row["nodes"].get(row["primary"] or "")
    if primary and primary["clients"] and not row["acknowledging"]:  # the primary is cut off from its replicas
        return f"cluster failover {name}"
    node_row = row["nodes"].get(node)
    if node_row and node_row["held"]:
        return f"cluster db release {node}"
    if node_row and not row["replicas"].get(node, {}).get("running"):
        return f"cluster rejoin {node}"
    return "cluster up --only database"


def not_following_reason(node_row: ServerRow) -> str:
    """Return a short reason why a node does not follow the primary."""
    if node_row["follows"]:
        return (
            node_row["error"]
            or f"it follows {node_row['follows']}; I/O thread: {node_row['io']}, SQL thread: {node_row['sql']}"
        )
    return (
        "it has no data; run `cluster rejoin`" if node_row["blank"] else "it follows no node; run `cluster rejoin`"
    )
