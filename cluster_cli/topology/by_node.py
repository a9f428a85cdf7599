"""Look up services by node. Each mapping is computed once per topology, and omits nodes without a service."""

from collections.abc import Callable, Iterable, Mapping

from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.databases import Database
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.web import Web

type ByNode[T] = Mapping[str, Mapping[str, T]]  # by node, then by the name of the service


def by_node[T](services: Mapping[str, T], nodes: Callable[[T], Iterable[str]]) -> ByNode[T]:
    """Return the services of each node.

    Args:
        services: The services, by name.
        nodes: A function that returns the nodes of a service.
    """
    result: dict[str, dict[str, T]] = {}
    for name, service in services.items():
        for node in nodes(service):
            result.setdefault(node, {})[name] = service
    return result


@cached_per_topology
def balancers(topology: Topology) -> ByNode[LoadBalancer]:
    """Return the load balancers that each node runs."""
    return by_node(topology.load_balancers, lambda balancer: balancer.nodes)


@cached_per_topology
def webs(topology: Topology) -> ByNode[Web]:
    """Return the web services that each node runs."""
    return by_node(topology.web, lambda web: web.nodes)


@cached_per_topology
def databases(topology: Topology) -> ByNode[Database]:
    """Return the databases whose data is on each node."""
    return by_node(topology.databases, lambda database: database.nodes)


@cached_per_topology
def voting_databases(topology: Topology) -> ByNode[Database]:
    """Return the databases in which each node votes, either as a data node or as an arbiter."""
    return by_node(topology.databases, lambda database: database.voters)


@cached_per_topology
def standbys(topology: Topology) -> ByNode[Database]:
    """Return, by node, the databases for which it is a standby. A standby keeps a replica for local use only."""
    return by_node(topology.databases, lambda database: database.standby)


@cached_per_topology
def spares(topology: Topology) -> ByNode[Database]:
    """Return, by node, the databases for which it is a spare. A spare can replace a failed node."""
    return by_node(topology.databases, lambda database: database.spares)


def balancer_of(topology: Topology, name: str) -> tuple[str, LoadBalancer] | None:
    """Return the name and settings of the load balancer that a node runs; None if it runs none."""
    return next(iter(balancers(topology).get(name, {}).items()), None)


def database_of(topology: Topology, node: str, mode: str = "") -> tuple[str, Database] | None:
    """Return the name and settings of the database whose data a node holds; None if there is none.

    If `mode` is given, databases in other modes are ignored.
    """
    node_databases = databases(topology).get(node, {})
    return next(
        ((name, database) for name, database in node_databases.items() if mode in ("", database.mode)), None
    )


def runs_nginx(topology: Topology, node: str) -> bool:
    """Return whether a load balancer or a web server uses the unit of nginx's package on a node."""
    engines = {balancer.engine for balancer in balancers(topology).get(node, {}).values()}
    return "nginx" in {*engines, *(web.engine for web in webs(topology).get(node, {}).values())}
