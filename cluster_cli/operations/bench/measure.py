"""Run the parts of a measurement: load in normal operation, during a load balancer reload, and during a drain."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.bench.balancer import WARM_UP_SECONDS, Balancer, in_background
from cluster_cli.operations.bench.generator import GeneratorError
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD, Measurement
from cluster_cli.operations.bench.servers import server_shares
from cluster_cli.operations.bench.targets import Target, backends_of
from cluster_cli.runs.run import Run

COOL_DOWN_SECONDS = 1.0  # how long the load continues after the drained server is back


@dataclass(frozen=True)
class Settings:
    """The options of a measurement.

    Attributes:
        connections: The number of concurrent connections.
        seconds: The duration of each part of the measurement.
        host: The node that sends the load, or None for this machine.
        only_load: Whether to skip the parts that reload the load balancer and drain a server.
        path: The path that HTTP requests ask for.
    """

    connections: int
    seconds: int
    host: Host | None = None
    only_load: bool = False
    path: str = "/"


def measure(run: Run, target: Target, settings: Settings, send_load: Callable[[], Load]) -> Measurement:
    """Measure a frontend or a database. `send_load` is called once for each part of the measurement."""
    if not target.balancer:
        return Measurement({NORMAL: measure_normal(run, target, send_load)})
    topology = run.workspace.topology
    frontend = topology.load_balancers[target.balancer].frontends[target.frontend]
    balancer = Balancer.from_workspace(run.workspace, target.balancer, backends_of(frontend))
    before = balancer.counts()
    result = Measurement({NORMAL: measure_normal(run, target, send_load)})
    after = balancer.counts()
    result.servers = list(server_shares(topology, balancer.backends, before, after))
    if balancer.engine != "haproxy":
        result.notes.append(
            f"{balancer.engine} does not count the requests of each server, so their shares are unknown"
        )
    if not settings.only_load:
        measure_reload_and_drain(run, balancer, result, settings, send_load)
    return result


def measure_normal(run: Run, target: Target, send_load: Callable[[], Load]) -> Load:
    """Send load in normal operation, and return the result. Raises ClusterError if no request succeeds."""
    with run.stage(NORMAL, f"load on {target.name}"):
        result = try_load(send_load)
        if result.failed == result.requests:
            top_error = max(result.errors, key=lambda reason: result.errors[reason], default="there was no answer")
            hint = "see: cluster status; if this machine cannot reach the service, use a node: --clients-on NODE"
            raise ClusterError("no request succeeded", where=target.address, why=top_error, hint=hint)
        return result


def try_load(send_load: Callable[[], Load]) -> Load:
    """Send load, and return the result. A load generator that exits early counts as one failed request."""
    try:
        return send_load()
    except GeneratorError as error:
        return Load(1, 0.0, {}, {error.why: 1})


def measure_reload_and_drain(
    run: Run, balancer: Balancer, result: Measurement, settings: Settings, send_load: Callable[[], Load]
) -> None:
    """Send load during a reload, and then during a drain. Skip the drain if no other server can take over."""
    with run.stage(RELOAD, "reload the load balancer"), in_background(balancer.reload):
        result.parts[RELOAD] = try_load(send_load)
    server = balancer.drainable_server({(share.backend, share.server): share.requests for share in result.servers})
    if not server:
        result.notes.append(f"no server was drained: {no_drain_reason(balancer, result)}")
        return
    result.drained, seconds = server, settings.seconds - WARM_UP_SECONDS - COOL_DOWN_SECONDS
    with run.stage(DRAIN, f"drain {server}"), in_background(partial(balancer.drain, server, seconds)):
        result.parts[DRAIN] = try_load(send_load)


def no_drain_reason(balancer: Balancer, result: Measurement) -> str:
    """Return why no server was drained."""
    if balancer.engine != "haproxy":
        return f"{balancer.engine} needs a configuration change to drain a server; see: cluster node drain"
    busy = [share.server for share in result.servers if share.requests]
    return f"only {busy[0]} serves the clients" if len(busy) == 1 else "fewer than two servers are healthy"
