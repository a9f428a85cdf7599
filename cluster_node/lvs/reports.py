"""Describe a director's state: for `cluster status`, for the module `service_config`, and as metrics."""

import json
from collections.abc import Iterator, Sequence

from cluster_node.base.metrics import Sample, write_samples
from cluster_node.lvs import connections, table
from cluster_node.lvs.table import Row, Table

HELP = {
    "backend_server_up": "Whether a backend server answers this load balancer.",
    "lvs_server_connections": "Open TCP connections of a real server.",
    "lvs_connections": "Entries for a virtual IP in the kernel's table of connections.",
    "lvs_synchronising": "Whether the kernel sends its connections to the other directors, and receives theirs.",
}


def status(services: Sequence[Row]) -> str:
    """Return the director's state as JSON."""
    found = table.read()
    return json.dumps(
        {
            "backends": table.server_states(found, services),
            "synchronising": connections.is_synchronising(),
            "differences": list(table.differences(found, services)),
        }
    )


def parts(services: Sequence[Row]) -> str:
    """Return a line for each server, as the option `parts` of `service_config` expects it."""
    return "\n".join(
        f"{'up' if row['up'] else 'down'} servers of {backend}/{name}"
        for backend, servers in table.server_states(table.read(), services).items()
        for name, row in servers.items()
    )


def samples(found: Table, services: Sequence[Row]) -> Iterator[Sample]:
    """Yield the director's metrics."""
    for backend, servers in table.server_states(found, services).items():
        for name, row in servers.items():
            yield "backend_server_up", {"proxy": backend, "server": name}, row["up"]
            yield "lvs_server_connections", {"proxy": backend, "server": name}, row["connections"]
    for address in dict.fromkeys(service["address"] for service in services):
        own = [service for service in services if service["address"] == address]
        rows = [row for service in own for row in table.servers_of(found, service).values()]
        yield "lvs_connections", {"address": address, "state": "active"}, sum(row.active for row in rows)
        yield "lvs_connections", {"address": address, "state": "inactive"}, sum(row.inactive for row in rows)
    yield "lvs_synchronising", {}, connections.is_synchronising()


def write_metrics(services: Sequence[Row], path: str) -> None:
    """Write the file for the node exporter."""
    write_samples(path, "cluster", samples(table.read(), services), HELP)
