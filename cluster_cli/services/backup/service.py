"""Declare the backup service. Backup nodes download, store and test backups of databases and files."""

from collections.abc import Iterator

from cluster_cli.base.keys import password
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.secret_names import RECOVERY_KEY, backup_repository
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.backup import own_files, room, rules, store_rules
from cluster_cli.services.backup.alerts import alerts
from cluster_cli.services.backup.certificates import certificates
from cluster_cli.services.backup.drills import drills
from cluster_cli.services.backup.holdings import holdings
from cluster_cli.services.backup.listeners import listeners
from cluster_cli.services.backup.picture import picture
from cluster_cli.services.backup.status import STATUS
from cluster_cli.services.backup.variables import (
    backup_files_vars,
    backup_source_vars,
    backup_vars,
    test_server_packages,
)
from cluster_cli.topology.model import Topology

METRICS_FILE = "/var/lib/cluster-backup/metrics/cluster_backup.prom"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the backup roles of a node. A node can be a source of database or file backups, or store backups."""
    topology = cluster.topology
    if variables := backup_source_vars(topology, node):
        yield Role(
            "backup_source",
            variables,
            (f"backup_source/{variables['backup_source_engine']}",),
            ("cluster-backup-source",),
        )
    if variables := backup_files_vars(topology, node):
        yield Role("backup_files", variables, units=("cluster-backup-files",))
    if variables := backup_vars(topology, cluster.access, node):
        packages = (f"backup/{variables['backup_engine']}", *test_server_packages(topology))
        masked = tuple(unit.removesuffix(".service") for unit in variables.get("backup_test_units", ()))
        yield Role("backup", variables, packages, metrics=(METRICS_FILE,), conflicts=masked)


def repository_secret_names(topology: Topology) -> list[str]:
    """Return the names of the secrets that decrypt the restic repositories."""
    return [backup_repository(node) for node in topology.backup.nodes] if topology.backup else []


BACKUP = Service(
    name="backup",
    title="Set up backups",
    roles=("backup_source", "backup_files", "backup"),
    on_node=on_node,
    picture=picture,
    rules=(*rules.RULES, *store_rules.RULES, own_files.check_backup_nodes_not_listed),
    listeners=listeners,
    certificates=certificates,
    secrets=(
        SecretDeclaration(
            RECOVERY_KEY,
            "decrypts the backups of the cluster's own files; it is on the recovery sheet, but not on any node",
            password,
            needed_names=lambda _: [RECOVERY_KEY],  # it is also the key of the nodes' record of the secrets
            stages=(),
            why_not_rotatable="existing backups are encrypted with it, and it is on the recovery sheet",
        ),
        SecretDeclaration(
            backup_repository("<node>"),
            "decrypts the backups on <node>, which are useless without it; see `cluster backup keys`",
            password,
            needed_names=repository_secret_names,
            stages=("backup",),
            why_not_rotatable="the repository is encrypted with it",
            leak_hint="create a new repository",
        ),
    ),
    alerts=alerts,
    dashboards="cluster_cli.services.backup.dashboards",
    drills=drills,
    status=(STATUS, own_files.STATUS),
    precheck=room.PRECHECK,
    needs=("coordination", "database", "caches"),
    holdings=holdings,
    data_folders={
        "/srv/cluster-backup": "the backups",
        "/var/lib/cluster-backup": "the restored copies and the records of backups",
    },
    not_backed_up={
        "/srv/cluster-backup": "a second backup node keeps a second copy",
        "/var/lib/cluster-backup": "it is made again from the repository",
    },
    without_data=("backup_source", "backup_files"),
    not_in_twin={"backup stores": ("backup.store", "backup.stores")},
)
