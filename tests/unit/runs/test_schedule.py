"""Independent stages run in parallel if they have no node in common."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.contract.host import Host
from cluster_cli.operations.existing.inspection import Inspection
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import STAGES, Stage
from cluster_cli.runs.schedule import has_core_per_node, schedule

APP = Stage("app", "", ("app",), file=Path("app.yml"))
QUEUE = Stage("queue", "", ("queue",), independent=True, needs=("database",))
KNOWN = {stage.name: stage for stage in (*STAGES, APP, QUEUE)}


def describe_schedule(nodes: dict[str, str], *, parallel: bool = True) -> list[str]:
    """Return the batches, with "|" between processes. `nodes` has the nodes of each stage, one letter per node."""
    hosts = tuple(
        Host(node, "", tuple(KNOWN[stage].roles[-1] for stage in nodes if node in nodes[stage]), {})
        for node in "abcd"
    )
    batches = schedule([KNOWN[name] for name in nodes], Inventory("shop", hosts), parallel=parallel)
    return [" | ".join(" ".join(stage.name for stage in process) for process in batch) for batch in batches]


@pytest.mark.parametrize(
    ("nodes", "expected"),
    [
        ({"base": "abc", "database": "a", "caches": "b", "web": "c"}, ["base", "database | caches", "web"]),
        ({"base": "ab", "database": "a", "web": "b"}, ["base database web"]),
        ({"base": "abc", "database": "ab", "caches": "bc", "web": "c"}, ["base database caches web"]),
        ({"coordination": "a", "database": "b", "caches": "a"}, ["database | coordination caches"]),
        (
            {"coordination": "a", "database": "b", "caches": "a", "shares": "ab"},
            ["coordination database caches shares"],
        ),
        ({"database": "a", "sites": "a", "caches": "b", "shares": "c"}, ["database sites", "caches | shares"]),
        ({"database": "a", "app": "c", "caches": "b"}, ["database", "app", "caches"]),
    ],
    ids=["separate nodes", "one stage", "common node", "two of three", "joined later", "sites", "user playbook"],
)
def test_batches(nodes: dict[str, str], expected: list[str]) -> None:
    assert describe_schedule(nodes) == expected


def test_a_stage_follows_the_stages_that_it_needs() -> None:
    assert describe_schedule({"database": "a", "caches": "b", "queue": "c"}) == ["caches | database queue"]
    for index, stage in enumerate(STAGES):
        assert set(stage.needs) <= {earlier.name for earlier in STAGES[:index]}, stage.name


def test_stages_share_one_process_unless_parallel_stages_are_allowed() -> None:
    assert describe_schedule({"database": "a", "caches": "b"}, parallel=False) == ["database caches"]


@pytest.mark.parametrize(("is_local", "cores", "expected"), [(False, 2, True), (True, 2, False), (True, 3, True)])
def test_only_lab_nodes_share_the_cores(is_local, cores, expected, monkeypatch) -> None:
    monkeypatch.setattr("os.sched_getaffinity", lambda _: set(range(cores)))
    assert (
        has_core_per_node(SimpleNamespace(traits=SimpleNamespace(on_this_machine=is_local), nodes=["a", "b", "c"]))
        is expected
    )


def test_an_earlier_run_or_existing_services_or_data_count_as_use() -> None:
    new = {"a": {"new": True}}
    assert Inspection(states=new).all_unused
    assert not Inspection(states=new | {"b": {"new": False}}).all_unused
    assert not Inspection(states=new, replaced=("redis",)).all_unused
    assert not Inspection(states=new, initial_data=("main",)).all_unused
