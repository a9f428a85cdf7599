"""Propose the connection limit of each load balancer, and the weights of unequal servers."""

from collections.abc import Iterator, Mapping
from functools import partial

from cluster_cli.operations.forecast.advice import rounded
from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.proposal import (
    MIN_REQUESTS,
    Field,
    Finding,
    Proposal,
    Symptom,
    no_memory,
    time_text,
    too_few,
)
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import backends

NEARLY_FULL, BYTES_PER_CONNECTION, MAX_CONNECTIONS = 0.9, 100_000, 1_000_000
FULL_WEIGHT = 10  # of the fastest server; the slowest keeps 1
UNEQUAL, NOTICEABLE_SECONDS = 2, 0.01  # a slow server has this many times its due, and loses this much time
MIN_SERVER_REQUESTS = MIN_REQUESTS // 4
Speeds = Mapping[str, tuple[float, float]]  # for each server, its requests and their mean time


def findings(measured: Measurements) -> Iterator[Finding]:
    """Yield the findings for all load balancers."""
    for name, balancer in measured.topology.load_balancers.items():
        yield from connections(measured, name)
        for key, backend in balancer.backends.items():
            is_by_weight = backend.balance == "roundrobin" and backend.scheduler in (None, "wrr")
            if backend.mode == "http" and is_by_weight and not backend.follow_load:
                yield from weights(measured, name, key)


def connections(measured: Measurements, name: str) -> Iterator[Finding]:
    """Yield a higher limit if a load balancer nearly reached it. Only haproxy reports its connections."""
    balancer, subject = measured.topology.load_balancers[name], f"load balancer {name}"
    limit, peak = balancer.max_connections, max(measured.of("sessions", node) for node in balancer.nodes)
    if peak >= NEARLY_FULL * limit and limit < MAX_CONNECTIONS:
        evidence, new = (
            f"up to {peak:.0f} of {limit} connections were in use",
            min(rounded(2 * limit), MAX_CONNECTIONS),
        )
        if (new - limit) * BYTES_PER_CONNECTION > measured.spare_memory(balancer.nodes):
            yield no_memory(subject, evidence)
        else:
            change, effect = f"raise max_connections from {limit} to {new}", "clients do not wait for a connection"
            values: dict[Field, int | str] = {("load_balancers", name, "max_connections"): new}
            yield Proposal("connections", subject, change, evidence, effect, values=values)


def speeds(measured: Measurements, name: str, key: str) -> Speeds:
    """Return the speed of each server that gets traffic: from its access log, or else from haproxy."""
    topology = measured.topology
    nodes, backend = topology.load_balancers[name].nodes, topology.load_balancers[name].backends[key]
    found = {}
    for server_name, server in backend.all_servers.items():
        if not weight(topology, server) or server_name in backend.backup:
            continue
        if traffic := measured.traffic.get((server.node or "", server.port or backend.port)):
            found[server_name] = (float(traffic.served), traffic.seconds / max(1, traffic.served))
        else:
            counts = {node: measured.of("server_responses", node, key, server_name) for node in nodes}
            busiest = max(counts, key=counts.__getitem__)
            found[server_name] = (sum(counts.values()), measured.of("server_seconds", busiest, key, server_name))
    return found


def mean_milliseconds(name: str, key: str, measured: Measurements) -> float:
    """Return the mean time of a backend's requests."""
    rows = speeds(measured, name, key).values()
    return 1000 * sum(number * mean for number, mean in rows) / max(1, sum(number for number, _ in rows))


def weights(measured: Measurements, name: str, key: str) -> Iterator[Finding]:
    """Yield weights in proportion to the servers' speed, if a slow server gets far more than its share.

    The weight of a server that has too little is never raised. That would undo an earlier change, which is the
    reason why the server is fast now.
    """
    topology, subject, found = measured.topology, f"backend {key} of {name}", speeds(measured, name, key)
    backend = topology.load_balancers[name].backends[key]
    if len(found) < 2:
        return
    if (fewest := min(number for number, _ in found.values())) < MIN_SERVER_REQUESTS:
        yield too_few(f"a server of {subject}", fewest, "request", MIN_SERVER_REQUESTS)
        return
    means = {server: max(mean, 1e-4) for server, (_, mean) in found.items()}
    fastest = min(means, key=means.__getitem__)
    old = {server: weight(topology, backend.all_servers[server]) for server in means}
    new = {server: max(1, round(FULL_WEIGHT * means[fastest] / mean)) for server, mean in means.items()}
    slow = [
        server
        for server, mean in means.items()
        if mean >= max(UNEQUAL * means[fastest], means[fastest] + NOTICEABLE_SECONDS)
        and old[server] / old[fastest] >= UNEQUAL * new[server] / FULL_WEIGHT
    ]
    if not slow:
        return
    usual = {server: FULL_WEIGHT * old[server] / old[fastest] for server in old}
    new = {server: new[server] if server in slow else min(256, max(1, round(usual[server]))) for server in old}
    expected = sum(new[server] * means[server] for server in new) / sum(new.values())
    yield Proposal(
        "weights",
        subject,
        "set the weights " + ", ".join(f"{server} {value}" for server, value in new.items()),
        "; ".join(describe(measured, backend, server, means[server], old[server]) for server in (*slow, fastest)),
        f"a request takes about {time_text(expected)} instead of "
        f"{time_text(mean_milliseconds(name, key, measured) / 1000)}",
        Symptom("ms per request", partial(mean_milliseconds, name, key)),
        {weight_field(name, key, backend, server): value for server, value in new.items()},
        by_hand=obstacle(topology, backend),
    )


def describe(measured: Measurements, backend: Backend, server: str, mean: float, old: int) -> str:
    """Return a server's time, weight and processors."""
    node = backend.all_servers[server].node
    is_known = node and measured.of("processors", node) and not measured.topology.shares_kernel(node)
    hardware = f", processors: {measured.of('processors', str(node)):.0f}" if is_known else ""
    return f"{server} takes {time_text(mean)} (weight {old}{hardware})"


def weight_field(name: str, key: str, backend: Backend, server: str) -> Field:
    """Return the field that has a server's weight."""
    if server in backend.servers:
        return ("load_balancers", name, "backends", key, "servers", server, "weight")
    return ("nodes", server, "weight")


def obstacle(topology: Topology, backend: Backend) -> str:
    """Return why the weights cannot be changed without side effects; empty if they can."""
    if any(topology.nodes[node].drained for node, _ in backend.node_ports):
        return "a drained server would return with a weight that no longer fits; undrain it first"
    for path, _, other in backends(topology):
        nodes = {node for node, _ in other.node_ports}
        if nodes & {*backend.nodes} and nodes != {node for node, _ in backend.node_ports}:
            return f"the nodes' weights also apply to backend {path[-1]}; list the servers under `servers` instead"
    return ""
