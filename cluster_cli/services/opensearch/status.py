"""Compute the state of OpenSearch from its nodes' replies. This module does no I/O."""

from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.base.counts import count
from cluster_cli.contract.document import Document
from cluster_cli.contract.log_search import search_nodes
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import state_text, unknown_nodes, unknown_problem
from cluster_cli.services.opensearch.variables import NAME, PROGRAM, SERVER
from cluster_cli.topology.model import Topology


class SearchRow(TypedDict, total=False):
    """The part `opensearch` of the status document; empty without `logs.search`."""

    nodes: dict[str, str | None]
    manager: str | None
    health: str | None
    records: int
    bytes: int
    unknown: list[str]


def describe(answers: QueryResults) -> SearchRow:
    """Return the state of each node, and that of the index as the first member sees it."""
    if not (nodes := search_nodes(answers.topology)):
        return {}
    outcomes = answers.for_query(NAME)
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in nodes}
    view = next((reply for reply in replies.values() if reply.get("state") == "member"), {})
    return {
        "nodes": {node: reply.get("state") for node, reply in replies.items()},
        "manager": view.get("manager"),
        "health": view.get("health"),
        "records": view.get("records", 0),
        "bytes": view.get("bytes", 0),
        "unknown": unknown_nodes(outcomes, nodes),
    }


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield what keeps the index from answering, or from surviving a failure."""
    if not (row := STATUS.of(document)):
        return
    logs = f"cluster logs -s {SERVER}"
    if not row["manager"] and row["unknown"]:
        yield unknown_problem("unknown whether the log index works", row["unknown"])
    elif not row["manager"]:
        yield StatusProblem("the log index is down, so searches read the receivers' files", logs)
    elif row["health"] == "red":
        yield StatusProblem("a part of the log index is missing", "if all its nodes are up: cluster logs --refill")
    elif row["health"] == "yellow":
        yield StatusProblem("the log index lacks replicas", logs)
    for node, state in row["nodes"].items():
        if row["manager"] and state != "member" and node not in row["unknown"]:
            text = "has not joined the other nodes" if state else "does not answer"
            yield StatusProblem(f"{node}: OpenSearch {text}", f"{logs} -n {node}")


def rows(row: SearchRow) -> Iterator[tuple[str, str]]:
    """Yield the row for the table of `cluster status`."""
    if row:
        states = {**row["nodes"], **({row["manager"]: "manager"} if row["manager"] else {})}
        nodes = ", ".join(f"{node} {state_text(state, node, row['unknown'])}" for node, state in states.items())
        content = f"{row['health']}, {count(row['records'], 'record')}, {row['bytes'] / 2**20:.0f} MiB; "
        yield "log index", (content if row["manager"] else "") + nodes


STATUS: Status[SearchRow] = Status(
    NAME, lambda _, host: {NAME: f"{PROGRAM} status"} if NAME in host.groups else {}, describe, problems, rows
)
