"""`cluster drill` refuses conflicting options before it acts, and chooses different random drills each time.

A drill injects a fault into a service to test its failover.
"""

import json
from collections.abc import Sequence
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.operations.drills import catalogue, consent
from cluster_cli.operations.drills.catalogue import Drill
from tests.unit.providers.fake import Hypervisor

TOPOLOGY = """
name: shop
provider: podman
network: {subnet: 10.89.40.0/24}
nodes: {a: {}, b: {}, c: {}}
databases: {main: {nodes: [a, b, c]}}
"""
pytestmark = pytest.mark.usefixtures("hypervisor")


@pytest.fixture(autouse=True)
def folder(tmp_path: Path) -> Path:
    """Write a topology file. The lab is down, so no drill starts."""
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    return tmp_path


def drill(folder: Path, *args: str) -> Result:
    return CliRunner().invoke(cluster, ["drill", "-C", str(folder), *args], obj=Session())


def test_the_list_says_why_a_drill_cannot_run(folder: Path) -> None:
    rows = {row["drill"]: row for row in json.loads(drill(folder, "-o", "json").output)["drills"]}
    assert "the service is down" in rows["database/main/all-nodes-killed"]["needs_force"]
    assert "share the clock" in rows["database/main/clock-wrong"]["impossible"]


def test_a_node_limits_the_drills_to_its_services(folder: Path) -> None:
    (folder / "topology.yml").write_text(
        TOPOLOGY.replace("c: {}", "c: {}, d: {}, e: {}") + "web: {shop: {nodes: [d]}}"
    )
    rows = json.loads(drill(folder, "--node", "d", "-o", "json").output)["drills"]
    assert {row["drill"].rpartition("/")[0] for row in rows} == {"web/shop"}
    assert "d is not a node of database/main" in str(drill(folder, "database/main", "--node", "d").exception)
    assert "no drill can target e" in str(drill(folder, "--all", "--node", "e").exception)


@pytest.mark.parametrize("words", [("--all", "--random", "3"), ("database/main", "--all")])
def test_only_one_choice_is_accepted(folder: Path, words: tuple[str, ...]) -> None:
    result = drill(folder, *words)
    assert isinstance(result.exception, ClusterError)
    assert "use only one of" in result.exception.what


@pytest.mark.parametrize(("words", "expected"), [((), "not healthy"), (("--force",), "confirmation")])
def test_an_unhealthy_cluster_needs_force(
    folder: Path, words: tuple[str, ...], expected: str, hypervisor: Hypervisor, monkeypatch: pytest.MonkeyPatch
) -> None:
    def confirm(*_: object, **__: object) -> None:
        raise ClusterError("the drill got as far as the confirmation")

    hypervisor.states["a"] = "running"
    monkeypatch.setattr(consent, "gather", lambda *_: {"problems": ["b is unreachable"], "nodes": {}})
    monkeypatch.setattr("cluster_cli.operations.drills.request.confirm_drills", confirm)
    assert expected in str(drill(folder, "database/main/node-killed", *words).exception)


def test_even_force_does_not_hide_the_data_of_an_unhealthy_cluster(
    folder: Path, hypervisor: Hypervisor, monkeypatch: pytest.MonkeyPatch
) -> None:
    hypervisor.states["a"] = "running"
    monkeypatch.setattr(consent, "gather", lambda *_: {"problems": ["b is unreachable"], "nodes": {}})
    error = drill(folder, "database/main/data-lost", "--force").exception
    assert isinstance(error, ClusterError)
    assert error.why == "b is unreachable"
    assert "--force" not in error.hint


def test_random_drills_differ_without_a_seed(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    seeds: list[int] = []

    def fake_draw(drills: Sequence[Drill], _number: int, seed: int) -> list[Drill]:
        seeds.append(seed)
        return [drill for drill in drills if drill.runs_by_default]

    monkeypatch.setattr(catalogue, "random_drills", fake_draw)
    for args in ((), (), ("--seed", "7")):
        assert "is down" in str(drill(folder, "--random", "3", *args).exception)
    assert seeds[0] != seeds[1]
    assert seeds[2] == 7
