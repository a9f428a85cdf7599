"""Test cases for `promtool test rules`, which check the rules behind the status page.

Each case has one set of series for which a problem must be reported, and one set for which it must not.
"""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_cli.render.cluster import cluster_of
from cluster_cli.services.load_balancer.picture import IN_RESERVE, NOT_KNOWN, READY, server_state_expr
from cluster_cli.services.monitoring.health import CLUSTER_STATE_METRIC, NODE_STATE_METRIC, rule_groups
from cluster_cli.topology.model import Topology

from .alert_cases import DISK, HELD, SHIPPED, UP, WRITES, constant
from .alert_cases import topology as case_topology

Series = Mapping[str, float]
SERVER = 'haproxy_server_status{{instance="{}",proxy="{}",server="{}",state="{}"}}'
CERTIFICATE = 'cluster_certificate_not_{}_seconds{{instance="db1",certificate="monitoring"}}'
DATABASE = 'cluster_database_{}{{instance="{}",database="{}"}}'
FILES = {
    what: f'node_filesystem_{what}_bytes{{instance="{DISK["instance"]}",mountpoint="/"}}'
    for what in ("size", "free", "avail")
}
DAY = 86400
UNIT = 'cluster_unit_{}{{instance="web1",unit="nginx"}}'


def servers(proxy: str, states: Mapping[tuple[str, str], str]) -> Series:
    """Return the series with the state of servers, by load balancer and server."""
    return {
        SERVER.format(balancer, proxy, server, state): float(state == current)
        for (balancer, server), current in states.items()
        for state in ("UP", "DOWN", "DRAIN", "MAINT")
    }


def disk(size: float, free: float, avail: float) -> Series:
    return {FILES["size"]: size, FILES["free"]: free, FILES["avail"]: avail}


CASES: tuple[tuple[str, Series, Series], ...] = (
    ("NodeDown", {UP: 0}, {UP: 0, 'up{job="haproxy",instance="lb1"}': 1}),
    ("UnitInactive", {UNIT.format("active"): 0}, {UNIT.format("active"): 1}),
    ("UnitFailed", {UNIT.format("failed"): 1}, {UNIT.format("failed"): 1, UNIT.format("active"): 0}),
    ("DiskFull", disk(100, 15, 9), disk(100, 15, 11)),  # the space reserved for root is excluded, as in df
    (
        "ClockOff",
        {'cluster_clock_offset_seconds{instance="db1"}': -0.2},
        {'cluster_clock_offset_seconds{instance="db1"}': 0.09},
    ),
    (
        "ClockOff",
        {'cluster_clock_synchronised{instance="db1"}': 0},
        {'cluster_clock_synchronised{instance="db1"}': 1},
    ),
    (
        "CertificateEnds",
        {CERTIFICATE.format("before"): 0, CERTIFICATE.format("after"): 10},
        {
            CERTIFICATE.format("before"): -10 * DAY,
            CERTIFICATE.format("after"): 3 * DAY,
        },  # a short-lived certificate with enough time remaining
    ),
    ("VirtualIpUnheld", {HELD.format("lb1"): 0}, {HELD.format("lb1"): 1}),
    (
        "VirtualIpHeldTwice",
        {HELD.format("lb1"): 1, HELD.format("lb2"): 1},
        {HELD.format("lb1"): 1, HELD.format("lb2"): 0},
    ),
    (
        "DatabaseNoWriter",
        {WRITES.format("rep1", "orders"): 0},
        {WRITES.format(*each): 1 for each in (("db1", "main"), ("rep1", "orders"), ("my1", "books"))},
    ),
    (
        "ServerDown:edge",
        servers("shop", {("lb1", "web1"): "UP", ("lb2", "web1"): "DOWN"}),
        servers("shop", {("lb1", "web1"): "UP", ("lb2", "web1"): "DRAIN"}),
    ),
    (
        "ServerDown:inner",
        {'cluster_backend_server_up{instance="inner1",proxy="api",server="web1"}': 0},
        {'cluster_backend_server_up{instance="inner1",proxy="api",server="web1"}': 1},
    ),
    (
        "BackendEmpty:edge",
        servers("main-write", {("lb1", "db1"): "DOWN", ("lb1", "db2"): "MAINT"}),
        servers("main-write", {("lb1", "db1"): "UP", ("lb1", "db2"): "DOWN"}),
    ),
    (
        "NodeUnfit:main",
        {DATABASE.format("readable", "db1", "main"): 0},
        {DATABASE.format("readable", "db1", "main"): 1},
    ),
    (
        "NodeUnfit:orders",
        {
            DATABASE.format("readable", "rep2", "orders"): 0,
            DATABASE.format("replication_running", "rep2", "orders"): 0,
        },
        {
            DATABASE.format("readable", "rep2", "orders"): 0,
            DATABASE.format("replication_running", "rep2", "orders"): 1,
        },
    ),
    (
        "NodeUnfit:books",
        {DATABASE.format("readable", "my1", "books"): 0, DATABASE.format("quorum", "my1", "books"): 0},
        {DATABASE.format("readable", "my1", "books"): 0, DATABASE.format("quorum", "my1", "books"): 1},
    ),
    (
        "Alone:orders",
        {DATABASE.format("acknowledging_replicas", "rep1", "orders"): 0},
        {DATABASE.format("acknowledging_replicas", "rep1", "orders"): 1},
    ),
    (
        "Alone:books",
        {DATABASE.format("members", "my1", "books"): 3, DATABASE.format("members", "my2", "books"): 2},
        {DATABASE.format("members", "my1", "books"): 3},
    ),
    ("LogsBehind", {SHIPPED: -600}, {SHIPPED: 10}),
    ("Alone:main", {DATABASE.format("members", "db1", "main"): 2}, {DATABASE.format("members", "db1", "main"): 3}),
)
HEALTHY: Series = {
    UP: 1,
    HELD.format("lb1"): 1,
    **{WRITES.format(*each): 1 for each in (("db1", "main"), ("rep1", "orders"), ("my1", "books"))},
}
# (series, state of node lb1, state of the cluster): 0 good, 1 warning, 2 critical
STATES: tuple[tuple[Series, int | None, int], ...] = (
    (HEALTHY, 0, 0),
    ({**HEALTHY, UP: 0}, 2, 2),
    ({**HEALTHY, 'cluster_unit_active{instance="lb1",unit="haproxy"}': 0}, 1, 2),
    ({**HEALTHY, **servers("shop", {("lb2", "lb1"): "DOWN"})}, 1, 2),  # lb1 is active, but down in a backend
    (
        {**HEALTHY, 'ALERTS{instance="lb1",alertname="MemoryShort",alertstate="firing",severity="warning"}': 1},
        0,
        1,
    ),
    ({**HEALTHY, 'ALERTS{instance="lb1",alertname="DiskFull",alertstate="firing",severity="critical"}': 1}, 0, 2),
    ({**HEALTHY, 'ALERTS{instance="lb1",alertname="DiskFull",alertstate="pending",severity="critical"}': 1}, 0, 0),
)
CHOSEN = 'cluster_backend_chosen_server{instance="lb1",proxy="main-write",server="db2"}'
NODE_UP = 'up{{job="node",instance="{}"}}'
# (the load balancer's view of db1, db2 and db3, further series, their states on the page)
SERVER_STATES: tuple[tuple[tuple[str, ...], Series, tuple[float, ...]], ...] = (
    (("UP", "UP", "UP"), {CHOSEN: 1}, (IN_RESERVE, 1, IN_RESERVE)),
    (("UP", "UP", "UP"), {}, (READY, READY, READY)),
    (("UP", "DOWN", "DOWN"), {NODE_UP.format("db2"): 1, NODE_UP.format("db3"): 0}, (1, IN_RESERVE, NOT_KNOWN)),
    (("DOWN", "DOWN", "DOWN"), {CHOSEN: 1, NODE_UP.format("db2"): 1}, (0, 0, 0)),
)


