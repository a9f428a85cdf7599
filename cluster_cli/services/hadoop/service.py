"""Declare Hadoop: HDFS with two NameNodes and their JournalNodes, and YARN with two ResourceManagers."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import RestartableUnit, SystemAccount
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.picture import Group, Layer, Line, Link, Reading, holder_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.software import Archive, LabProgram
from cluster_cli.services.hadoop import security
from cluster_cli.services.hadoop.alerts import METRIC, alerts
from cluster_cli.services.hadoop.holdings import holdings
from cluster_cli.services.hadoop.members import drills, members
from cluster_cli.services.hadoop.network import NAME, SECTION, TITLES, client_nodes, listeners, trusted_nodes, unit
from cluster_cli.services.hadoop.precheck import PRECHECK
from cluster_cli.services.hadoop.rules import rules
from cluster_cli.services.hadoop.status import ASKED, STATUS
from cluster_cli.services.hadoop.stores import stores
from cluster_cli.services.hadoop.variables import node_vars, servers_of, shared_vars
from cluster_cli.topology.hadoop import DATA
from cluster_cli.topology.model import Topology

METRICS_UNIT, METRICS_FILE = unit("metrics"), "/run/cluster-hadoop-metrics/hadoop.prom"
OTHER_UNITS = (  # of Apache Bigtop's packages
    *(f"hadoop-hdfs-{server}" for server in ("namenode", "journalnode", "datanode")),
    *(f"hadoop-yarn-{server}" for server in ("resourcemanager", "nodemanager")),
)


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a server or client. A backup node has it too, because its restore test runs Hadoop."""
    topology, hadoop = cluster.topology, cluster.topology.hadoop
    if not hadoop:
        return
    if node in hadoop.kdc_nodes:
        yield security.kdc_role(topology, hadoop, node)
    testers = topology.backup.nodes if hadoop.backup is not False and topology.backup else ()
    if node in (*trusted_nodes(topology, hadoop), *testers):
        servers = servers_of(topology, hadoop, node)
        reports = bool(topology.monitoring and {*servers} & {*ASKED})
        shared = shared_vars(topology, cluster.access.topology)
        yield Role(
            NAME,
            {**shared, **node_vars(topology, hadoop, node)},
            (NAME, *([f"{NAME}/kerberos"] if hadoop.kerberos.enabled else [])),
            (*map(unit, servers), *([METRICS_UNIT] if reports else [])),
            (METRICS_FILE,) if reports else (),
            conflicts=OTHER_UNITS,
            archives=(
                Archive(NAME, shared["hadoop_source"] or "", shared["hadoop_version"], shared["hadoop_checksum"]),
            ),
        )


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the servers of a node."""
    for server in servers_of(topology, topology.hadoop, node) if topology.hadoop else ():
        yield RestartableUnit(unit(server))


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the accounts of HDFS, of jobs, and of the ResourceManagers."""
    if topology.hadoop:
        yield from (SystemAccount(name, NAME) for name in ("hdfs", "yarn", "yarn-manager"))


def state_line(server: str) -> Line:
    """Return the line of the status page for a kind of server."""
    expr = f'max by (node) ({METRIC}_server_up{{server="{server}"}})'
    return Line(f"{TITLES[server]}s", (Reading(expr, "<node> up", cases={0: ("<node> down", "bad")}),))


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield a box for each kind of server."""
    if not (hadoop := topology.hadoop):
        return
    paths = {server: (*SECTION, f"{server}s") for server in TITLES} | {"namenode": SECTION}
    for server, system, layer, target in (
        ("resourcemanager", "YARN", Layer.BALANCERS, "nodemanager"),
        ("nodemanager", "YARN", Layer.APPLICATIONS, "namenode"),
        ("namenode", "HDFS", Layer.DATA, "journalnode"),
        ("journalnode", "HDFS", Layer.COPIES, ""),
        ("datanode", "HDFS", Layer.COPIES, ""),
    ):
        if nodes := hadoop.servers[server]:
            is_pair = server in ("namenode", "resourcemanager")
            active = [holder_line("active", f'{METRIC}_active{{server="{server}"}}', nodes)] if is_pair else []
            title, users = (
                f"{system} · {TITLES[server]}s",
                client_nodes(topology, hadoop) if server == "namenode" else (),
            )
            yield Group(paths[server], title, layer, nodes, used_by=users, lines=(*active, state_line(server)))
            yield from [Link(paths[server], paths[target])] if target else []
            yield from [Link(paths[server], ("coordination", hadoop.coordination))] if is_pair else []
    yield Link(SECTION, paths["datanode"])


HADOOP = Service(
    name=NAME,
    title="Set up Hadoop",
    roles=("kdc", NAME),
    on_node=on_node,
    rules=(rules,),
    members=members,
    listeners=listeners,
    certificates=security.certificates,
    secrets=security.SECRETS,
    alerts=alerts,
    restartable_units=restartable_units,
    stores=stores,
    holdings=holdings,
    drills=drills,
    status=(STATUS,),
    picture=picture,
    precheck=PRECHECK,
    needs=("certificates", "coordination"),
    accounts=accounts,
    data_folders={DATA: "the metadata and blocks of HDFS"},
    backed_up=(DATA,),
    data_advice={"hadoop": "To move its files, set up the new cluster on other machines, and use `hadoop distcp`"},
    stop_if_removed=(
        METRICS_UNIT,
        security.KDC_UNIT,
        *map(unit, ("nodemanager", "resourcemanager", "zkfc", "namenode", "datanode", "journalnode")),
    ),
    waits_for_peers=tuple(map(unit, TITLES)),  # for their names, which a lab gives back after the boot
    starts_jointly=True,
    applies_together=True,
    lab_programs=(LabProgram("mvn", "Hadoop", "maven"),),
    not_in_twin={"your own realm": ("hadoop.kerberos.realm", "hadoop.kerberos.keytab")},
    dashboards="cluster_cli.services.hadoop.dashboards",
    cannot={
        "upgrade": Cannot("Hadoop is no package, so `cluster upgrade` keeps its version", "only 3.5 is supported"),
    },
)
