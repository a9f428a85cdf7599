"""What clients noticed of a fault, and whether that meets the objectives. Pure functions."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from cluster_cli.base.counts import count
from cluster_cli.operations.drills.clients import Result
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.slo import Slo
from cluster_node.drill.verdict import LOST

NOTICED_SECONDS = 0.3  # shorter pauses between answers are usual on a busy machine


@dataclass(frozen=True)
class Measured:
    """What one test client noticed.

    Attributes:
        outage: The longest time without a successful request, in seconds.
        outages: All such periods, as (start, end) in seconds after the fault began.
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
        """Return the share of failed requests."""
        return round(100 * self.failed / max(1, self.requests), 2)


def measured(
    name: str, results: Iterable[Result], began: float, ended: float, rows: Sequence[Collection[int]] = ()
) -> Measured:
    """Return what a client noticed between two Unix times. `rows` lists the IDs of its writes, per node."""
    own = sorted(
        (result for result in results if result.client == name and result.kind != LOST),
        key=lambda result: result.at,
    )
    during = [result for result in own if began <= result.at <= ended]
    failures = [result.reason for result in during if result.kind != "ok"]
    acknowledged = {result.number for result in own if result.kind == "ok"}
    outages = tuple(
        without_success([result.at - began for result in during if result.kind == "ok"], ended - began)
    )
    first, last = max(outages, key=lambda each: each[1] - each[0], default=(0.0, 0.0))
    return Measured(
        name,
        requests=len(during),
        failed=len(failures),
        outage=round(last - first, 2),
        outages=outages,
        lost=len(set().union(*(acknowledged - set(found) for found in rows))) if rows else None,
        error=max(set(failures), key=failures.count, default=""),
    )


def without_success(moments: Sequence[float], ended: float) -> Iterator[tuple[float, float]]:
    """Yield the gaps between successful requests that are long enough to count as outages.

    `moments` has the times of the successes. All times are in seconds after the fault began.
    """
    for before, after in pairwise([0.0, *moments, ended]):
        if after - before > NOTICED_SECONDS:
            yield round(before, 2), round(after, 2)


def violations(slo: Slo, clients: Iterable[Measured]) -> Iterator[str]:
    """Yield a sentence for each objective that was missed."""
    for client in clients:
        if client.outage * SECOND > slo.outage:
            limit = f"the objective is {slo.outage / SECOND:g} s"
            yield f"{client.name}: {client.outage:g} s without an answer, {limit}"
        if client.failed_percent > slo.failed_requests:
            yield (
                f"{client.name}: {client.failed_percent:g} % of requests failed, "
                f"the objective is {slo.failed_requests:g} %"
            )
        if (client.lost or 0) > slo.lost_writes:
            yield f"{client.name}: {count(client.lost or 0, 'acknowledged write')} lost"


def moments(
    changes: Sequence[tuple[float, str, str]], node: str, began: float, ended: float, clients: Sequence[Measured]
) -> Mapping[str, float | None]:
    """Return the key moments of a drill, in seconds after the fault began. A moment that never came is None.

    Args:
        changes: The state changes of all nodes, as (Unix time, node, description).
        node: The node that had the fault.
        began: The Unix time at which the fault began.
        ended: The Unix time at which the fault ended.

    Returns:
        detected: When another node first changed its state.
        taken_over: When another node took over a virtual IP, or began to accept writes.
        served_again: When each client had an answer after its longest outage that began during the fault.
    """
    others = [(at - began, text) for at, name, text in changes if name != node and began < at < ended]
    taken = next((at for at, text in others if text.startswith(("takes", "accepts writes"))), None)
    during = ([outage for outage in client.outages if outage[0] < ended - began] for client in clients)
    noticed = [max(outages, key=lambda outage: outage[1] - outage[0])[1] for outages in during if outages]
    return {
        "detected": round(others[0][0], 2) if others else None,
        "taken_over": round(taken, 2) if taken is not None else None,
        "served_again": max(noticed, default=None),
    }
