"""Variables that the roles of all databases have in common."""

from typing import Any

from cluster_cli.contract.certificate_files import AUTHORITY, folder
from cluster_cli.contract.secret_names import database_account
from cluster_cli.services.database.server_options import server_options
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import address_texts, cluster_addresses
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import DATABASE_PORT, DOORBELL
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import MONITORING_ACCOUNT
from cluster_cli.topology.names import group_name
from cluster_cli.topology.site_pairs import first_site

NEVER = -1  # a maximum lag that no replica meets, so that the node serves no reads


def server_vars(topology: Topology, node: str, mode: str) -> dict[str, Any]:
    """Return the variables of a database server, prefixed with the mode; empty if the node has no such server."""
    found = database_of(topology, node, mode)
    if found is None:
        return {}
    key, database = found
    plain = {
        "name": group_name(topology, key),
        "node": node,
        "address": address_texts(topology, "cluster")[node],
        "port": DATABASE_PORT,
        "nodes": list(database.nodes),
        "server_id": int(cluster_addresses(topology)[node]),
        "certificate": folder(certificate_name(key)),
        "authority": AUTHORITY,
        "schemas": list(database.schemas),
        "accounts": [
            {
                "name": account,
                "secret": database_account(first_site(topology, key), account),
                "schemas": list(row.schemas),
                "rights": row.rights,
            }
            for account, row in database.accounts.items()
        ],
        **({"watcher": MONITORING_ACCOUNT} if topology.monitoring else {}),
        **server_options(database),
        "memory_percent": database.memory_percent,
    }
    return {f"{mode}_{name}": value for name, value in plain.items()}


def doorbell_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role doorbell, the HTTP health check of a database node; empty for other nodes."""
    found = database_of(topology, node)
    if found is None:
        return {}
    return {
        "doorbell_address": str(cluster_addresses(topology)[node]),
        "doorbell_port": DOORBELL,
        "doorbell_engine": found[1].engine,
        "doorbell_mode": found[1].mode,
        "doorbell_max_lag_seconds": NEVER if node in found[1].delayed else max(1, found[1].max_lag // 1000),
    }


def spare_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the databases of which a node is a spare; empty if there are none."""
    found = list(by_node.spares(topology).get(node, ()))
    return {"spare_databases": found} if found else {}


def certificate_name(database: str) -> str:
    """Return the name of the certificate of a database's nodes."""
    return f"database-{database}"
