"""Build the variables of the role `group_replication`, which joins the nodes of a MySQL database into a group."""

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
    """Return the variables of the role `group_replication`; empty if the node is not in a MySQL group."""
    entry = database_of(topology, name, "group_replication")
    if entry is None:
        return {}
    database_name, database = entry
    address_of = cluster_addresses(topology)
    return server_vars(topology, name, "group_replication") | {
        "group_replication_group": group_id(topology, database_name),
        "group_replication_members": [str(address_of[node]) for node in database.nodes],
        "group_replication_account": {
            "name": REPLICATION_ACCOUNT,
            "secret": database_account(first_site(topology, database_name), REPLICATION_ACCOUNT),
        },
        **({"group_replication_site": database_name} if pair_of(topology, database_name) else {}),
    }


def group_id(topology: Topology, database: str) -> str:
    """Return the UUID of a group. It is derived from the group's name, so it is stable (RFC 4122 section 4.3)."""
    return str(uuid.uuid5(uuid.NAMESPACE_DNS, f"{group_name(topology, database)}.internal"))
