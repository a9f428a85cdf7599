"""Declare the settings with which applications connect to databases."""

from collections.abc import Iterator

from cluster_cli.contract.client_settings import ClientSettings, Values, balancer_values
from cluster_cli.contract.secret_names import database_account
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.applications import Application
from cluster_cli.topology.databases import DATABASE_PORT, Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site


def client_settings(topology: Topology, application: Application, _node: str) -> Iterator[ClientSettings]:
    """Yield the settings of each database that the application uses."""
    for name, account in application.databases.items():
        database = topology.databases[name]
        schemas = list(database.accounts[account].schemas)
        values: Values = {
            "engine": database.engine,
            **address_values(topology, database),
            "tls": True,
            "schema": schemas[0],
            "schemas": schemas,
            "user": account,
        }
        yield ClientSettings("databases", name, values, database_account(first_site(topology, name), account))


def address_values(topology: Topology, database: Database) -> Values:
    """Return the addresses and ports. Several nodes without a load balancer have no `host`: the writer moves."""
    if database.through:
        ports = {"port": database.ports.write, "read_port": database.ports.read}
        return {**balancer_values(topology, database.through), **ports}
    hosts = [address_texts(topology, "cluster")[node] for node in database.nodes if node not in database.delayed]
    return {**({"host": hosts[0]} if len(database.nodes) == 1 else {}), "hosts": hosts, "port": DATABASE_PORT}
