"""Find the test clients that use a service. Only their results show whether the service survived a fault."""

from collections.abc import Collection, Iterable, Iterator

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.operations.drills.web_clients import allowed_interval
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site

KINDS_WITHOUT_CLIENTS = ("backup", "coordination")  # for these services, a drill checks only the health


def is_measured(
    topology: Topology, target: DrillTarget, clients: Iterable[str], unmeasured: Collection[str]
) -> bool:
    """Return whether at least one test client of the service was measured.

    Some kinds of service have no test clients (KINDS_WITHOUT_CLIENTS). For them, return True.
    """
    return target.kind in KINDS_WITHOUT_CLIENTS or bool(
        set(clients_of(topology, target, clients)) - set(unmeasured)
    )


def clients_of(topology: Topology, target: DrillTarget, clients: Iterable[str]) -> Iterator[str]:
    """Yield the clients that use a service, directly or through a load balancer."""
    name_prefixes = tuple(client_prefixes(topology, target))
    return (client for client in clients if f"{client} ".startswith(name_prefixes))


def client_prefixes(topology: Topology, target: DrillTarget) -> Iterable[str]:
    """Return the prefixes with which the names of a service's test clients begin."""
    name = target.name.partition("/")[2]
    match target.kind:
        case "load-balancer" | "virtual-ips":
            return f"{name}/", *writer_prefixes(topology, name)
        case "web":
            return f"{target.name} ", *frontend_prefixes(topology, target)
        case "logs":
            return ("records of ",)
        case "database":
            return (f"database {first_site(topology, name)} ",)
        case _:
            return (f"{target.kind} {name} ",)


def writer_prefixes(topology: Topology, balancer: str) -> Iterator[str]:
    """Yield the prefixes of the database and cache clients that connect through a load balancer."""
    for kind, services in (("database", topology.databases), ("cache", topology.caches)):
        yield from (f"{kind} {name} " for name, service in services.items() if service.through == balancer)


def frontend_prefixes(topology: Topology, target: DrillTarget) -> Iterator[str]:
    """Yield the prefixes of the frontend clients whose requests reach a group of web servers.

    The clients request `/`, so only each frontend's default backend is considered. A frontend with a very strict
    rate limit is skipped. Its client exceeds the limit, so most of the requests never reach a web server.
    """
    ports = {(node, target.port) for node in target.nodes}
    for name, balancer in topology.load_balancers.items():
        for key, frontend in balancer.frontends.items():
            backend = balancer.backends.get(frontend.backend or "")
            if backend and ports & set(backend.node_ports) and allowed_interval(balancer, frontend):
                yield f"{name}/{key} "
