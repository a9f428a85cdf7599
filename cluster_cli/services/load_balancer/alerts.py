"""Define the alerts about load balancers."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import (
    NON_URGENT_FACTOR,
    ONLY_REACHABLE,
    Alert,
    absent_expr,
    rate_window,
    urgent_seconds,
)
from cluster_cli.contract.probes import max_probe_rate
from cluster_cli.contract.same_backends import add_balancer_label, backend_phrase
from cluster_cli.services.load_balancer.lvs.alerts import lvs_alerts
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

BY_BACKEND = "by (balancer, proxy)"  # includes the balancer, because backend names can repeat across balancers
BY_SERVER = "by (balancer, proxy, server)"


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about load balancers."""
    urgent, limits, window = urgent_seconds(monitoring), monitoring.thresholds, rate_window(monitoring)
    vips = [str(vip.address) for balancer in topology.load_balancers.values() for vip in balancer.virtual_ips]
    if vips:
        yield Alert(
            "VirtualIpUnheld",
            absent_expr("cluster_virtual_ip_held", "address", vips),
            "critical",
            "no node reports that it holds virtual IP <address>, which clients connect to",
            urgent,
        )
        yield Alert(
            "VirtualIpHeldTwice",
            "count by (address) (cluster_virtual_ip_held == 1) > 1",
            "critical",
            "<value> nodes hold virtual IP <address> at the same time",
            urgent,
        )
    if topology.load_balancers:
        scrape_failed = f'up{{job="haproxy"}} == 0 and {ONLY_REACHABLE}'
        yield Alert(
            "BalancerDown",
            f'cluster_unit_active{{unit=~"haproxy|nginx",balances="yes"}} == 0 or ({scrape_failed})',
            "critical",
            "the load balancer on <instance> is not running",
            urgent,
        )
    yield from backend_alerts(topology, urgent)
    yield from lvs_alerts(topology, urgent)
    if not balancers_with_engine(topology, "haproxy"):
        return
    responses = add_balancer_label(topology, f"rate(haproxy_backend_http_responses_total[{window}])")
    errors = add_balancer_label(topology, f'rate(haproxy_backend_http_responses_total{{code="5xx"}}[{window}])')
    always_up = add_balancer_label(topology, f'min_over_time(haproxy_backend_status{{state="UP"}}[{window}])')
    latency = add_balancer_label(topology, "haproxy_backend_response_time_average_seconds")
    requests = add_balancer_label(topology, f"rate(haproxy_backend_http_requests_total[{window}])")
    backend = backend_phrase(topology)
    yield Alert(
        "ErrorsServed",
        f"100 * sum {BY_BACKEND} ({errors}) / sum {BY_BACKEND} ({responses}) > {limits.error_percent}"
        f" unless max {BY_BACKEND} ({always_up}) == 0",  # BackendEmpty fires instead if no server is up
        "critical",
        f"<value> % of the responses of {backend} are server errors (5xx)",
        urgent,
    )
    yield Alert(
        "AnswersSlow",
        f"max {BY_BACKEND} ({latency}) > {limits.latency / SECOND:g}"
        f" and sum {BY_BACKEND} ({requests}) > {max_probe_rate(topology):g}",
        "warning",
        f"servers of {backend} take <duration> to answer",
        NON_URGENT_FACTOR * urgent,
    )
    yield Alert(
        "BalancerConnections",
        "100 * sum by (instance) (haproxy_frontend_current_sessions)"
        " / max by (instance) (haproxy_frontend_limit_sessions)"
        f" > {limits.connections_percent}",
        "warning",
        "the load balancer on <instance> uses <value> % of its connection limit",
        urgent,
    )


def balancers_with_engine(topology: Topology, engine: str) -> list[LoadBalancer]:
    """Return the load balancers with this engine."""
    return [balancer for balancer in topology.load_balancers.values() if balancer.engine == engine]


def backend_alerts(topology: Topology, urgent: int) -> Iterator[Alert]:
    """Yield the alerts about backend servers. For nginx and LVS, the node exporter has their state."""
    balanced_backends = {
        name
        for balancer in balancers_with_engine(topology, "haproxy")
        for name, backend in balancer.backends.items()
        if not backend.one_at_a_time
    }
    down, empty, backend = [], [], backend_phrase(topology)
    if balanced_backends:
        name_pattern = "|".join(sorted(balanced_backends))
        states = add_balancer_label(topology, f'haproxy_server_status{{state="DOWN",proxy=~"{name_pattern}"}}')
        down.append(f"max {BY_SERVER} ({states}) == 1")
    if balancers_with_engine(topology, "haproxy"):
        states = add_balancer_label(topology, 'haproxy_backend_status{state="UP"}')
        empty.append(f"max {BY_BACKEND} ({states}) == 0")
    if any(balancer.engine != "haproxy" for balancer in topology.load_balancers.values()):
        states = add_balancer_label(topology, "cluster_backend_server_up")
        down.append(f"min {BY_SERVER} ({states}) == 0")
        empty.append(f"max {BY_BACKEND} ({states}) == 0")
    if down:
        yield Alert(
            "BackendDegraded",
            " or ".join(down),
            "warning",
            f"server <server> of {backend} is down",
            urgent,
        )
    if empty:
        yield Alert(
            "BackendEmpty",
            " or ".join(empty),
            "critical",
            f"{backend} has no healthy server: clients get errors",
            urgent,
        )
