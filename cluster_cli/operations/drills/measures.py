"""Measure how a fault affected the test clients, and check the service level objectives (SLOs).

All functions are pure.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from cluster_cli.base.counts import count
from cluster_cli.operations.drills.clients import Result
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.slo import Slo

MIN_OUTAGE_SECONDS = 0.3  # shorter gaps between responses are normal on a busy machine, so they are ignored


@dataclass(frozen=True)
class ClientMeasurement:
    """The measurements of one test client.

    Attributes:
        outage: The longest time without a successful request, in seconds.
        outages: All periods without a successful request, as (start, end) in seconds after the fault began.
        lost: The number of acknowledged writes that are missing afterwards, or None if the client does not write.
        error: The most frequent error message.
    """

    name: str
    requests: int
    failed: int
    outage: float
    outages: tuple[tuple[float, float], ...] = ()
    lost: int | None = None
    error: str = ""

    @property
    def failed_percent(self) -> float:
        """Return the percentage of requests that failed."""
        return round(100 * self.failed / max(1, self.requests), 2)


def measure_client(
    name: str, results: Iterable[Result], began: float, ended: float, rows: Sequence[Collection[int]] = ()
) -> ClientMeasurement:
    """Measure a client's results between the Unix times `began` and `ended`.

    `rows` is used to count lost writes. It has one collection for each node. Each collection contains the IDs of
    the client's writes that were found on that node.
    """
    client_results = sorted(
        (result for result in results if result.client == name),
        key=lambda result: result.at,
    )
    in_period = [result for result in client_results if result.is_timed and began <= result.at <= ended]
    failures = [result.reason for result in in_period if result.kind != "ok"]
    acknowledged = {result.number for result in client_results if result.kind == "ok"}
    outages = tuple(
        outage_periods([result.at - began for result in in_period if result.kind == "ok"], ended - began)
    )
    start, end = max(outages, key=lambda period: period[1] - period[0], default=(0.0, 0.0))
    return ClientMeasurement(
        name,
        requests=len(in_period),
        failed=len(failures),
        outage=round(end - start, 2),
        outages=outages,
        lost=len(set().union(*(acknowledged - set(node_rows) for node_rows in rows))) if rows else None,
        error=max(set(failures), key=failures.count, default=""),
    )


def outage_periods(success_times: Sequence[float], ended: float) -> Iterator[tuple[float, float]]:
    """Yield the gaps between successful requests that are long enough to count as outages.

    All times are in seconds after the fault began.
    """
    for before, after in pairwise([0.0, *success_times, ended]):
        if after - before > MIN_OUTAGE_SECONDS:
            yield round(before, 2), round(after, 2)


def slo_violations(slo: Slo, clients: Iterable[ClientMeasurement]) -> Iterator[str]:
    """Yield a message for each objective that was missed."""
    for client in clients:
        if client.outage * SECOND > slo.outage:
            limit = f"the objective is {slo.outage / SECOND:g} s"
            yield f"{client.name}: {client.outage:g} s without an answer, but {limit}"
        if client.failed_percent > slo.failed_requests:
            yield (
                f"{client.name}: {client.failed_percent:g} % of requests failed, but "
                f"the objective is {slo.failed_requests:g} %"
            )
        yield from lost_writes(slo, [client])


def lost_writes(slo: Slo, clients: Iterable[ClientMeasurement]) -> Iterator[str]:
    """Yield a message for each client that lost more writes than the objective allows."""
    for client in clients:
        if (client.lost or 0) > slo.lost_writes:
            yield f"{client.name}: {count(client.lost or 0, 'acknowledged write')} lost"


def milestone_times(
    changes: Sequence[tuple[float, str, str]],
    node: str,
    began: float,
    ended: float,
    clients: Sequence[ClientMeasurement],
) -> Mapping[str, float | None]:
    """Return the milestones of a drill, in seconds after the fault began. Unreached milestones are None.

    Args:
        changes: The state changes of all nodes, as (Unix time, node, description).
        node: The node that had the fault.
        began: The Unix time at which the fault began.
        ended: The Unix time at which the fault ended.

    Returns:
        detected: When another node first changed its state.
        taken_over: When another node took over a virtual IP, or began to accept writes.
        served_again: When the outages of all clients had ended. For each client, only one outage is considered:
            the longest of those that began during the fault.
    """
    others = [(at - began, text) for at, name, text in changes if name != node and began < at < ended]
    taken_over = next((at for at, text in others if text.startswith(("takes", "accepts writes"))), None)
    fault_outages = ([outage for outage in client.outages if outage[0] < ended - began] for client in clients)
    outage_ends = [
        max(outages, key=lambda outage: outage[1] - outage[0])[1] for outages in fault_outages if outages
    ]
    return {
        "detected": round(others[0][0], 2) if others else None,
        "taken_over": round(taken_over, 2) if taken_over is not None else None,
        "served_again": max(outage_ends, default=None),
    }
