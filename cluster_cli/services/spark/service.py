"""Declare Spark: masters that elect the active one in ZooKeeper, workers, clients and history servers."""

from collections.abc import Iterator

from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.contract.declarations import Certificate, RestartableUnit, SecretDeclaration, SystemAccount
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.picture import Group, Layer, Line, Link, Reading, holder_line, node_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.software import Archive
from cluster_cli.services.spark.alerts import METRIC, alerts
from cluster_cli.services.spark.holdings import holdings
from cluster_cli.services.spark.members import drills, members
from cluster_cli.services.spark.network import NAME, SECTION, listeners
from cluster_cli.services.spark.properties import DATA
from cluster_cli.services.spark.rules import rules, software
from cluster_cli.services.spark.status import STATUS
from cluster_cli.services.spark.stores import stores
from cluster_cli.services.spark.variables import READER, node_vars, servers_of, shared_vars, unit
from cluster_cli.topology.kerberos import realm
from cluster_cli.topology.model import Topology

METRICS_UNIT, METRICS_FILE = unit("metrics"), "/run/cluster-spark-metrics/spark.prom"
TOKEN_UNITS = (f"{unit('token')}.timer", unit("token"))
SECRET = "spark_secret"  # noqa: S105


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a master, worker, client or history server."""
    topology, spark = cluster.topology, cluster.topology.spark
    if not spark or node not in spark.nodes:
        return
    reports = bool(topology.monitoring) and node in (*spark.masters, *spark.history_nodes)
    shared = shared_vars(topology, cluster.access.topology)
    yield Role(
        NAME,
        {**shared, **node_vars(topology, spark, node)},
        (NAME,),
        (*map(unit, servers_of(topology, spark, node)), *([METRICS_UNIT] if reports else [])),
        (METRICS_FILE,) if reports else (),
        controls=TOKEN_UNITS if realm(topology) and node in spark.workers else (),
        conflicts=("spark-master", "spark-worker", "spark-history-server"),
        archives=(
            Archive(NAME, shared["spark_archive"] or "", shared["spark_version"], shared["spark_checksum"]),
        ),
    )


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a node's pages. Jobs can read a worker's key, so root reads them with another."""
    if (spark := topology.spark) and node in (*spark.masters, *spark.workers, *spark.history_nodes):
        yield Certificate(NAME)
    if spark and node in spark.nodes:
        yield Certificate(READER, usage="client")


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the servers of a node."""
    if topology.spark:
        yield from (RestartableUnit(unit(server)) for server in servers_of(topology, topology.spark, node))


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the account of workers and jobs, and that of masters."""
    if topology.spark:
        yield from (SystemAccount(name, NAME) for name in ("spark", "spark-master"))


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the clients, the masters and the workers."""
    if not (spark := topology.spark):
        return
    clients, workers = (*SECTION, "clients"), (*SECTION, "workers")
    history = node_line("history", f'{METRIC}_server_up{{server="history"}}', spark.history_nodes)
    nodes = tuple(dict.fromkeys((*spark.clients, *spark.history_nodes)))
    yield Group(clients, "Spark · clients", Layer.BALANCERS, nodes, "drivers, history", lines=(history,))
    lines = (
        holder_line("active", f"{METRIC}_master_active", spark.masters),
        node_line("masters", f'{METRIC}_server_up{{server="master"}}', spark.masters),
    )
    yield Group(SECTION, "Spark · masters", Layer.APPLICATIONS, spark.masters, spark.version, lines=lines)
    alive = Reading(f"max by (node) ({METRIC}_worker_alive)", "<node> alive", cases={0: ("<node> lost", "bad")})
    yield Group(
        workers, "Spark · workers", Layer.DATA, spark.workers, "executors", lines=(Line("workers", (alive,)),)
    )
    yield from (Link(clients, SECTION), Link(SECTION, workers))
    if spark.coordination:
        yield Link(SECTION, ("coordination", spark.coordination))


SPARK = Service(
    name=NAME,
    title="Set up Spark",
    roles=(NAME,),
    on_node=on_node,
    rules=(rules,),
    software=software,
    members=members,
    listeners=listeners,
    certificates=certificates,
    secrets=(
        SecretDeclaration(
            SECRET,
            "authenticates the servers and jobs of Spark, and encrypts their traffic",
            hexadecimal_key,
            lambda topology: [SECRET] if topology.spark else [],
            stages=(NAME,),
            why_not_rotatable="Spark accepts only one secret, so running jobs would be cut off",
            leak_hint="end all jobs, delete it from secrets.yml, and run `cluster secrets accept` and `up`",
        ),
    ),
    alerts=alerts,
    restartable_units=restartable_units,
    stores=stores,
    holdings=holdings,
    drills=drills,
    status=(STATUS,),
    picture=picture,
    needs=("certificates", "coordination", "shares", "hadoop"),
    accounts=accounts,
    data_folders={DATA: "the event logs and the executors' logs of Spark"},
    backed_up=(DATA,),
    data_advice={"spark": "To keep its history, copy its event logs to the new directory"},
    stop_if_removed=(METRICS_UNIT, *TOKEN_UNITS, *map(unit, ("worker", "history", "master"))),
    dashboards="cluster_cli.services.spark.dashboards",
    cannot={
        "upgrade": Cannot(
            "Spark is no package, so `cluster upgrade` keeps its version",
            "change `spark.version`, and run `cluster up`",
        ),
    },
)
