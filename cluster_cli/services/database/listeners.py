"""Declare the ports on which databases listen."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.data_sources import DATA_FIELD, data_sources
from cluster_cli.topology.databases import (
    DATABASE_PORT,
    DOORBELL_PORT,
    GALERA_GROUP_PORT,
    INCREMENTAL_TRANSFER_PORT,
    PROCESS_NAMES,
    STATE_TRANSFER_PORT,
    Database,
)
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.site_pairs import other_site_nodes
from cluster_cli.topology.sources import balancers_using, node_sources


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the database ports that load balancers, clients and the other database nodes connect to."""
    address_of = cluster_addresses(topology)
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name)
        members, server = node_sources(topology, database.voters), PROCESS_NAMES[database.engine]
        clients = () if database.through else data_sources(topology, path, database.nodes)
        for node in database.nodes:
            balancers = node_sources(topology, balancers_using(topology, node, DATABASE_PORT))
            sources = balancers if database.through else clients
            sources += () if database.mode == "galera" else members  # replicas use the same port as clients
            sources += node_sources(topology, (*database.standby, *other_site_nodes(topology, name)))
            yield Listener(
                path,
                node,
                DATABASE_PORT,
                f"database {name}",
                server,
                sources,
                address_of.get(node),
                # In mode `replication`, the firewalls must end stale connections with a TCP reset. When a replica
                # reconnects, a MariaDB primary waits for the replica's old connection to end, and nobody can log
                # in during that wait. Without a reset, the old connection would end only after 15 minutes.
                needs_resets=database.mode == "replication",
                widened_by="" if database.through else DATA_FIELD,
            )
            checkers = node_sources(topology, balancers_using(topology, node, DOORBELL_PORT))
            yield Listener(
                path, node, DOORBELL_PORT, f"health checks of {node}", "python3", checkers, address_of.get(node)
            )
            for port, description in transfer_ports(database):
                yield Listener(path, node, port, f"{description} for a node of {name}", "", members)
        for node in database.voters if database.mode == "galera" else ():
            process = "garbd" if node == database.arbiter else server
            yield Listener(
                path, node, GALERA_GROUP_PORT, f"the group of {name}", process, members, address_of.get(node)
            )
            if node != database.arbiter:  # the UDP port is open only while the server starts
                yield Listener(path, node, GALERA_GROUP_PORT, f"recovery of {name}", "", members, protocol="udp")


def transfer_ports(database: Database) -> tuple[tuple[int, str], ...]:
    """Return the ports that are open only while a node receives data from another node, with their purpose."""
    if database.engine == "mysql":
        return ()  # the clone plugin uses the server's port
    full_transfer = (STATE_TRANSFER_PORT, "full data transfer")
    return (
        (full_transfer, (INCREMENTAL_TRANSFER_PORT, "incremental data transfer"))
        if database.mode == "galera"
        else (full_transfer,)
    )
