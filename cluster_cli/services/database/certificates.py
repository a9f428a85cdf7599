"""Declare the certificates of database nodes."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate
from cluster_cli.services.database.variables import certificate_name
from cluster_cli.topology import by_node
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import client_names
from cluster_cli.topology.site_pairs import balancers_of


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate that a database node presents to clients and to the other nodes."""
    for name, database in by_node.voting_databases(topology).get(node, {}).items():
        fronts = [client_names(topology, topology.load_balancers[item]) for item in balancers_of(topology, name)]
        names = [item for values, _ in fronts for item in values]
        addresses = [item for _, values in fronts for item in values]
        group = "mysql" if node in database.nodes else "root"
        yield Certificate(certificate_name(name), tuple(names), tuple(addresses), usage="both", group=group)
