"""Measure a frontend, or a web server that has no load balancer, by requesting one page repeatedly."""

from functools import partial

from cluster_cli.operations.bench import wrk
from cluster_cli.operations.bench.measure import Settings, measure
from cluster_cli.operations.bench.result import NORMAL, STICKY, Measurement, StickyResult
from cluster_cli.operations.bench.targets import Target, backends_of
from cluster_cli.runs.run import Run
from cluster_cli.services.load_balancer.backend_variables import cookie_name

STICKY_CLIENTS, STICKY_SECONDS = 4, 1  # for the test of sticky cookies


def measure_frontend(run: Run, target: Target, settings: Settings) -> Measurement:
    """Send requests to a frontend. If its default backend is sticky, check that clients stay with their server."""
    url = target.address.rstrip("/") + settings.path
    send_load = partial(
        wrk.run_load, url, target.host, settings.host, connections=settings.connections, seconds=settings.seconds
    )
    result = measure(run, target, settings, send_load)
    if target.balancer:
        add_stickiness(run, target, url, settings, result)
    return result


def add_stickiness(run: Run, target: Target, url: str, settings: Settings, result: Measurement) -> None:
    """Measure whether clients stay with their server, if the default backend of the frontend is sticky."""
    balancer = run.workspace.topology.load_balancers[target.balancer]
    name = backends_of(balancer.frontends[target.frontend])[0]
    sticky = balancer.backends[name].sticky
    if sticky == "none":
        return
    if balancer.engine != "haproxy":
        result.notes.append(
            f"{balancer.engine} does not report which server a client gets, so stickiness is unknown"
        )
    elif sticky == "source":
        result.sticky = source_stickiness(result)
    else:
        with run.stage(STICKY, "check that clients stay with their server"):
            result.sticky = wrk.run_sticky_test(
                url, target.host, cookie_name(name), settings.host, clients=STICKY_CLIENTS, seconds=STICKY_SECONDS
            )


def source_stickiness(result: Measurement) -> StickyResult:
    """Return the result for `sticky: source`.

    With this setting, the client's address selects the server. All requests came from one address, so they should
    all have gone to one server.
    """
    sent = result.parts[NORMAL].requests - result.parts[NORMAL].failed
    return StickyResult(
        "source", 1, sent, max(0, sent - max((share.requests for share in result.servers), default=0))
    )
