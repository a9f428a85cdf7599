"""The parts of a measurement: load in normal operation, during a reload, and while a server is drained."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.bench.balancer import BEFORE_SECONDS, Balancer, meanwhile
from cluster_cli.operations.bench.generator import FailedError
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD, Measured
from cluster_cli.operations.bench.servers import shares
from cluster_cli.operations.bench.targets import Target, backends_of
from cluster_cli.runs.run import Run

AFTER_SECONDS = 1.0  # how long the load continues after the drained server is back


@dataclass(frozen=True)
class Settings:
    """The options of a measurement.

    Attributes:
        connections: The number of concurrent connections.
        seconds: The duration of each part.
        host: The node that sends the load, or None for this machine.
        only_load: Whether to skip the parts that reload the load balancer and drain a server.
        path: The path that HTTP requests ask for.
    """

    connections: int
    seconds: int
    host: Host | None = None
    only_load: bool = False
    path: str = "/"


def measure(run: Run, target: Target, settings: Settings, load: Callable[[], Load]) -> Measured:
    """Measure a frontend or a database. `load` is called once for each part, and sends the load."""
    if not target.balancer:
        return Measured({NORMAL: normal(run, target, load)})
    topology = run.workspace.topology
    frontend = topology.load_balancers[target.balancer].frontends[target.frontend]
    balancer = Balancer.of(run.workspace, target.balancer, backends_of(frontend))
    before = balancer.counts()
    found = Measured({NORMAL: normal(run, target, load)})
    after = balancer.counts()
    found.servers = list(shares(topology, balancer.backends, before, after))
    if balancer.engine == "nginx":
        found.notes.append("nginx does not count the requests of each server, so their shares are unknown")
    if not settings.only_load:
        change(run, balancer, found, settings, load)
    return found


def normal(run: Run, target: Target, load: Callable[[], Load]) -> Load:
    """Send load in normal operation, and return the result. Raises ClusterError if no request succeeds."""
    with run.stage(NORMAL, f"load on {target.name}"):
        found = attempt(load)
        if found.failed == found.requests:
            why = max(found.errors, key=lambda reason: found.errors[reason], default="there was no answer")
            hint = "see: cluster status; if this machine cannot reach the service, use a node: --clients-on NODE"
            raise ClusterError("no request succeeded", where=target.address, why=why, hint=hint)
        return found


def attempt(load: Callable[[], Load]) -> Load:
    """Send load, and return the result. A load generator that ends early counts as one failed request."""
    try:
        return load()
    except FailedError as error:
        return Load(1, 0.0, {}, {error.why: 1})


def change(run: Run, balancer: Balancer, found: Measured, settings: Settings, load: Callable[[], Load]) -> None:
    """Send load during a reload, and then during a drain. Skip the drain if no other server can take over."""
    with run.stage(RELOAD, "reload the load balancer"), meanwhile(balancer.reload):
        found.parts[RELOAD] = attempt(load)
    server = balancer.expendable({(each.backend, each.server): each.requests for each in found.servers})
    if not server:
        found.notes.append(f"no server was drained: {why_none_drained(balancer, found)}")
        return
    found.drained, seconds = server, settings.seconds - BEFORE_SECONDS - AFTER_SECONDS
    with run.stage(DRAIN, f"drain {server}"), meanwhile(partial(balancer.drain, server, seconds)):
        found.parts[DRAIN] = attempt(load)


def why_none_drained(balancer: Balancer, found: Measured) -> str:
    """Return why no server was drained."""
    if balancer.engine == "nginx":
        return "nginx can only drain a server by a change of its configuration; see: cluster node drain"
    busy = [each.server for each in found.servers if each.requests]
    return f"only {busy[0]} serves the clients" if len(busy) == 1 else "fewer than two servers work"
