"""Variables of roles galera and garbd: the nodes and the arbiter of a Galera group."""

from typing import Any

from cluster_cli.contract.certificate_files import AUTHORITY, folder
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
    """Return the variables of role galera; empty if the node holds no data of a Galera group."""
    found = database_of(topology, name, "galera")
    if found is None:
        return {}
    key, database = found
    pair, secret = pair_of(topology, key), database_account(first_site(topology, key), REPLICATION_ACCOUNT)
    return server_vars(topology, name, "galera") | {
        "galera_members": members(topology, database),
        "galera_domain_id": domain_id(topology, key),
        **({"galera_follower_secret": secret} if database.standby or pair else {}),
        **({"galera_site": key} if pair else {}),
    }


def garbd_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of role garbd; empty if the node is not the arbiter of a Galera group."""
    found = [(key, each) for key, each in by_node.votes(topology).get(name, {}).items() if each.arbiter == name]
    if not found:
        return {}
    key, database = found[0]
    return {
        "garbd_name": group_name(topology, key),
        "garbd_address": str(cluster_addresses(topology)[name]),
        "garbd_members": members(topology, database),
        "garbd_certificate": folder(certificate_name(key)),
        "garbd_authority": AUTHORITY,
    }


def members(topology: Topology, database: Database) -> list[str]:
    """Return the addresses of all nodes that vote."""
    address_of = cluster_addresses(topology)
    return [str(address_of[node]) for node in database.voters]
