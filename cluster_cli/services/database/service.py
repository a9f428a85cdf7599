"""Define the database service: MariaDB or MySQL, with Galera, Group Replication, or a primary and replicas."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Confinement, SystemAccount
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.database.alerts import alerts
from cluster_cli.services.database.certificates import certificates
from cluster_cli.services.database.clients import client_settings
from cluster_cli.services.database.drills import DATA_FOLDER, drills
from cluster_cli.services.database.frontends import frontends
from cluster_cli.services.database.galera import galera_vars, garbd_vars
from cluster_cli.services.database.group_replication import group_replication_vars
from cluster_cli.services.database.holdings import holdings
from cluster_cli.services.database.listeners import listeners
from cluster_cli.services.database.members import members
from cluster_cli.services.database.picture import picture
from cluster_cli.services.database.precheck import PRECHECK
from cluster_cli.services.database.replication import replication_vars
from cluster_cli.services.database.rules import RULES
from cluster_cli.services.database.secrets import SECRETS
from cluster_cli.services.database.status import STATUS
from cluster_cli.services.database.variables import doorbell_vars, spare_vars
from cluster_cli.topology import by_node
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import platform_of

EARLIER_DATA = (f"{DATA_FOLDER}.before-*", f"{DATA_FOLDER}-aside")
DISK_GUARD = "cluster-room"  # the unit that stops a database server before its disk is full


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield a node's database roles, including `doorbell`, which answers the load balancers' health checks."""
    topology = cluster.topology
    names = platform_of(topology, node).names
    if variables := spare_vars(topology, node):
        yield Role("spare", variables)
    if variables := galera_vars(topology, node):
        yield Role("galera", variables, ("galera",), ("mariadb", DISK_GUARD))
    if variables := garbd_vars(topology, node):
        yield Role("garbd", variables, ("garbd",), (names.garbd_unit,))
    if variables := group_replication_vars(topology, node):
        units = ("mysql", DISK_GUARD)
        yield Role(
            "group_replication", variables, ("group_replication",), units, conflicts=names.mysql_other_units
        )
    if variables := replication_vars(topology, node):
        engine = variables["replication_engine"]
        others = names.mysql_other_units if engine == "mysql" else ()
        yield Role("replication", variables, (f"replication/{engine}",), (engine,), conflicts=others)
    if variables := doorbell_vars(topology, node):
        yield Role("doorbell", variables, ("doorbell",), ("cluster-doorbell",))


def log_files(topology: Topology, node: str) -> Iterator[tuple[str, str]]:
    """Yield the MySQL log file; MariaDB writes to the journal."""
    if any(database.engine == "mysql" for database in by_node.databases(topology).get(node, {}).values()):
        yield "mysql", "/var/log/mysql/error.log"


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the account of the database servers. Backup nodes have it too, for restore tests."""
    if topology.databases or topology.backup:
        yield SystemAccount("mysql", "databases" if topology.databases else "backup")


DATABASE = Service(
    name="database",
    title="Set up databases",
    roles=("spare", "galera", "garbd", "group_replication", "replication", "doorbell"),
    on_node=on_node,
    picture=picture,
    rules=RULES,
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    secrets=SECRETS,
    client_settings=client_settings,
    members=members,
    alerts=alerts,
    dashboards="cluster_cli.services.database.dashboards",
    log_files=log_files,
    drills=drills,
    status=(STATUS,),
    starts_jointly=True,
    independent=True,
    needs=("certificates",),
    accounts=accounts,
    holdings=holdings,
    precheck=PRECHECK,
    data_folders={DATA_FOLDER: "the databases", **dict.fromkeys(EARLIER_DATA, "the earlier databases")},
    backed_up=(DATA_FOLDER,),
    not_backed_up=dict.fromkeys(EARLIER_DATA, "a copy or a restore has replaced this data"),
    masked_units=("mariadb.service", "mariadb.socket", "mariadb-extra.socket", "mysql.service"),
    waits_for_peers=("mariadb", "mysql"),
    confined=(
        Confinement(
            ("galera", "group_replication", "replication"),
            "mysqld_t",
            connects=True,
            data_type="mysqld_db_t",
            units=("mariadb", "mysql"),
            # Galera's scripts for state transfers have their own process group, and run ss(8).
            rules=(
                "(allow mysqld_t self (process (setpgid)))",
                "(allow mysqld_t self (netlink_tcpdiag_socket (all)))",
            ),
        ),
    ),
    without_data=("doorbell", "garbd"),
)
