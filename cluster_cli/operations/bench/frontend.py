"""Measure a frontend, or a web server that has no load balancer, by requesting one page repeatedly."""

from functools import partial

from cluster_cli.operations.bench import wrk
from cluster_cli.operations.bench.measure import Settings, measure
from cluster_cli.operations.bench.result import NORMAL, STICKY, Measured, Sticky
from cluster_cli.operations.bench.targets import Target, backends_of
from cluster_cli.runs.run import Run
from cluster_cli.services.load_balancer.backend_variables import cookie_name

CLIENTS, SECONDS = 4, 1  # the number of clients and the duration of the test for sticky cookies


def measure_frontend(run: Run, target: Target, settings: Settings) -> Measured:
    """Send requests to a frontend. If its default backend is sticky, check that clients stay with their server."""
    url = target.address.rstrip("/") + settings.path
    load = partial(
        wrk.load, url, target.host, settings.host, connections=settings.connections, seconds=settings.seconds
    )
    found = measure(run, target, settings, load)
    if target.balancer:
        add_stickiness(run, target, url, settings, found)
    return found


def add_stickiness(run: Run, target: Target, url: str, settings: Settings, found: Measured) -> None:
    """Measure whether clients stay with their server, if the default backend of the frontend is sticky."""
    balancer = run.workspace.topology.load_balancers[target.balancer]
    name = backends_of(balancer.frontends[target.frontend])[0]
    sticky = balancer.backends[name].sticky
    if sticky == "none":
        return
    if balancer.engine == "nginx":
        found.notes.append("nginx does not name the server of a client, so stickiness is unknown")
    elif sticky == "source":
        found.sticky = by_source(found)
    else:
        with run.stage(STICKY, "check that clients stay with their server"):
            found.sticky = wrk.sticky(
                url, target.host, cookie_name(name), settings.host, clients=CLIENTS, seconds=SECONDS
            )


def by_source(found: Measured) -> Sticky:
    """Return the result for `sticky: source`.

    All requests came from one address, so they should all have gone to one server.
    """
    sent = found.parts[NORMAL].requests - found.parts[NORMAL].failed
    return Sticky("source", 1, sent, max(0, sent - max((each.requests for each in found.servers), default=0)))
