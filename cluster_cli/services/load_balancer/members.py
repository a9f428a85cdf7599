"""The nodes of load balancers, and the servers to which they send requests."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.members import Document, Members
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.servers import Server


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each load balancer, then the servers of each backend."""
    yield from balancers(topology)
    for name, balancer in topology.load_balancers.items():
        yield from servers(topology, name, balancer)


def balancers(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each load balancer."""
    for name, balancer in topology.load_balancers.items():
        vips = tuple(str(vip.address) for vip in balancer.virtual_ips)
        alone = len(balancer.nodes) == 1 or vips
        what = (
            f"clients of load balancer {name} on {{}} must use another node: the load balancer has no virtual IP"
        )
        yield Members(
            "load balancer",
            name,
            balancer.nodes,
            addresses=vips,
            noticed={} if alone else {node: what.format(node) for node in balancer.nodes},
            leaves_first=bool(vips),  # otherwise the node would keep virtual IPs that other nodes already use
        )


def servers(topology: Topology, name: str, balancer: LoadBalancer) -> Iterator[Members]:
    """Yield one group for each backend. Its members are nodes, or addresses outside the cluster.

    For a backend with `one_at_a_time`, the service behind it declares how many servers must work.
    """
    for key, backend in balancer.backends.items():
        yield Members(
            "backend",
            key,
            tuple(dict.fromkeys(place(server) for server in backend.all_servers.values())),
            needed=0 if backend.one_at_a_time else 1,
            works=partial(serves, topology, name, key),
            one_at_a_time=False,
            balanced=True,
        )


def serves(topology: Topology, balancer: str, key: str, document: Document, where: str) -> bool:
    """Return whether a server on the node or at the address `where` gets requests and is up."""
    rows = document["load_balancers"][balancer]["backends"][key]["servers"]
    servers = topology.load_balancers[balancer].backends[key].all_servers
    return any(
        rows[name]["up"] for name, server in servers.items() if place(server) == where and weight(topology, server)
    )


def place(server: Server) -> str:
    """Return the node of a server, or its address outside of the cluster."""
    return str(server.node or server.address)
