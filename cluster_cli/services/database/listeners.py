"""Ports of databases."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.databases import (
    DATABASE_PORT,
    DOORBELL,
    GROUP,
    INCREMENTAL,
    PROCESS,
    STATE_TRANSFER,
    Database,
)
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.site_pairs import other_site_nodes
from cluster_cli.topology.sources import balancers_using, clients, nodes


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of databases, for load balancers or clients, and for the other nodes."""
    address_of = cluster_addresses(topology)
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name)
        members, server = nodes(topology, database.voters), PROCESS[database.engine]
        for node in database.nodes:
            balancers = nodes(topology, balancers_using(topology, node, DATABASE_PORT))
            sources = balancers if database.through else clients(topology)
            sources += () if database.mode == "galera" else members  # replicas use the same port as clients
            sources += nodes(topology, (*database.standby, *other_site_nodes(topology, name)))
            yield Listener(
                path,
                node,
                DATABASE_PORT,
                f"database {name}",
                server,
                sources,
                address_of.get(node),
                # When a replica reconnects, a MariaDB primary waits for the replica's old connection to end.
                # Until then, nobody can log in. Without a reset, TCP gives up after 15 minutes.
                needs_resets=database.mode == "replication",
            )
            checkers = nodes(topology, balancers_using(topology, node, DOORBELL))
            yield Listener(
                path, node, DOORBELL, f"health checks of {node}", "python3", checkers, address_of.get(node)
            )
            for port, what in copies(database):
                yield Listener(path, node, port, f"{what} for a node of {name}", "", members)
        for node in database.voters if database.mode == "galera" else ():
            process = "garbd" if node == database.arbiter else server
            yield Listener(path, node, GROUP, f"the group of {name}", process, members, address_of.get(node))
            if node != database.arbiter:  # open only while the server starts
                yield Listener(path, node, GROUP, f"recovery of {name}", "", members, protocol="udp")


def copies(database: Database) -> tuple[tuple[int, str], ...]:
    """Return the ports that are open only while a node receives data from another node, with their purpose."""
    if database.engine == "mysql":
        return ()  # the clone plugin uses the server's port
    whole = (STATE_TRANSFER, "full data transfer")
    return (whole, (INCREMENTAL, "incremental data transfer")) if database.mode == "galera" else (whole,)
