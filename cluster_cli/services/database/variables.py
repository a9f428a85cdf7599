"""Build the role variables that all database modes have in common."""

from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.secret_names import database_account
from cluster_cli.services.database.server_options import server_options
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import address_texts, cluster_addresses
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import DATABASE_PORT, DOORBELL_PORT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import MONITORING_ACCOUNT
from cluster_cli.topology.names import group_name
from cluster_cli.topology.site_pairs import first_site
from cluster_cli.topology.zabbix import ACCOUNT

NO_READS_LAG = -1  # the lag limit for a node that must serve no reads; any real lag exceeds this limit


def server_vars(topology: Topology, node: str, mode: str) -> dict[str, Any]:
    """Return the variables of a database server, prefixed with the mode; empty if the node has no such server."""
    entry = database_of(topology, node, mode)
    if entry is None:
        return {}
    database_name, database = entry
    watchers = [*([MONITORING_ACCOUNT] if topology.monitoring else []), *([ACCOUNT] if topology.zabbix else [])]
    variables = {
        "name": group_name(topology, database_name),
        "node": node,
        "address": address_texts(topology, "cluster")[node],
        "port": DATABASE_PORT,
        "nodes": list(database.nodes),
        "server_id": int(cluster_addresses(topology)[node]),
        "certificate": folder(certificate_name(database_name)),
        "authority": CA_FILE,
        "schemas": list(database.schemas),
        "accounts": [
            {
                "name": account,
                "secret": database_account(first_site(topology, database_name), account),
                "schemas": list(settings.schemas),
                "rights": settings.rights,
            }
            for account, settings in database.accounts.items()
        ],
        "name_in_secrets": first_site(topology, database_name),
        **({"watcher": ",".join(watchers)} if watchers else {}),
        **server_options(database),
        "memory_percent": database.memory_percent,
    }
    return {f"{mode}_{name}": value for name, value in variables.items()}


def doorbell_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role doorbell, the HTTP health check of a database node; empty for other nodes."""
    entry = database_of(topology, node)
    if entry is None:
        return {}
    return {
        "doorbell_address": str(cluster_addresses(topology)[node]),
        "doorbell_port": DOORBELL_PORT,
        "doorbell_engine": entry[1].engine,
        "doorbell_mode": entry[1].mode,
        "doorbell_max_lag_seconds": NO_READS_LAG if node in entry[1].delayed else max(1, entry[1].max_lag // 1000),
    }


def spare_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role spare: the databases in which this node can replace a node; empty if none."""
    databases = list(by_node.spares(topology).get(node, ()))
    return {"spare_databases": databases} if databases else {}


def certificate_name(database: str) -> str:
    """Return the name of the certificate that a database's nodes use."""
    return f"database-{database}"
