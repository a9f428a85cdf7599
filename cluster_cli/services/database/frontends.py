"""Frontends and backends that load balancers get automatically for databases."""

from collections.abc import Iterator

from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.databases import DATABASE_PORT, DOORBELL
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site, other_site_nodes, writer_candidates

WRITE, READ = "write", "read"
# Two failed checks remove a node. One good check adds it, because the node itself reports whether it is ready.
CHECK = {"type": "http", "port": DOORBELL, "interval": "1s", "timeout": "900ms", "fall": 2, "rise": 1}
IDLE = "8h"  # the default of the server's wait_timeout


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the two frontends of each database behind a load balancer.

    Both sites of a database have frontends with the name of the first site. If they use the same load balancer,
    only the first site declares them.
    """
    for name, database in topology.databases.items():
        first = first_site(topology, name)
        shared = name != first and database.through == topology.databases[first].through
        for kind in (WRITE, READ) if database.through and not shared else ():
            yield ServiceFrontend(
                balancer=str(database.through),
                through=("databases", name, "through"),
                port_field=("databases", first, "ports", kind),
                bind=getattr(topology.databases[first].ports, kind),
                backend=f"{first}-{kind}",
                servers=backend(topology, name, kind),
            )


def backend(topology: Topology, name: str, kind: str) -> Backend:
    """Return the backend of a database.

    Writes go to one node at a time, at either site. Reads go to all nodes of this site except delayed replicas.
    They go to the other site only while no node of this site can serve them.
    """
    database, far = topology.databases[name], other_site_nodes(topology, name)
    # The fallback is needed only for an invalid topology, in which every node is delayed.
    readers = [each for each in database.nodes if each not in database.delayed] or database.nodes
    return Backend.model_validate(
        {
            "nodes": writer_candidates(topology, name) if kind == WRITE else (*readers, *far),
            "backup": far if kind == READ else (),
            "port": DATABASE_PORT,
            "mode": "tcp",
            "balance": "leastconn" if kind == READ else "roundrobin",
            "one_at_a_time": kind == WRITE,
            "check": {**CHECK, "path": f"/{kind}"},
            "stream_timeout": IDLE,
        }
    )
