"""Build the variables of the roles `galera` (data nodes) and `garbd` (the arbiter of a Galera group)."""

from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.secret_names import database_account
from cluster_cli.services.database.variables import certificate_name, server_vars
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import REPLICATION_ACCOUNT, Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain_id, group_name
from cluster_cli.topology.site_pairs import first_site, pair_of


def galera_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of the role `galera`; empty if the node is not a data node of a Galera group."""
    entry = database_of(topology, name, "galera")
    if entry is None:
        return {}
    database_name, database = entry
    pair, secret = (
        pair_of(topology, database_name),
        database_account(first_site(topology, database_name), REPLICATION_ACCOUNT),
    )
    return server_vars(topology, name, "galera") | {
        "galera_members": member_addresses(topology, database),
        "galera_domain_id": domain_id(topology, database_name),
        **({"galera_follower_secret": secret} if database.standby or pair else {}),
        **({"galera_site": database_name} if pair else {}),
    }


def garbd_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of the role `garbd`; empty if the node is not the arbiter of a Galera group."""
    entries = [
        (database_name, settings)
        for database_name, settings in by_node.voting_databases(topology).get(name, {}).items()
        if settings.arbiter == name
    ]
    if not entries:
        return {}
    database_name, database = entries[0]
    return {
        "garbd_name": group_name(topology, database_name),
        "garbd_address": str(cluster_addresses(topology)[name]),
        "garbd_members": member_addresses(topology, database),
        "garbd_certificate": folder(certificate_name(database_name)),
        "garbd_authority": CA_FILE,
    }


def member_addresses(topology: Topology, database: Database) -> list[str]:
    """Return the addresses of all nodes that vote."""
    address_of = cluster_addresses(topology)
    return [str(address_of[node]) for node in database.voters]
