"""How a load balancer distributes requests over its servers, compared with their weights."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from cluster_cli.base.haproxy import requests_by_server
from cluster_cli.base.outcome import Outcome
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology

Counts = Mapping[tuple[str, str], int]  # by backend and server


@dataclass(frozen=True)
class Share:
    """The requests that a server got, including those of clients other than the load generator.

    Attributes:
        percent: The server's share of the requests of its backend.
        by_weight: The share that the weights predict, or None if the backend does not choose by weight.
    """

    backend: str
    server: str
    requests: int
    percent: float
    by_weight: float | None


def counts(answers: Iterable[str]) -> Counts:
    """Return the number of requests of each server, added up over all nodes of the load balancer.

    `answers` has the output of haproxy's `show stat` from each node.
    """
    total = dict[tuple[str, str], int]()
    for text in answers:
        for key, number in requests_by_server(Outcome(0, text, "")).items():
            total[key] = total.get(key, 0) + number
    return total


def shares(topology: Topology, backends: Mapping[str, Backend], before: Counts, after: Counts) -> Iterator[Share]:
    """Yield the share of each server between two moments, for the backends that got requests."""
    for name, backend in backends.items():
        got = {
            server: after.get((name, server), 0) - before.get((name, server), 0) for server in backend.server_names
        }
        expected = by_weight(topology, backend)
        for server, requests in got.items() if sum(got.values()) else ():
            percent = round(100 * requests / sum(got.values()), 1)
            yield Share(name, server, requests, percent, expected.get(server))


def by_weight(topology: Topology, backend: Backend) -> Mapping[str, float]:
    """Return the expected share of each server in percent; empty if the backend does not balance by weight."""
    if backend.one_at_a_time or backend.sticky == "source" or backend.balance == "source":
        return {}
    weights = {
        name: 0 if name in backend.backup else weight(topology, server)
        for name, server in backend.all_servers.items()
    }
    total = sum(weights.values())
    return {name: round(100 * each / total, 1) for name, each in weights.items()} if total else {}
