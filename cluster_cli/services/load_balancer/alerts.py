"""Alerts about load balancers."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NOT_URGENT, REACHED, Alert, absent, rate_window, urgent_seconds
from cluster_cli.contract.probes import own_requests
from cluster_cli.contract.same_backends import backend_words, of_balancer
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

BY = "by (balancer, proxy)"  # several load balancers can have a backend with the same name
BY_SERVER = "by (balancer, proxy, server)"


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about load balancers."""
    now, limits, rate = urgent_seconds(monitoring), monitoring.thresholds, rate_window(monitoring)
    vips = [str(vip.address) for each in topology.load_balancers.values() for vip in each.virtual_ips]
    if vips:
        yield Alert(
            "VirtualIpUnheld",
            absent("cluster_virtual_ip_held", "address", vips),
            "critical",
            "no node holds virtual IP <address>: clients cannot connect",
            now,
        )
        yield Alert(
            "VirtualIpHeldTwice",
            "count by (address) (cluster_virtual_ip_held == 1) > 1",
            "critical",
            "<value> nodes hold virtual IP <address> at the same time",
            now,
        )
    if topology.load_balancers:
        missing = f'up{{job="haproxy"}} == 0 and {REACHED}'
        yield Alert(
            "BalancerDown",
            f'cluster_unit_active{{unit=~"haproxy|nginx",balances="yes"}} == 0 or ({missing})',
            "critical",
            "the load balancer on <instance> is not running",
            now,
        )
    yield from pools(topology, now)
    if not balancers(topology, "haproxy"):
        return
    answers = of_balancer(topology, f"rate(haproxy_backend_http_responses_total[{rate}])")
    errors = of_balancer(topology, f'rate(haproxy_backend_http_responses_total{{code="5xx"}}[{rate}])')
    always_up = of_balancer(topology, f'min_over_time(haproxy_backend_status{{state="UP"}}[{rate}])')
    latency = of_balancer(topology, "haproxy_backend_response_time_average_seconds")
    requests = of_balancer(topology, f"rate(haproxy_backend_http_requests_total[{rate}])")
    backend = backend_words(topology)
    yield Alert(
        "ErrorsServed",
        f"100 * sum {BY} ({errors}) / sum {BY} ({answers}) > {limits.error_percent}"
        f" unless max {BY} ({always_up}) == 0",  # alert BackendEmpty covers a backend without servers
        "critical",
        f"<value> % of the responses of {backend} are server errors (5xx)",
        now,
    )
    yield Alert(
        "AnswersSlow",
        f"max {BY} ({latency}) > {limits.latency / SECOND:g}"
        f" and sum {BY} ({requests}) > {own_requests(topology):g}",
        "warning",
        f"servers of {backend} take <duration> to answer",
        NOT_URGENT * now,
    )
    yield Alert(
        "BalancerConnections",
        "100 * sum by (instance) (haproxy_frontend_current_sessions)"
        " / max by (instance) (haproxy_frontend_limit_sessions)"
        f" > {limits.connections_percent}",
        "warning",
        "the load balancer on <instance> uses <value> % of its connection limit",
        now,
    )


def balancers(topology: Topology, engine: str) -> list[LoadBalancer]:
    """Return the load balancers with this engine."""
    return [each for each in topology.load_balancers.values() if each.engine == engine]


def pools(topology: Topology, now: int) -> Iterator[Alert]:
    """Yield the alerts about servers of backends. For nginx, role node_exporter reports their state."""
    taking_turns = {
        name
        for each in balancers(topology, "haproxy")
        for name, backend in each.backends.items()
        if not backend.one_at_a_time
    }
    down, empty, backend = [], [], backend_words(topology)
    if taking_turns:
        named = "|".join(sorted(taking_turns))
        states = of_balancer(topology, f'haproxy_server_status{{state="DOWN",proxy=~"{named}"}}')
        down.append(f"max {BY_SERVER} ({states}) == 1")
    if balancers(topology, "haproxy"):
        states = of_balancer(topology, 'haproxy_backend_status{state="UP"}')
        empty.append(f"max {BY} ({states}) == 0")
    if balancers(topology, "nginx"):
        states = of_balancer(topology, "cluster_backend_server_up")
        down.append(f"min {BY_SERVER} ({states}) == 0")
        empty.append(f"max {BY} ({states}) == 0")
    if down:
        yield Alert(
            "BackendDegraded",
            " or ".join(down),
            "warning",
            f"server <server> of {backend} is down",
            now,
        )
    if empty:
        yield Alert(
            "BackendEmpty",
            " or ".join(empty),
            "critical",
            f"{backend} has no healthy server: clients get errors",
            now,
        )
