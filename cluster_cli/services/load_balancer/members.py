"""Declare the groups of redundant members: the nodes of each load balancer, and the servers of each backend."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.members import Members
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.services.load_balancer.status import STATUS
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.servers import Server


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each load balancer, then the servers of each backend."""
    yield from balancer_groups(topology)
    for name, balancer in topology.load_balancers.items():
        yield from backend_groups(topology, name, balancer)


def balancer_groups(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each load balancer."""
    for name, balancer in topology.load_balancers.items():
        vips = tuple(str(vip.address) for vip in balancer.virtual_ips)
        needs_no_warning = len(balancer.nodes) == 1 or vips
        message = (
            f"clients of load balancer {name} on {{}} must use another node: the load balancer has no virtual IP"
        )
        yield Members(
            "load balancer",
            name,
            balancer.nodes,
            addresses=vips,
            impact={} if needs_no_warning else {node: message.format(node) for node in balancer.nodes},
            leaves_first=bool(vips),  # a removed node must not keep virtual IPs that other nodes now use
        )


def backend_groups(topology: Topology, name: str, balancer: LoadBalancer) -> Iterator[Members]:
    """Yield one group for each backend. Its members are nodes, or addresses outside the cluster.

    `needed` is the number of members that must be healthy. It is 0 for a backend with `one_at_a_time` (all
    connections go to one server), because the service behind such a backend, such as a database, declares its own
    minimum.
    """
    for backend_name, backend in balancer.backends.items():
        yield Members(
            "backend",
            backend_name,
            tuple(dict.fromkeys(server_location(server) for server in backend.all_servers.values())),
            needed=0 if backend.one_at_a_time else 1,
            is_healthy=partial(is_serving, topology, name, backend_name),
            one_at_a_time=False,
            balanced=True,
            leaves_first=balancer.engine == "lvs",  # LVS repeats no request on another server
        )


def is_serving(topology: Topology, balancer: str, backend: str, document: Document, location: str) -> bool:
    """Return whether a server on the node or at the address `location` gets requests and is up."""
    rows = STATUS.of(document)[balancer]["backends"][backend]["servers"]
    servers = topology.load_balancers[balancer].backends[backend].all_servers
    return any(
        rows[name]["up"]
        for name, server in servers.items()
        if server_location(server) == location and weight(topology, server)
    )


def server_location(server: Server) -> str:
    """Return the node of a server, or its address outside the cluster."""
    return str(server.node or server.address)
