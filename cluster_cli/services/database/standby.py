"""Define the standby service. A standby node keeps local replicas of databases, each in a separate server."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.certificate_files import BACKUP, CA_FILE, folder
from cluster_cli.contract.declarations import Confinement
from cluster_cli.contract.picture import (
    Group,
    Layer,
    Line,
    Link,
    Reading,
    node_line,
)
from cluster_cli.contract.secret_names import database_account
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.database.replication_node import format_delay
from cluster_cli.services.database.server_options import server_options
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.backup import SOURCE_PORT
from cluster_cli.topology.database_copies import standby_databases
from cluster_cli.topology.databases import DATABASE_PORT, REPLICATION_ACCOUNT, Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain_id
from cluster_cli.topology.site_pairs import first_site

MEMORY_PERCENT = 40  # the buffer pools of all standby servers on a node share this much of its memory
SECOND = 1000
METRICS_FILE = "/var/lib/cluster-standby/{}/standby.prom"


def standby_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of a standby; empty for other nodes."""
    databases = standby_databases(topology, node)
    if not databases:
        return {}
    return {
        "standby_server_id": int(cluster_addresses(topology)[node]),
        "standby_source_port": SOURCE_PORT,
        "standby_certificate": folder(BACKUP),
        "standby_authority": CA_FILE,
        "standby_memory_percent": max(1, MEMORY_PERCENT // len(databases)),
        "standby_databases": [
            database_entry(topology, node, name, database) for name, database in databases.items()
        ],
    }


def database_entry(topology: Topology, node: str, name: str, database: Database) -> dict[str, Any]:
    """Return the entry of a database in the role variable `standby_databases`."""
    address_of = cluster_addresses(topology)
    return {
        "name": name,
        "nodes": [{"name": member, "address": str(address_of[member])} for member in database.nodes],
        "port": DATABASE_PORT,
        "domain": domain_id(topology, name),
        "delay": database.standby[node] // SECOND,
        "secret": database_account(first_site(topology, name), REPLICATION_ACCOUNT),
        **server_options(database),
    }


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes that are standbys."""
    if variables := standby_vars(cluster.topology, node):
        names = [entry["name"] for entry in variables["standby_databases"]]
        units = tuple(f"{unit}@{name}" for name in names for unit in ("mariadb", "cluster-standby"))
        yield Role("standby", variables, ("standby",), units, tuple(METRICS_FILE.format(name) for name in names))


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the standbys of each database."""
    for name, database in topology.databases.items():
        if nodes := tuple(database.standby):
            path, selector = ("databases", name, "standby"), f'{{database="{name}"}}'
            delays = {
                node: f"delayed by {format_delay(ms // SECOND)}" for node, ms in database.standby.items() if ms
            }
            lines = (
                node_line("state", f"cluster_standby_follows{selector}", nodes, "follows", "cut off"),
                Line(
                    "lag", (Reading(f"cluster_standby_lag_seconds{selector}", "<instance> <duration>", "plain"),)
                ),
            )
            yield Group(path, f"Standby · {name}", Layer.COPIES, nodes, duties=delays, lines=lines)
            yield Link(path[:2], path)


STANDBY = Service(
    name="standby",
    title="Set up standby copies of databases",
    roles=("standby",),
    on_node=on_node,
    needs=("database",),
    data_folders={"/var/lib/cluster-standby": "the copies of databases"},
    not_backed_up={"/var/lib/cluster-standby": "the databases themselves are backed up"},
    picture=picture,
    confined=(Confinement(("standby",), "mysqld_t", connects=True, data_type="mysqld_db_t", units=("mariadb",)),),
)
