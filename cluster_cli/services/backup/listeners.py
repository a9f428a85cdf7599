"""Declare the ports from which backup nodes and standbys fetch data."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.backup import FILES_PORT, SOURCE_PORT
from cluster_cli.topology.database_copies import copied_databases, copy_receivers
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import node_sources


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports on which nodes serve copies of their databases and files to backup nodes and standbys."""
    address_of = cluster_addresses(topology)
    for name, database in copied_databases(topology).items():
        receivers = node_sources(topology, copy_receivers(topology, name))
        for node in database.nodes:
            path: FieldPath = ("databases", name)
            yield Listener(
                path, node, SOURCE_PORT, f"copies of {name}", "python3", receivers, address_of.get(node)
            )
    files = topology.backup.files if topology.backup else {}
    for node in dict.fromkeys(node for file_set in files.values() for node in file_set.nodes):
        receivers = node_sources(topology, topology.backup.nodes if topology.backup else ())
        yield Listener(("backup", "files"), node, FILES_PORT, "files", "python3", receivers, address_of.get(node))
