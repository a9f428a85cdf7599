"""Certificates of database nodes."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate
from cluster_cli.services.database.variables import certificate_name
from cluster_cli.topology import by_node
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import virtual_names
from cluster_cli.topology.site_pairs import balancers_of


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of the database on a node, for clients and for the other nodes."""
    for name, database in by_node.votes(topology).get(node, {}).items():
        virtual = [virtual_names(topology, topology.load_balancers[each]) for each in balancers_of(topology, name)]
        names = [each for of_balancer, _ in virtual for each in of_balancer]
        vips = [each for _, of_balancer in virtual for each in of_balancer]
        group = "mysql" if node in database.nodes else "root"
        yield Certificate(certificate_name(name), tuple(names), tuple(vips), usage="both", group=group)
