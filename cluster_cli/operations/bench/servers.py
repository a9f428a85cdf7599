"""Compute the share of requests that each server behind a load balancer got, and the share its weight predicts."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from cluster_cli.base.haproxy import requests_by_server
from cluster_cli.base.outcome import Outcome
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology

Counts = Mapping[tuple[str, str], int]  # the number of requests, by (backend, server)


@dataclass(frozen=True)
class Share:
    """The requests that a server got, including those of clients other than the load generator.

    Attributes:
        percent: The server's share of the requests of its backend.
        by_weight: The share that the weights predict, or None if the backend does not balance by weight.
    """

    backend: str
    server: str
    requests: int
    percent: float
    by_weight: float | None


def total_requests(outputs: Iterable[str]) -> Counts:
    """Return the number of requests of each server, summed across all nodes of the load balancer.

    `outputs` has the output of HAProxy's `show stat` from each node.
    """
    total = dict[tuple[str, str], int]()
    for text in outputs:
        for key, number in requests_by_server(Outcome(0, text, "")).items():
            total[key] = total.get(key, 0) + number
    return total


def server_shares(
    topology: Topology, backends: Mapping[str, Backend], before: Counts, after: Counts
) -> Iterator[Share]:
    """Yield each server's share of the requests between two counter readings. Skip backends without requests."""
    for name, backend in backends.items():
        received = {
            server: after.get((name, server), 0) - before.get((name, server), 0) for server in backend.server_names
        }
        expected = expected_shares(topology, backend)
        for server, requests in received.items() if sum(received.values()) else ():
            percent = round(100 * requests / sum(received.values()), 1)
            yield Share(name, server, requests, percent, expected.get(server))


def expected_shares(topology: Topology, backend: Backend) -> Mapping[str, float]:
    """Return each server's expected share in percent, or {} if the backend does not balance by weight."""
    if backend.one_at_a_time or backend.sticky == "source" or backend.balance == "source":
        return {}
    weights = {
        name: 0 if name in backend.backup else weight(topology, server)
        for name, server in backend.all_servers.items()
    }
    total = sum(weights.values())
    return {name: round(100 * value / total, 1) for name, value in weights.items()} if total else {}
