"""Declare the groups of nodes of Spark, and their drills."""

from collections.abc import Iterable, Iterator

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.members import Members
from cluster_cli.services.spark.network import MASTER_PORT, NAME
from cluster_cli.services.spark.properties import SILENT_SECONDS
from cluster_cli.services.spark.status import STATUS
from cluster_cli.services.spark.variables import unit
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

SESSION_SECONDS = 60  # what a master asks of ZooKeeper

HANDOVER = "running jobs continue, and new ones wait until a master is active"
DECOMMISSION = "its executors finish their tasks, and hand their data to the other workers"
DRIVERS = "the jobs that were submitted on it end"


def is_master(document: Document, node: str) -> bool:
    """Return whether a master is active, or stands by for one that is."""
    row = STATUS.of(document)
    return bool(row["active"] and row["masters"][node])


def is_worker(document: Document, node: str) -> bool:
    """Return whether the active master gives work to a node."""
    return STATUS.of(document)["workers"][node] == "alive" and document["nodes"][node]["reachable"]


def is_history_server(document: Document, node: str) -> bool:
    """Return whether the page of a history server answers."""
    return bool(STATUS.of(document)["history"][node])


def members(topology: Topology) -> tuple[Members, ...]:
    """Return the masters, the workers, the clients and the history servers."""
    if not (spark := topology.spark):
        return ()
    masters, workers, clients = spark.masters, spark.workers, spark.clients
    logs = {} if spark.history.directory else dict.fromkeys(clients, "the event logs of Spark")
    return (
        Members("masters of", NAME, masters, is_healthy=is_master, impact=dict.fromkeys(masters, HANDOVER)),
        Members(
            "workers of",
            NAME,
            workers,
            is_healthy=is_worker,
            impact=dict.fromkeys(workers, DECOMMISSION),
            drained_by=NAME,
            leaves_first=True,
        ),
        Members("clients of", NAME, clients, needed=0, impact=dict.fromkeys(clients, DRIVERS), local_data=logs),
        Members("history servers of", NAME, spark.history_nodes, needed=0, is_healthy=is_history_server),
    )


def takeover_seconds(topology: Topology, nodes: Iterable[str]) -> int:
    """Return how long Spark can be without a master after the loss of one of these nodes.

    The active master also steps down when it loses its connection to ZooKeeper.
    """
    spark = topology.spark
    if not spark or not (keeper := topology.coordination.get(spark.coordination or "")):
        return 0
    if not (deposing := {*nodes} & {*spark.masters, *keeper.nodes}):
        return 0
    is_awaited = deposing & {*spark.workers, *spark.clients}
    return min(SESSION_SECONDS, keeper.max_session // SECOND) + (SILENT_SECONDS if is_awaited else 0)


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the masters and the workers. One client looks for the active master, and one runs jobs."""
    if not (spark := topology.spark):
        return
    masters, workers, *_ = members(topology)
    clients = (
        DrillClient("spark master", "spark.drill_master", nodes=spark.clients),
        DrillClient("spark jobs", "spark.drill_jobs", nodes=spark.clients, start_seconds=180),
    )
    yield DrillTarget(
        "spark/masters",
        (masters,),
        unit("master"),
        MASTER_PORT,
        clients=clients,
        leader=lambda document: STATUS.of(document)["active"],
        needs_force="" if len(spark.masters) > 1 else "it has only one master",
        takeover_seconds=takeover_seconds(topology, spark.masters),
    )
    yield DrillTarget(
        "spark/workers",
        (workers,),
        unit("worker"),
        0,  # its port changes with each start
        clients=clients,
        needs_force="" if len(spark.workers) > 1 else "it has only one worker",
        takeover_seconds=takeover_seconds(topology, spark.workers),
    )
