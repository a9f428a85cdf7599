"""Declare the certificates for mutual TLS between backup nodes and the nodes that they back up."""

from collections.abc import Iterator

from cluster_cli.contract.certificate_files import BACKUP
from cluster_cli.contract.declarations import Certificate
from cluster_cli.services.backup.variables import is_backup_node, sends_copies, sends_files
from cluster_cli.topology.database_copies import standby_databases
from cluster_cli.topology.model import Topology


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield a node's certificate for mutual TLS, if the node sends or receives backups or standby data."""
    if sends_copies(topology, node) or is_backup_node(topology, node) or standby_databases(topology, node):
        yield Certificate(BACKUP, usage="both", group="mysql")
    elif sends_files(topology, node):
        yield Certificate(BACKUP, usage="both")
