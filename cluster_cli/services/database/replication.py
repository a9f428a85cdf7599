"""Build the variables of the role `replication`. They do not name the primary, because the primary can change."""

from typing import Any

from cluster_cli.contract.secret_names import database_account
from cluster_cli.services.database.variables import server_vars
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import REPLICATION_ACCOUNT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain_id
from cluster_cli.topology.site_pairs import first_site, other_site_nodes, pair_of


def replication_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of the role `replication`; empty unless the node's database has mode `replication`."""
    entry = database_of(topology, name, "replication")
    if entry is None:
        return {}
    database_name, database = entry
    address_of = cluster_addresses(topology)
    followers = [str(address_of[node]) for node in (*database.standby, *other_site_nodes(topology, database_name))]
    return server_vars(topology, name, "replication") | {
        "replication_engine": database.engine,
        "replication_addresses": {node: str(address_of[node]) for node in database.nodes},
        "replication_domain_id": domain_id(topology, database_name),
        "replication_secret": database_account(first_site(topology, database_name), REPLICATION_ACCOUNT),
        **({"replication_followers": followers} if followers else {}),
        **({"replication_site": database_name} if pair_of(topology, database_name) else {}),
        **({"replication_delay": delay} if (delay := database.delay(name)) else {}),
    }
