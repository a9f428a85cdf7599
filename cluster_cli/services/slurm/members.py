"""Declare the groups of nodes of Slurm, and their drills."""

from collections.abc import Iterator

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.members import Members
from cluster_cli.services.slurm.network import CONTROLLER_PORT, NAME, NODE_PORT
from cluster_cli.services.slurm.status import STATUS
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.slurm import Slurm
from cluster_node.slurm.tools import WORKING

WAITING = "it gets no new jobs, and the command waits until its running jobs have ended"


def is_controlling(document: Document, node: str) -> bool:
    """Return whether a controller answers, and Slurm accepts jobs."""
    row = STATUS.of(document)
    return row["controllers"][node] and bool(row["active"])


def takes_jobs(document: Document, node: str) -> bool:
    """Return whether a compute node can run jobs."""
    return STATUS.of(document)["nodes"][node]["state"] in WORKING and document["nodes"][node]["reachable"]


def groups(slurm: Slurm) -> tuple[Members, Members]:
    """Return the controllers and the compute nodes."""
    return (
        Members("controllers of", NAME, slurm.controllers, is_healthy=is_controlling),
        Members(
            "compute nodes of",
            NAME,
            slurm.compute_nodes,
            is_healthy=takes_jobs,
            drained_by=NAME,
            impact=dict.fromkeys(slurm.compute_nodes, WAITING),
            leaves_first=True,
        ),
    )


def members(topology: Topology) -> tuple[Members, ...]:
    """Return the groups of nodes."""
    return groups(topology.slurm) if topology.slurm else ()


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the controllers and the compute nodes. The client submits short jobs."""
    if not (slurm := topology.slurm):
        return
    controllers, compute = groups(slurm)
    nodes = tuple(dict.fromkeys((*slurm.user_nodes, *slurm.controllers)))
    clients = (
        DrillClient("slurm jobs", "slurm.drill", nodes=nodes, writes=True, lasting=True, control="slurm.drill"),
    )
    yield DrillTarget(
        "slurm/controllers",
        (controllers,),
        "slurmctld",
        CONTROLLER_PORT,
        clients,
        leader=lambda document: STATUS.of(document)["active"],
        needs_force="" if len(slurm.controllers) > 1 else "it has one controller",
        takeover_seconds=slurm.takeover_after // SECOND,
    )
    needs_force = "" if topology.traits.disposable else "the jobs on the node start again, or fail"
    yield DrillTarget("slurm/compute", (compute,), "slurmd", NODE_PORT, clients, needs_force=needs_force)
