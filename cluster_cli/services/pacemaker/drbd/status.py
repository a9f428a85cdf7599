"""Compute the state of DRBD's resources from the replies of their nodes. This module does no I/O."""

from collections.abc import Iterator, Mapping
from typing import Any, TypedDict

from cluster_cli.base.counts import format_size
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN, unknown_nodes
from cluster_cli.services.pacemaker.drbd.resources import resources
from cluster_cli.topology.model import Topology
from cluster_node.drbd.state import CONNECTED, FOLDER, PRIMARY, UP_TO_DATE

PROGRAM = "python3 -IB /usr/local/lib/cluster/drbd"
QUERY = f"{PROGRAM} status"
STOPPED = "stopped"


class CopyRow(TypedDict):
    """A node's copy, in DRBD's words. All three are "stopped" or "unknown" if the node reports no state.

    Attributes:
        ready: Whether the node is primary with all data, or could take over now.
        saved: The images in which `cluster rejoin` has kept this node's data.
    """

    role: str
    disk: str
    connection: str
    ready: bool
    saved: list[str]


class DrbdRow(TypedDict):
    """A resource. `resync_bytes` is what a running resync still has to copy, or None if there is none."""

    primary: str | None
    split_brain: bool
    suspended: bool
    resync_bytes: int | None
    size: int
    copies: dict[str, CopyRow]


def describe_resource(name: str, outcomes: Mapping[str, Outcome]) -> DrbdRow:
    """Return the state of a resource. `outcomes` has the outcome of QUERY on its two nodes."""
    replies: dict[str, Any] = {node: outcome.json({}) for node, outcome in outcomes.items()}
    states = {node: row for node, reply in replies.items() if (row := reply.get("resources", {}).get(name))}
    unknown, copies = unknown_nodes(outcomes, outcomes), dict[str, CopyRow]()
    for node, reply in replies.items():
        state = states.get(node) or dict.fromkeys(CopyRow.__annotations__, UNKNOWN if node in unknown else STOPPED)
        can_follow = state["connection"] == CONNECTED and node in state["promotable"]
        copies[node] = {
            "role": state["role"],
            "disk": state["disk"],
            "connection": state["connection"],
            "ready": state["disk"] == UP_TO_DATE and (state["role"] == PRIMARY or can_follow),
            "saved": [path for path in reply.get("saved", ()) if path.startswith(f"{FOLDER}/{name}.")],
        }
    copying = [row["out_of_sync"] for row in states.values() if row["replication"] not in ("Established", "Off")]
    return {
        "primary": next((node for node, row in states.items() if row["role"] == PRIMARY), None),
        "split_brain": any(row["split_brain"] for row in states.values()),
        "suspended": any(row["suspended"] for row in states.values()),
        "resync_bytes": max(copying, default=None),
        "size": max((row["size"] for row in states.values()), default=0),
        "copies": copies,
    }


def describe(answers: QueryResults) -> dict[str, DrbdRow]:
    """Return the part `drbd` of the status document."""
    outcomes = answers.for_query("drbd")
    return {
        name: describe_resource(name, {node: outcomes[node] for node in resource.nodes})
        for name, resource in resources(answers.topology).items()
    }


def copy_text(copy: CopyRow) -> str:
    """Return the state of a copy, such as "Secondary Outdated (StandAlone)"."""
    if copy["role"] in (STOPPED, UNKNOWN):
        return copy["role"]
    return f"{copy['role']} {copy['disk']}" + (
        "" if copy["connection"] == CONNECTED else f" ({copy['connection']})"
    )


def resync_text(row: DrbdRow) -> str:
    """Return the progress of a resync."""
    return f"{format_size(row['resync_bytes'] or 0)} of {format_size(row['size'])} left to copy"


def problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield why a resource could not fail over now. Drained and unreachable nodes are reported elsewhere."""
    for name, row in STATUS.of(document).items():
        if row["split_brain"]:
            loser = next(node for node in row["copies"] if node != row["primary"]) if row["primary"] else "NODE"
            yield StatusProblem(
                f"DRBD {name}: split brain; each node has changes that the other lacks, and nothing is replicated",
                f"to save the copy of {loser} and overwrite it: cluster rejoin {loser} {name}",
            )
            continue
        if row["suspended"]:
            text = f"DRBD {name}: writes wait until the other node answers or is fenced"
            yield StatusProblem(text, "cluster status")
        for node, copy in row["copies"].items():
            if not (copy["ready"] or copy["role"] == UNKNOWN or topology.nodes[node].drained):
                yield copy_problem(name, row, node)


def copy_problem(name: str, row: DrbdRow, node: str) -> StatusProblem:
    """Return why a copy is not ready."""
    copy, subject = row["copies"][node], f"DRBD {name}: the copy on {node}"
    if copy["role"] == STOPPED:
        return StatusProblem(f"{subject} is stopped", "cluster up")
    if copy["disk"] == "Diskless":
        return StatusProblem(
            f"{subject} has lost its disk", f"with a new disk: cluster up; or else: cluster rejoin {node} {name}"
        )
    if row["resync_bytes"] is not None:
        return StatusProblem(f"{subject} is catching up: {resync_text(row)}", "cluster status --watch")
    if copy["connection"] != CONNECTED:
        return StatusProblem(f"{subject} is not connected to the other", f"cluster rejoin {node} {name}")
    return StatusProblem(f"{subject} is {copy['disk']}, and may not take over yet", "cluster status --watch")


def rows(part: Mapping[str, DrbdRow]) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    for name, row in part.items():
        states = [f"{node} {copy_text(copy)}" for node, copy in row["copies"].items()]
        states += ["SPLIT BRAIN"] if row["split_brain"] else []
        states += [] if row["resync_bytes"] is None else [resync_text(row)]
        yield f"drbd {name}", ", ".join(states)
        for node, copy in row["copies"].items():
            yield from (("  saved copy", f"{node}:{path} (kept until you delete it)") for path in copy["saved"])


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the query of a node with a copy."""
    return {"drbd": QUERY} if "drbd" in host.groups else {}


STATUS: Status[dict[str, DrbdRow]] = Status("drbd", queries, describe, problems, rows)
