"""Compute the state of Spark from its nodes' replies. This module does no I/O."""

from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.base.counts import count
from cluster_cli.contract.document import Document
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import state_text, unknown_nodes, unknown_problem
from cluster_cli.services.spark.network import NAME
from cluster_cli.services.spark.variables import unit
from cluster_cli.topology.model import Topology

QUERY = "python3 -IB /usr/local/lib/cluster/spark status"


class SparkRow(TypedDict, total=False):
    """The part `spark` of the status document; empty without that section. A server that is down has no state."""

    version: str
    active: str | None
    masters: dict[str, str | None]
    workers: dict[str, str | None]
    history: dict[str, str | None]
    cores: int
    cores_used: int
    running: int
    waiting: int
    unknown: list[str]


def describe(answers: QueryResults) -> SparkRow:
    """Return the state of the servers. Workers and applications are as the active master sees them."""
    topology = answers.topology
    if not (spark := topology.spark):
        return {}
    outcomes, asked = answers.for_query(NAME), tuple(dict.fromkeys((*spark.masters, *spark.history_nodes)))
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in asked}
    masters = {node: replies[node].get("master") for node in spark.masters}
    active = next((node for node, state in masters.items() if state == "active"), None)
    view = replies[active] if active else {}
    return {
        "version": spark.version,
        "active": active,
        "masters": masters,
        "workers": {
            node: "drained" if topology.nodes[node].drained else view.get("workers", {}).get(node)
            for node in spark.workers
        },
        "history": {node: replies[node].get("history") for node in spark.history_nodes},
        "cores": view.get("cores", 0),
        "cores_used": view.get("cores_used", 0),
        "running": view.get("running", 0),
        "waiting": view.get("waiting", 0),
        "unknown": unknown_nodes(outcomes, asked),
    }


def active_masters(row: SparkRow) -> list[str]:
    """Return the masters that consider themselves active."""
    return [node for node, state in row.get("masters", {}).items() if state == "active"]


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield what keeps Spark from running jobs, or from surviving a failure."""
    if not (row := STATUS.of(document)):
        return
    if not row["active"]:
        silent = [node for node in row["masters"] if node in row["unknown"]]
        none = StatusProblem("Spark has no active master", f"cluster logs -s {unit('master')}")
        yield unknown_problem("unknown whether Spark has an active master", silent) if silent else none
    elif len(active := active_masters(row)) > 1:
        yield StatusProblem(f"Spark has several active masters: {', '.join(active)}")
    for server, states, text in (
        ("master", row["masters"], "Spark's master does not answer"),
        ("worker", row["workers"] if row["active"] else {}, "Spark's active master does not know this worker"),
        ("history", row["history"], "Spark's history server does not answer"),
    ):
        for node, state in states.items():
            if not state and document["nodes"][node]["reachable"] and node not in row["unknown"]:
                yield StatusProblem(f"{node}: {text}", f"cluster logs -n {node} -s {unit(server)}")


def rows(row: SparkRow) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    if not row:
        return
    load = (
        f"{row['cores_used']} of {count(row['cores'], 'core')} in use, "
        f"{count(row['running'], 'application')} running, {row['waiting']} waiting"
    )
    yield NAME, load if row["active"] else "no master is known to be active"
    for label, states, unknown in (
        ("masters", row["masters"], row["unknown"]),
        ("workers", row["workers"], [] if row["active"] else list(row["workers"])),
        ("history", row["history"], row["unknown"]),
    ):
        texts = (f"{node} {state_text(state, node, unknown)}" for node, state in states.items())
        yield "", f"{label}: {', '.join(texts)}"


STATUS: Status[SparkRow] = Status(
    NAME,
    lambda _, host: {NAME: QUERY} if NAME in host.groups else {},
    describe,
    problems,
    rows,
    shows_split_brain=lambda row: len(active_masters(row)) > 1,
)
