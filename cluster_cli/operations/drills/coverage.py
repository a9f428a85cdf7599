"""Find the test clients that use a service. Only their results show whether the service survived a fault."""

from collections.abc import Collection, Iterable, Iterator

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.operations.drills.web_clients import allowed_interval
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site

WITHOUT_CLIENTS = ("backup", "coordination")  # drills only check the health of these kinds of services


def is_measured(
    topology: Topology, target: DrillTarget, clients: Iterable[str], unmeasured: Collection[str]
) -> bool:
    """Return whether a test client of the service was measured. It is true for kinds without clients."""
    return target.kind in WITHOUT_CLIENTS or bool(set(clients_of(topology, target, clients)) - set(unmeasured))


def clients_of(topology: Topology, target: DrillTarget, clients: Iterable[str]) -> Iterator[str]:
    """Yield the clients that use a service, directly or through a load balancer."""
    wanted = tuple(prefixes(topology, target))
    return (client for client in clients if f"{client} ".startswith(wanted))


def prefixes(topology: Topology, target: DrillTarget) -> Iterable[str]:
    """Return the name prefixes of a service's clients."""
    name = target.name.partition("/")[2]
    match target.kind:
        case "load-balancer" | "virtual-ips":
            return f"{name}/", *writers_through(topology, name)
        case "web":
            return f"{target.name} ", *frontends_of(topology, target)
        case "logs":
            return ("records of ",)
        case "database":
            return (f"database {first_site(topology, name)} ",)
        case _:
            return (f"{target.kind} {name} ",)


def writers_through(topology: Topology, balancer: str) -> Iterator[str]:
    """Yield the prefixes of the database and cache clients that connect through a load balancer."""
    for kind, services in (("database", topology.databases), ("cache", topology.caches)):
        yield from (f"{kind} {name} " for name, each in services.items() if each.through == balancer)


def frontends_of(topology: Topology, target: DrillTarget) -> Iterator[str]:
    """Yield the prefixes of the frontend clients whose requests reach a group of web servers.

    The clients request `/`, so only the default backend counts. A strict rate limit keeps them from reaching it.
    """
    ports = {(node, target.port) for node in target.nodes}
    for name, balancer in topology.load_balancers.items():
        for key, frontend in balancer.frontends.items():
            backend = balancer.backends.get(frontend.backend or "")
            if backend and ports & set(backend.node_ports) and allowed_interval(balancer, frontend):
                yield f"{name}/{key} "
