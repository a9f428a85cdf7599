"""Compare the measurements before and after a change."""

from collections.abc import Iterator
from dataclasses import dataclass
from math import sqrt
from typing import Literal

from cluster_cli.operations.tune.balancers import speeds
from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.proposal import Proposal

Result = Literal["helped", "no_effect", "harmed", "unclear"]
CLEARLY = 1.25  # a figure must change by this factor
DEVIATIONS = 3  # and by this many standard errors
NOTICEABLE = {"failures": 0.002, "time": 0.002}  # and by this share of the requests, or by these seconds
MIN_COUNT = 50
LOST_TRAFFIC = 0.5


@dataclass(frozen=True)
class Signal:
    """A mean over `count` requests, of something that clients notice. Lower is better."""

    kind: Literal["failures", "time"]
    mean: float
    variance: float
    count: float

    @property
    def shown(self) -> float:
        """The mean in percent, or in milliseconds."""
        return self.mean * (100 if self.kind == "failures" else 1000)

    def exceeds(self, other: "Signal") -> bool:
        """Return whether this is clearly worse than `other`."""
        if min(self.count, other.count) < MIN_COUNT:
            return False
        error = sqrt(self.variance / self.count + other.variance / other.count)
        margin = max((CLEARLY - 1) * other.mean, DEVIATIONS * error, NOTICEABLE[self.kind])
        return self.mean > other.mean + margin


@dataclass(frozen=True)
class Verdict:
    """What a change did. `figures` has (name, before, after). `is_urgent` means that requests fail."""

    result: Result
    reason: str
    figures: tuple[tuple[str, float, float], ...] = ()
    is_urgent: bool = False

    @property
    def keeps(self) -> bool:
        """Whether the change stays."""
        return self.result in ("helped", "no_effect")


def failures(failed: float, total: float) -> Signal:
    """Return the signal for a share of failed requests."""
    share = min(1.0, failed / max(1, total))
    return Signal("failures", share, share * (1 - share), total)


def signals(measured: Measurements) -> Iterator[tuple[str, Signal]]:
    """Yield what the clients of the whole cluster notice, because a change can harm another service."""
    topology = measured.topology
    for name in topology.web:
        rows = measured.requests_to(name).values()
        served, failed = sum(row.served for row in rows), sum(row.failed for row in rows)
        mean = sum(row.seconds for row in rows) / max(1, served)
        variance = max(0, sum(row.squares for row in rows) / max(1, served) - mean**2)
        yield f"web {name}: % failed", failures(failed, served + failed)
        yield f"web {name}: ms per request", Signal("time", mean, variance, served)
    for name, balancer in topology.load_balancers.items():
        counts = (measured.total(figure, balancer.nodes) for figure in ("errors", "responses"))
        yield f"load balancer {name}: % failed", failures(*counts)
        for key, backend in balancer.backends.items():
            if backend.mode == "http" and not any(port in measured.traffic for port in backend.node_ports):
                found = speeds(measured, name, key).values()
                number = sum(requests for requests, _ in found)
                mean = sum(requests * seconds for requests, seconds in found) / max(1, number)
                yield f"backend {key} of {name}: ms per request", Signal("time", mean, mean**2, number)
    for name, database in topology.databases.items():
        counts = (measured.total(figure, database.nodes) for figure in ("slow_statements", "statements"))
        yield f"database {name}: % slow statements", failures(*counts)


def work_per_second(measured: Measurements) -> float:
    """Return the rate of the requests that succeed, at the outermost service that has enough of them."""
    totals = {name: sum(values.values()) for name, values in measured.figures.items()}
    rates = (
        sum(row.served / row.period for row in measured.traffic.values()),
        (totals.get("responses", 0) - totals.get("errors", 0)) / measured.seconds,
        totals.get("statements", 0) / measured.seconds,
        (totals.get("hits", 0) + totals.get("misses", 0)) / measured.seconds,
    )
    topology = measured.topology
    has_http = any(it.mode == "http" for lb in topology.load_balancers.values() for it in lb.frontends.values())
    return rates[0] if topology.web else rates[1] if has_http else rates[2] + rates[3]


def judge(proposal: Proposal, before: Measurements, after: Measurements) -> Verdict:
    """Return what a change did. What cannot be compared is `unclear`, and is taken back like harm."""
    old, new = dict(signals(before)), dict(signals(after))
    pairs = {name: (old[name], new[name]) for name in old if name in new}
    worse = [name for name, (was, now) in pairs.items() if now.exceeds(was)]
    better = [name for name, (was, now) in pairs.items() if was.exceeds(now)]
    figures = [(name, old[name].shown, new[name].shown) for name in (*worse, *better)]
    rates, is_cured = (work_per_second(before), work_per_second(after)), False
    if symptom := proposal.symptom:
        was, now = symptom.read(before), symptom.read(after)
        is_cured = was > CLEARLY * now
        if not any(name.endswith(symptom.name) for name, *_ in figures):
            figures.insert(0, (f"{proposal.subject}: {symptom.name}", was, now))
    shown = (*figures, ("requests per second", *rates))
    if any(new[name].kind == "failures" for name in worse):
        return Verdict("harmed", "more requests failed or were slow", shown, is_urgent=True)
    # Requests that no longer fail, and new clients, make the others slower. The change is not to blame for that.
    has_more_work = any(new[name].kind == "failures" for name in better) or rates[1] > CLEARLY * rates[0]
    if worse and not (has_more_work and (is_cured or proposal.add)):
        return Verdict("harmed", "requests took longer", shown)
    if unseen := [text for text in after.missing if text not in before.missing]:
        return Verdict("unclear", unseen[0], shown)
    if rates[1] < LOST_TRAFFIC * rates[0] and rates[0] * before.seconds >= MIN_COUNT and not proposal.remove:
        return Verdict("unclear", "less than half as many requests were served, so nothing can be compared", shown)
    if is_cured or (better and not symptom and not proposal.remove):
        return Verdict("helped", "it helped", shown)
    return Verdict("no_effect", "nothing became worse", shown)
