"""Generate the load balancer frontends and backends for databases."""

from collections.abc import Iterator

from cluster_cli.contract.frontends import REJECT_ABANDONED, ServiceFrontend
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.databases import DATABASE_PORT, DOORBELL_PORT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site, other_site_nodes, writer_candidates

WRITE, READ = "write", "read"
# Two failed checks mark a node as down. One passed check is enough to mark it as up, because the check asks the
# node itself whether it is ready.
CHECK_SETTINGS = {
    "type": "http",
    "port": DOORBELL_PORT,
    "interval": "1s",
    "timeout": "900ms",
    "fall": 2,
    "rise": 1,
}
IDLE_TIMEOUT = "8h"  # the default of the server's wait_timeout


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the write and read frontends of each database behind a load balancer.

    A database with two sites has one entry in `databases` for each site. The frontends of both sites are named
    after the entry of the first site. If both sites use the same load balancer, the frontends are yielded only
    for the first site.
    """
    for name, database in topology.databases.items():
        first = first_site(topology, name)
        shares_balancer = name != first and database.through == topology.databases[first].through
        for kind in (WRITE, READ) if database.through and not shares_balancer else ():
            yield ServiceFrontend(
                balancer=str(database.through),
                through=("databases", name, "through"),
                port_field=("databases", first, "ports", kind),
                bind=getattr(topology.databases[first].ports, kind),
                backend=f"{first}-{kind}",
                servers=backend(topology, name, kind),
            )


def backend(topology: Topology, name: str, kind: str) -> Backend:
    """Return the write or read backend of a database.

    Writes go to one node at a time, at either site. Reads go to all nodes of database `name` except delayed
    replicas. Reads go to the database's other site only while none of those nodes can serve reads.
    """
    database, remote_nodes = topology.databases[name], other_site_nodes(topology, name)
    # The fallback to all nodes is needed only if every node is delayed, which is an invalid topology.
    readers = [node for node in database.nodes if node not in database.delayed] or database.nodes
    return Backend.model_validate(
        {
            "nodes": writer_candidates(topology, name) if kind == WRITE else (*readers, *remote_nodes),
            "backup": remote_nodes if kind == READ else (),
            "port": DATABASE_PORT,
            "mode": "tcp",
            "balance": "leastconn" if kind == READ else "roundrobin",
            "one_at_a_time": kind == WRITE,
            "check": {**CHECK_SETTINGS, "path": f"/{kind}"},
            "stream_timeout": IDLE_TIMEOUT,
            "config": REJECT_ABANDONED if kind == WRITE else None,
        }
    )
