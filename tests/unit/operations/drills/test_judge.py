"""A drill (fault injection test) gets a verdict even if part of it could not be measured."""

from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.drills import judge, series
from cluster_cli.operations.drills.catalogue import Drill, is_measured, list_drills, select_drills
from cluster_cli.operations.drills.clients import ClientProcess, Clients, Result
from cluster_cli.operations.drills.judge import Observation, judge_drill
from cluster_cli.operations.drills.result import FAILED, IMPOSSIBLE, PASSED, UNMEASURED, DrillResult
from cluster_cli.render.load import parse

TEXT = """
name: shop
provider: podman
nodes: {lb1: {}, lb2: {}, a: {}, b: {}, c: {}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.40.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [a, b, c], port: 80}}
web: {shop: {nodes: [a, b, c]}}
databases: {main: {nodes: [a, b, c]}}
coordination: {locks: {nodes: [a, b, c]}}
network: {subnet: 10.89.40.0/24}
"""
TOPOLOGY = parse(TEXT)
RUN: Any = SimpleNamespace(workspace=SimpleNamespace(topology=TOPOLOGY))
SHOP, MAIN = "edge/shop at 10.89.40.100", "database main"


def drill_named(name: str) -> Drill:
    return select_drills(list_drills(TOPOLOGY), [name], None, 1)[0]


def observation(*unmeasured: str, failure: str = "") -> Observation:
    """Return the observations of a 5-second fault that affected no client."""
    results = [Result(name, 100 + i / 10, "ok", i, "") for i in range(60) for name in (SHOP, MAIN)]
    clients = Clients([ClientProcess([{"name": SHOP}, {"name": MAIN}], results=results, error=failure)])
    return Observation(["a"], 100, 105, 105, [], clients, dict.fromkeys(unmeasured, "no answer"), {}, [])


