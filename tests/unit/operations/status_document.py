"""Build a minimal status document for any topology. The document shows which nodes of each service are healthy."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.topology.model import Topology


def first_healthy(nodes: Sequence[str], down: Sequence[str]) -> str | None:
    """Return the first node that is not down."""
    return next((node for node in nodes if node not in down), None)


def status_document(topology: Topology, *down: str) -> dict[str, Any]:
    """Return the status while the nodes in `down` are down. Each service's first healthy node is its primary."""
    document: dict[str, Any] = {
        "nodes": {
            node: {"reachable": node not in down, "units": {} if node in down else {"server": "active"}}
            for node in topology.nodes
        },
        "backups": {},
        "virtual_ips": {},
        "load_balancers": {},
        "databases": {},
        "caches": {},
        "coordination": {},
        "shares": {},
    }
    for name, balancer in topology.load_balancers.items():
        for vip in balancer.virtual_ips:
            holder = first_healthy(balancer.nodes, down)
            document["virtual_ips"][str(vip.address)] = {"holders": [holder] if holder else []}
        server_nodes = {
            key: {member: member for member in backend.nodes}
            | {member: row.node for member, row in backend.servers.items()}
            for key, backend in balancer.backends.items()
        }
        document["load_balancers"][name] = {
            "backends": {
                key: {
                    "one_at_a_time": backend.one_at_a_time,
                    "servers": {server: {"up": node not in down} for server, node in server_nodes[key].items()},
                }
                for key, backend in balancer.backends.items()
            }
        }
    for name, database in topology.databases.items():
        primary = first_healthy(database.nodes, down)
        document["databases"][name] = {
            "primary": primary,
            "writable": primary is not None,
            "quorum": None if database.mode == "replication" else {"votes": len(database.voters)},
            "replicas": {node: {"running": node not in down} for node in database.nodes if node != primary},
        }
    for name, cache in topology.caches.items():
        if cache.engine != "memcached":
            primary = first_healthy(cache.nodes, down)
            states = {member: None if member in down else "replica" for member in cache.nodes} | {
                primary: "primary"
            }
            rows = {node: {"state": states[node]} for node in cache.nodes}
            document["caches"][name] = {"primary": primary, "nodes": rows}
    for name, service in topology.coordination.items():
        rows = {node: {"state": None if node in down else "follower"} for node in service.nodes}
        document["coordination"][name] = {"nodes": rows, "leader": first_healthy(service.nodes, down)}
    for name, share in topology.shares.items():
        copies = {node: node not in down for node in share.members}
        document["shares"][name] = {"copies": copies, "unhealed": 0}
    return document
