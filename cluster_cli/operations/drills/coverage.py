"""Find the test clients that use a service. Only their results show whether the service survived a fault."""

from collections.abc import Collection, Iterable, Iterator

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.topology.model import Topology


def is_measured(
    topology: Topology, target: DrillTarget, clients: Iterable[str], unmeasured: Collection[str]
) -> bool:
    """Return whether at least one test client of the service was measured.

    The result is also true for a service that has no test clients, for example a coordination service.
    """
    own = set(clients_of(topology, target, clients))
    return not own or bool(own - set(unmeasured))


def clients_of(topology: Topology, target: DrillTarget, clients: Iterable[str]) -> Iterator[str]:
    """Yield the clients that use a service, directly or through a load balancer."""
    kind, _, name = target.name.partition("/")
    beginnings = {
        "load-balancer": (f"{name}/",),
        "virtual-ips": (f"{name}/",),
        "logs": ("records of ",),
        "web": (f"{target.name} ", *(f"{each}/" for each in balancers_of(topology, target))),
    }.get(kind, (f"{kind} {name} ",))
    return (client for client in clients if f"{client} ".startswith(beginnings))


def balancers_of(topology: Topology, target: DrillTarget) -> Iterator[str]:
    """Yield the load balancers that use the port of a service."""
    ports = {(node, target.port) for node in target.nodes}
    for name, balancer in topology.load_balancers.items():
        if any(ports & set(backend.node_ports) for backend in balancer.backends.values()):
            yield name
