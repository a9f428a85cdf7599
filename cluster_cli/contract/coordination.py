"""The names, members and accounts of a coordination service, for its engines and for services that use it."""

from typing import Any

from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology

ROOT_ACCOUNT = "root"  # the account with all privileges
ZOOKEEPER_PORT = 2281  # for clients, with TLS


def certificate_name(service: str) -> str:
    """Return the name of the certificate that a service's members and clients use."""
    return f"coordination-{service}"


def password_name(service: str, account: str) -> str:
    """Return the name of the secret that holds an account's password."""
    return f"coordination_{service}.{account}"


def member_rows(topology: Topology, service: Coordination) -> list[dict[str, str]]:
    """Return the names and addresses of the members."""
    by_node = address_texts(topology, "cluster")
    return [{"name": member, "address": by_node[member]} for member in service.nodes]


def account_rows(name: str, service: Coordination) -> list[dict[str, Any]]:
    """Return the application accounts, as the roles expect them. `name` is the name of the service."""
    return [
        {"name": account, "secret": password_name(name, account), "prefixes": list(row.prefixes)}
        for account, row in service.accounts.items()
    ]