@pytest.fixture(autouse=True)
def _healthy(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(judge, "failed_checks", lambda *_: [])


def test_the_client_of_the_service_must_be_measured() -> None:
    assert judge_drill(RUN, drill_named("database/main/node-killed"), observation()).verdict == PASSED
    assert judge_drill(RUN, drill_named("database/main/node-killed"), observation(SHOP)).verdict == PASSED
    assert judge_drill(RUN, drill_named("database/main/node-killed"), observation(MAIN)).verdict == UNMEASURED
    assert judge_drill(RUN, drill_named("web/shop/node-killed"), observation(SHOP)).verdict == UNMEASURED
    assert judge_drill(RUN, drill_named("coordination/locks/node-killed"), observation()).verdict == UNMEASURED


@pytest.mark.parametrize(("returns_at", "verdict"), [(104, PASSED), (106, FAILED)])
def test_an_empty_node_must_have_its_copy_before_the_fault_ends(returns_at: int, verdict: str) -> None:
    changes = [(101, "b", "accepts writes"), (returns_at, "a", "accepts writes")]
    assert (
        judge_drill(RUN, drill_named("database/main/data-lost"), replace(observation(), changes=changes)).verdict
        == verdict
    )


def test_two_writers_fail_a_drill_but_do_not_end_a_series() -> None:
    result = judge_drill(
        RUN, drill_named("database/main/node-killed"), replace(observation(), failures=["two nodes"])
    )
    assert (result.verdict, result.reasons, result.is_repaired) == (FAILED, ["two nodes"], True)


def test_a_drill_fails_if_its_clients_crashed() -> None:
    result = judge_drill(RUN, drill_named("database/main/node-killed"), observation(failure="killed"))
    reason = "the clients failed: killed"
    assert (result.verdict, result.unmeasured, result.reasons) == (FAILED, {SHOP: reason, MAIN: reason}, [reason])


def test_lost_writes_count_even_if_the_outage_was_not_measured() -> None:
    observed = replace(observation(MAIN), rows={MAIN: [set(range(60)), set(range(58))]})
    assert judge_drill(RUN, drill_named("database/main/node-killed"), observed).reasons == [
        f"{MAIN}: 2 acknowledged writes lost"
    ]


@pytest.mark.parametrize(
    ("name", "back_at", "verdict"),
    [("node-killed", 104, PASSED), ("node-killed", 105.2, FAILED), ("all-nodes-killed", 105.2, PASSED)],
)
def test_an_outage_must_end_before_the_fault_does(name: str, back_at: float, verdict: str) -> None:
    observed = replace(observation(), healthy_at=105.9)
    observed.clients.processes[0].results = [
        request for request in observed.clients.results if request.at >= back_at
    ]
    assert judge_drill(RUN, drill_named(f"database/main/{name}"), observed).verdict == verdict


@pytest.mark.parametrize(
    ("frontend", "expected"),
    [
        ("backend: shop", [SHOP]),
        ("backend: shop, limit: 100/10s", [SHOP]),
        ("backend: shop, limit: 10/m", []),  # the load balancer would reject most requests itself
        ("backend: other, routes: [{paths: [/shop], backend: shop}]", []),
    ],
)
def test_web_servers_are_measured_only_by_requests_that_reach_them(frontend: str, expected: list[str]) -> None:
    other = "backends: {other: {nodes: [a], port: 8080}, " if "other" in frontend else "backends: {"
    topology = parse(TEXT.replace("backend: shop", frontend).replace("backends: {", other))
    assert is_measured(topology, drill_named("web/shop/node-killed").target, [SHOP, MAIN]) == bool(expected)


def test_a_load_balancer_is_measured_by_the_database_clients_that_use_it() -> None:
    target, through = drill_named("load-balancer/edge/node-killed").target, "main: {through: edge, "
    assert is_measured(parse(TEXT.replace("main: {", through)), target, [MAIN])
    assert not is_measured(TOPOLOGY, target, [MAIN])


def test_a_failed_query_for_alerts_fails_the_drill_instead_of_raising(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> None:
        raise ClusterError("no monitoring node returned the alerts of the drill", where="lb1", why="timed out")

    monkeypatch.setattr(judge, "check_alerts", refuse)
    result = judge_drill(RUN, drill_named("database/main/node-killed"), observation())
    assert result.verdict == FAILED
    assert "the alerts are unknown: lb1: no monitoring node" in result.reasons[0]


def test_a_verification_that_cannot_run_counts_as_a_failed_check(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object, **__: object) -> None:
        raise ClusterError("the verification could not be run", why="no host")

    monkeypatch.undo()
    monkeypatch.setattr(judge, "verify", refuse)
    run: Any = SimpleNamespace(workspace=None, emit=None, redact=None)
    assert list(judge.failed_checks(run)) == ["the verification could not be run (no host)"]


def test_an_interrupted_verification_ends_the_series(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.undo()
    monkeypatch.setattr(judge, "verify", lambda *_, **__: SimpleNamespace(results=[], interrupted=True))
    run: Any = SimpleNamespace(workspace=None, emit=None, redact=None)
    with pytest.raises(KeyboardInterrupt):
        list(judge.failed_checks(run))


def test_a_series_without_a_passed_drill_fails() -> None:
    good, bad = DrillResult("d", "", ""), DrillResult("d", "", "", reasons=["too slow"])
    impossible, unmeasured = (
        DrillResult("d", "", "", impossible="no netem"),
        DrillResult("d", "", "", measured=False),
    )
    assert (impossible.verdict, unmeasured.verdict) == (IMPOSSIBLE, UNMEASURED)
    assert series.exit_code([good, impossible, unmeasured]) == Exit.OK
    assert series.exit_code([impossible, unmeasured]) == Exit.FAILED
    assert series.exit_code([good, bad]) == Exit.FAILED


def test_a_drill_within_a_series_verifies_only_its_nodes(monkeypatch: pytest.MonkeyPatch) -> None:
    verified: list[object] = []
    monkeypatch.setattr(judge, "failed_checks", lambda _run, nodes, _old: verified.append(nodes) or [])
    for whole in (False, True):
        judge_drill(RUN, drill_named("database/main/node-killed"), observation(), verify_all=whole)
    assert verified == [observation().nodes, ()]
