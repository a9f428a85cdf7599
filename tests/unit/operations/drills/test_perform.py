"""If a fault cannot be fully injected, the series of drills continues only if the cluster is healthy."""

from contextlib import nullcontext
from pathlib import Path
from random import Random
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.control.faults import FaultError, ImpossibleFaultError
from cluster_cli.operations.drills import cause, drill
from cluster_cli.operations.drills.baseline import HEALTHY
from cluster_cli.operations.drills.catalogue import Drill, list_drills, select_drills
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.result import FAILED, IMPOSSIBLE
from cluster_cli.render.load import parse

TOPOLOGY = parse("""
name: shop
provider: podman
network: {subnet: 10.89.40.0/24}
nodes: {a: {}, b: {}, c: {}}
databases: {main: {nodes: [a, b, c]}}
""")
RUN: Any = SimpleNamespace(
    workspace=SimpleNamespace(topology=TOPOLOGY, inventory=None, host=lambda name: SimpleNamespace(name=name)),
    emit=lambda _: None,
)


def drill_named(name: str) -> Drill:
    return select_drills(list_drills(TOPOLOGY), [name], None, 1)[0]


@pytest.mark.parametrize("problems", [[], ["b does not answer"]])
@pytest.mark.parametrize("kind", [ImpossibleFaultError, FaultError])
def test_the_cluster_must_be_healthy_even_after_an_incomplete_injection(
    kind: type[FaultError], problems: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*_: object) -> None:
        raise kind("the fault could not be injected", where="a", why="no netem")

    monkeypatch.setattr(drill, "observe", refuse)
    monkeypatch.setattr(drill, "gather", lambda *_: {"healthy": not problems, "problems": problems})
    monkeypatch.setattr(drill, "STABLE_SECONDS", 0)
    monkeypatch.setattr(drill, "LAB_SECONDS", 0)
    monkeypatch.setattr(drill, "failed_checks", lambda *_: [])
    guard = Guard(RUN.workspace, tmp_path / "log")
    settings: Any = None
    result = drill.run_drill(RUN, drill_named("database/main/network-slow"), guard, settings)
    assert result.is_repaired == (not problems)
    assert result.verdict == (IMPOSSIBLE if kind is ImpossibleFaultError and not problems else FAILED)
    assert any("b does not answer" in reason for reason in result.reasons) == bool(problems)


def test_the_cluster_is_verified_even_if_the_last_fault_is_impossible(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill, "wait_until_healthy", lambda *_: (0.0, []))
    monkeypatch.setattr(drill, "failed_checks", lambda *_: ["a: check failed"])
    guard: Any = SimpleNamespace(new_failures=list)
    arguments = (
        RUN,
        drill_named("database/main/network-slow"),
        guard,
        ImpossibleFaultError("no", where="a", why="no netem"),
    )
    assert drill.not_injected_result(*arguments, is_last=False).verdict == IMPOSSIBLE
    assert drill.not_injected_result(*arguments, is_last=True).reasons == ["a: check failed"]


def test_no_fault_is_injected_on_the_node_that_runs_the_clients(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cause, "gather", lambda *_: {"databases": {"main": {"primary": "b"}}})
    settings: Any = SimpleNamespace(clients_on=SimpleNamespace(name="b"), seconds=1, node=None)
    breakage: Any = None
    for name, method in (("node-killed", cause.inject_one_by_one), ("all-nodes-killed", cause.inject_on_all)):
        with pytest.raises(ImpossibleFaultError) as caught:
            method(RUN, drill_named(f"database/main/{name}"), breakage, settings)
        assert "the clients run on b" in caught.value.why


def test_all_nodes_lose_power_at_the_same_time(monkeypatch: pytest.MonkeyPatch) -> None:
    """The fault is injected on all nodes in parallel.

    Injecting it node by node would be too slow, because a connection to a dead machine takes long to close.
    """
    from threading import Barrier

    barrier = Barrier(3, timeout=10)

    def add(*_: object) -> float:
        return 100.0 + barrier.wait()

    breakage: Any = SimpleNamespace(add=add)
    settings: Any = SimpleNamespace(clients_on=None, seconds=1)
    monkeypatch.setattr(cause, "Victim", lambda *_: None)
    start_times = cause.inject_on_all(RUN, drill_named("database/main/all-nodes-killed"), breakage, settings)
    assert set(start_times) == {"a", "b", "c"}


@pytest.mark.parametrize(("unhealed", "is_healthy"), [([9, 9, 5, 5, 0, 0], True), ([9, 9, 5, 5, 5, 5], False)])
def test_a_drill_waits_beyond_its_limit_while_files_heal(
    unhealed: list[int],
    is_healthy: bool,
    monkeypatch: pytest.MonkeyPatch,  # noqa: FBT001
) -> None:
    counts = iter(unhealed)
    monkeypatch.setattr(drill, "wait_until_healthy", lambda *_: (1.0, ["unhealed"] * bool(next(counts))))
    monkeypatch.setattr(drill, "copy_backlog", lambda *_: next(counts))
    monkeypatch.setattr(drill, "clients_for", lambda *_: [])
    monkeypatch.setattr(drill, "NodeSampler", lambda _: nullcontext(SimpleNamespace(samples={})))
    monkeypatch.setattr(drill, "inject_fault", lambda *_: cause.InjectedFault(["a"], 0, 1, ""))
    monkeypatch.setattr(drill, "WARM_UP_SECONDS", 0)
    guard: Any = SimpleNamespace(new_failures=list)
    observed = drill.observe(
        RUN, drill_named("database/main/node-killed"), guard, cause.Settings(1, Random()), HEALTHY
    )
    assert (not observed.problems, list(counts)) == (is_healthy, [])