def promql_test(name: str, series: Series, *expected: tuple[str, list[dict[str, Any]]]) -> dict[str, Any]:
    """Return a promtool test that evaluates expressions after one minute.

    `expected` contains pairs of an expression and the samples that it must return.
    """
    return {
        "name": name,
        "interval": "15s",
        "input_series": [
            {"series": selector, "values": constant(value).format(n=10)} for selector, value in series.items()
        ],
        "promql_expr_test": [
            {"expr": expr, "eval_time": "1m", "exp_samples": samples} for expr, samples in expected
        ],
    }


def tests() -> list[dict[str, Any]]:
    """Return the tests of all cases."""
    cases = [
        promql_test(
            f"{name} {'is' if reported else 'is not'} reported",
            series,
            (f'count(cluster:problem{{problem="{name}"}}) * 0 + 1', [{"value": 1}] if reported else []),
        )
        for name, faulty, healthy in CASES
        for reported, series in ((True, faulty), (False, healthy))
    ]
    for number, (series, node_state, cluster_state) in enumerate(STATES):
        rows = (
            []
            if node_state is None
            else [{"labels": f'{NODE_STATE_METRIC}{{instance="lb1"}}', "value": node_state}]
        )
        cases.append(
            promql_test(
                f"state {number}",
                series,
                (NODE_STATE_METRIC, rows),
                (CLUSTER_STATE_METRIC, [{"labels": CLUSTER_STATE_METRIC, "value": cluster_state}]),
            )
        )
    return [*cases, *server_state_tests(case_topology())]


def server_state_tests(cluster: Topology) -> list[dict[str, Any]]:
    """Return the tests of the states that the page shows for a backend with one server at a time."""
    expr = server_state_expr(cluster.load_balancers["edge"], "main-write")
    return [
        promql_test(
            f"servers {number}",
            {**servers("main-write", {("lb1", f"db{i}"): state for i, state in enumerate(states, 1)}), **series},
            (
                expr,
                [
                    {"labels": f'{{proxy="main-write",server="db{i}"}}', "value": value}
                    for i, value in enumerate(values, 1)
                ],
            ),
        )
        for number, (states, series, values) in enumerate(SERVER_STATES)
    ]


def write(folder: Path, topology: Topology) -> None:
    """Write the rules and their tests, next to those of alert_cases.write."""
    (folder / "rules-health.yml").write_text(json.dumps({"groups": rule_groups(cluster_of(topology))}))
    document = {"rule_files": ["rules-health.yml"], "evaluation_interval": "15s", "tests": tests()}
    (folder / "tests-health.yml").write_text(json.dumps(document))
