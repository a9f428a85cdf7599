"""Frontends and backends that load balancers get automatically for databases."""

from collections.abc import Iterator

from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.databases import DATABASE_PORT, DOORBELL, Database
from cluster_cli.topology.model import Topology

WRITE, READ = "write", "read"
# Two failed checks remove a node. One good check adds it, because the node itself reports whether it is ready.
CHECK = {"type": "http", "port": DOORBELL, "interval": "1s", "timeout": "900ms", "fall": 2, "rise": 1}
IDLE = "8h"  # the default of the server's wait_timeout


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the two frontends of each database behind a load balancer."""
    for name, database in topology.databases.items():
        for kind in (WRITE, READ) if database.through else ():
            yield ServiceFrontend(
                balancer=str(database.through),
                through=("databases", name, "through"),
                port_field=("databases", name, "ports", kind),
                bind=getattr(database.ports, kind),
                backend=f"{name}-{kind}",
                servers=backend(database, kind),
            )


def backend(database: Database, kind: str) -> Backend:
    """Return the backend of a database. Writes go to one node at a time; reads go to all nodes without a delay."""
    nodes = database.nodes if kind == WRITE else [each for each in database.nodes if each not in database.delayed]
    return Backend.model_validate(
        {
            "nodes": nodes or database.nodes,  # `nodes` is empty only in an invalid topology
            "port": DATABASE_PORT,
            "mode": "tcp",
            "balance": "leastconn" if kind == READ else "roundrobin",
            "one_at_a_time": kind == WRITE,
            "check": {**CHECK, "path": f"/{kind}"},
            "stream_timeout": IDLE,
        }
    )
