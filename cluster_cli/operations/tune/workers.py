"""Propose the number of PHP workers of each web server."""

from collections.abc import Iterator
from functools import partial
from statistics import mean

from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.proposal import MIB, MIN_REQUESTS, Finding, Proposal, Symptom, no_memory, too_few

BYTES_PER_WORKER, MAX_WORKERS = 64 * MIB, 1000
BUSY = 0.75  # above this use of the processors, more workers would only wait for them


def processor_use(measured: Measurements, name: str) -> float | None:
    """Return how busy the processors of a site's servers are, or None if those are not their own."""
    nodes = measured.requests_to(name)
    if not nodes or any(measured.topology.shares_kernel(node) for node in nodes):
        return None
    return measured.total("busy", nodes) / len(nodes)


def mean_milliseconds(name: str, measured: Measurements) -> float:
    """Return the mean time of a site's requests."""
    rows = measured.requests_to(name).values()
    return 1000 * sum(row.seconds for row in rows) / max(1, sum(row.served for row in rows))


def findings(measured: Measurements) -> Iterator[Finding]:
    """Yield more workers if requests wait for one, although processors are free.

    With round robin, the whole queue can gather at one server. So the others need only have busy workers. If
    they have idle ones, weights are the remedy.
    """
    for name, web in measured.topology.web.items():
        subject, rows = f"web {name}", measured.requests_to(name)
        if (requests := sum(row.served + row.failed for row in rows.values())) < MIN_REQUESTS:
            yield too_few(subject, requests, "request", MIN_REQUESTS)
            continue
        concurrent, use = [row.concurrent for row in rows.values()], processor_use(measured, name)
        if not web.php or web.php.workers == MAX_WORKERS or (use or 0) >= BUSY:
            continue
        old = web.php.workers
        if mean(concurrent) <= old or min(concurrent) < BUSY * old:
            continue
        evidence = f"a server had {mean(concurrent):.0f} requests in progress on average, for {old} workers"
        evidence += "" if use is None else f", while the processors were {100 * use:.0f} % busy"
        new = min(2 * old, MAX_WORKERS, old + int(measured.spare_memory(web.nodes) // BYTES_PER_WORKER))
        if new == old:
            yield no_memory(subject, evidence)
            continue
        yield Proposal(
            "workers",
            subject,
            f"raise php.workers from {old} to {new}",
            evidence,
            "requests wait less for a worker; the servers can open more connections to databases",
            Symptom("ms per request", partial(mean_milliseconds, name)),
            {("web", name, "php", "workers"): new},
        )
