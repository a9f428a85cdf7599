"""Compute the state of Slurm from its nodes' replies. This module does no I/O."""

from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN, unknown_nodes, unknown_problem
from cluster_cli.topology.model import Topology
from cluster_node.slurm.tools import COMMAND, OPERATOR_REASON, WORKING


class GpuRow(TypedDict):
    """A GPU. `fault` is empty while it is well, and `job` is None while no job has it."""

    index: int
    name: str
    fault: str
    memory_mib: int | None
    used_mib: int | None
    job: int | None


class NodeRow(TypedDict):
    """A compute node. `state` is None if no controller has answered, or if it does not know the node."""

    state: str | None
    reason: str
    cpus: int | None
    used_cpus: int | None
    memory_mib: int | None
    gpus: list[GpuRow]


class SlurmRow(TypedDict, total=False):
    """The part `slurm` of the status document; empty without that section."""

    active: str | None
    controllers: dict[str, bool]
    accounting: bool
    jobs: dict[str, int]
    nodes: dict[str, NodeRow]
    unknown: list[str]


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the query of a controller or a compute node."""
    return {"slurm": f"{COMMAND} status"} if {"slurm_controller", "slurm_compute"} & {*host.groups} else {}


def describe(answers: QueryResults) -> SlurmRow:
    """Return the state of the cluster."""
    if not (slurm := answers.topology.slurm):
        return {}
    outcomes, asked = answers.for_query("slurm"), dict.fromkeys((*slurm.controllers, *slurm.compute_nodes))
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in asked}
    view = next((reply for reply in replies.values() if "nodes" in reply), {})
    controllers = {node: bool(replies[node].get("controller")) for node in slurm.controllers}
    return {
        "active": view.get("active"),
        "controllers": controllers,
        "accounting": any(reply.get("accounting") for reply in replies.values()),
        "jobs": view.get("jobs", {}),
        "nodes": {
            node: node_row(view.get("nodes", {}).get(node, {}), replies[node].get("gpus", []))
            for node in slurm.compute_nodes
        },
        "unknown": unknown_nodes(outcomes, asked),
    }


def node_row(known: dict[str, Any], gpus: list[GpuRow]) -> NodeRow:
    """Return a node's row from what the controller knows of it, and the GPUs that the node reports."""
    jobs = known.get("gpu_jobs", {})
    return {
        "state": known.get("state"),
        "reason": known.get("reason", ""),
        "cpus": known.get("cpus"),
        "used_cpus": known.get("used_cpus"),
        "memory_mib": known.get("memory_mib"),
        "gpus": [{**gpu, "job": jobs.get(str(gpu["index"]))} for gpu in gpus],
    }


def problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield what keeps jobs from being accepted, run or recorded."""
    if not (row := STATUS.of(document)):
        return
    answering = {node for node, state in document["nodes"].items() if state["reachable"]} - {*row["unknown"]}
    logs = f"cluster logs -n {next((node for node in row['controllers'] if node in answering), 'NODE')}"
    if not answering & {*row["controllers"]}:
        yield unknown_problem("unknown whether Slurm accepts jobs", list(row["controllers"]))
    else:
        yield from [] if row["active"] else [StatusProblem("Slurm accepts no jobs", f"{logs} -s slurmctld")]
        yield from (
            [] if row["accounting"] else [StatusProblem("Slurm's accounting is down", f"{logs} -s slurmdbd")]
        )
    for node in (node for node, is_up in row["controllers"].items() if node in answering and not is_up):
        yield StatusProblem(f"{node}: slurmctld does not answer", f"cluster logs -n {node} -s slurmctld")
    for node, state in row["nodes"].items():
        if row["active"] and node in answering:
            yield from node_problems(node, state, is_drained=topology.nodes[node].drained)


def node_problems(node: str, row: NodeRow, *, is_drained: bool) -> Iterator[StatusProblem]:
    """Yield why a compute node gets no jobs, or that it gets them although it is drained."""
    if row["state"] in WORKING:
        yield from [StatusProblem(f"{node} is drained, but still gets jobs", "cluster up")] if is_drained else []
    elif not is_drained:
        text = f"{node} gets no jobs: {row['reason'] or row['state'] or 'Slurm does not know it'}"
        is_leftover = row["reason"] == OPERATOR_REASON or not row["state"]
        yield StatusProblem(
            text, "cluster up" if is_leftover else f"cluster ssh {node} -- scontrol show node {node}"
        )


def gpu_text(gpu: GpuRow) -> str:
    """Return a GPU's model, state, memory and job."""
    memory = f"{gpu['used_mib']} of {gpu['memory_mib']} MiB" if gpu["memory_mib"] else ""
    parts = (gpu["name"], gpu["fault"] or "well", memory, f"job {gpu['job']}" if gpu["job"] else "no job")
    return ", ".join(filter(None, parts))


def rows(row: SlurmRow) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    if not row:
        return
    words = {node: "standby" if is_up else "DOWN" for node, is_up in row["controllers"].items()}
    words |= {node: UNKNOWN for node in row["unknown"] if node in words}
    words |= {row["active"]: "active"} if row["active"] else {}
    jobs = ", ".join(f"{number} {state}" for state, number in row["jobs"].items() if number) or "none"
    controllers = ", ".join(f"{node} {word}" for node, word in words.items())
    yield "slurm", f"{controllers}; jobs: {jobs}" if row["active"] else controllers
    groups: dict[str, list[str]] = {}
    for node, state in row["nodes"].items():
        reason = f" ({state['reason']})" if state["reason"] else ""
        groups.setdefault(f"{state['state'] or UNKNOWN}{reason}", []).append(node)
    yield from (("", f"{text}: {', '.join(nodes)}") for text, nodes in groups.items())
    for node, state in row["nodes"].items():
        yield from (("", f"{node} GPU {gpu['index']}: {gpu_text(gpu)}") for gpu in state["gpus"])


STATUS: Status[SlurmRow] = Status("slurm", queries, describe, problems, rows)
