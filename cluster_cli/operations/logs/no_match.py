"""Explain why a log query found nothing, and recognise misspelt names of services."""

from collections.abc import Collection, Iterable, Iterator, Sequence

from cluster_cli.contract.host import Host
from cluster_cli.operations.logs.query import Query
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean, suggest_similar

SYSTEM_SERVICES = ("ssh", "cron")


def service_of(unit: str) -> str:
    """Return the service of a unit: `redis` for `redis@main.service`."""
    return unit.removesuffix(".service").partition("@")[0]


def known_services(topology: Topology, hosts: Sequence[Host]) -> set[str]:
    """Return the services that the topology puts on these nodes. The user's own services are not known."""
    cluster = cluster_of(topology)
    units = {service_of(unit) for host in hosts for unit in host.units}
    return {*SYSTEM_SERVICES, *units, *(name for host in hosts for name, _ in cluster.log_files(host.name))}


def likely_misspelt(services: Iterable[str], known: Collection[str]) -> Iterator[str]:
    """Yield a message for each service that is not known, but is similar to a known one."""
    for name in map(service_of, services):
        if name not in known and (hint := suggest_similar(name, known)):
            yield f'"{name}" is not a service of the cluster on these nodes; {hint}'


def no_match(query: Query, known: Collection[str]) -> Iterator[str]:
    """Yield the messages for a query without records."""
    yield (
        f"no {'security' if query.security else 'log'} records match"
        + (f" service {' or '.join(query.services)}" if query.services else "")
        + "".join(f' "{text}"' for text in (*query.words, *query.fields))
        + (f" on {', '.join(query.nodes)}" if query.nodes else "")
        + f" since {query.since}"
        + (f" until {query.until}" if query.until else "")
    )
    unknown = [name for name in map(service_of, query.services) if name not in known]
    for name in unknown:
        yield f'"{name}" is not a service of the cluster on these nodes; {did_you_mean(name, known)}'
    if not unknown:
        yield "to look further back, set an earlier time with --since"
