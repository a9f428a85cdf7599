"""Variables of role group_replication: the group of a MySQL database."""

import uuid
from typing import Any

from cluster_cli.contract.secret_names import database_account
from cluster_cli.services.database.variables import server_vars
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import REPLICATION_ACCOUNT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import group_name
from cluster_cli.topology.site_pairs import first_site, pair_of


def group_replication_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of role group_replication; empty if the node is not in a MySQL group."""
    found = database_of(topology, name, "group_replication")
    if found is None:
        return {}
    key, database = found
    address_of = cluster_addresses(topology)
    return server_vars(topology, name, "group_replication") | {
        "group_replication_group": group_id(topology, key),
        "group_replication_members": [str(address_of[node]) for node in database.nodes],
        "group_replication_account": {
            "name": REPLICATION_ACCOUNT,
            "secret": database_account(first_site(topology, key), REPLICATION_ACCOUNT),
        },
        **({"group_replication_site": key} if pair_of(topology, key) else {}),
    }


def group_id(topology: Topology, database: str) -> str:
    """Return the UUID of a group, which is always the same for the same names (RFC 4122 section 4.3)."""
    return str(uuid.uuid5(uuid.NAMESPACE_DNS, f"{group_name(topology, database)}.internal"))
