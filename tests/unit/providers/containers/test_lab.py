"""`cluster up` needs consent to delete a lab node that has run at least once. The container engine is faked."""

from collections.abc import Sequence
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from threading import Event
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers import image, lab, network, plan
from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.providers.containers.engine import DEAD, Container, Engine
from cluster_cli.providers.containers.engine_differences import PODMAN
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.providers.containers.plan import LabNode
from cluster_cli.providers.interface import NodesWithDataError

SUBNET = IPv4Network("10.89.9.0/24")
NODES = [LabNode("db1", IPv4Address("10.89.9.11"))]


class NodeStartedError(Exception):
    """Stops the test as soon as the node is started or created."""


class StoppedEngine(Engine):
    """An engine with one stopped container. It records the containers that are removed."""

    def __init__(self, topology: Path, state: str, networks: Sequence[str], starts: bool) -> None:
        super().__init__(PODMAN)
        labels = {
            plan.NODE_LABEL: "db1",
            plan.ADDRESS_LABEL: "10.89.9.11",
            plan.IMAGE_LABEL: "old",
            plan.TOPOLOGY_LABEL: str(topology),
        }
        self.container, self.starts = Container("shop-db1", state, labels, tuple(networks)), starts
        self.removed: list[str] = []

    def containers(self, *_: Any) -> list[Container]:
        return [self.container]

    def run_unchecked(self, *args: str, **_: Any) -> ProcessResult:
        return ProcessResult(list(args), 0 if self.starts else 125, "", "address in use")

    def remove(self, containers: Sequence[str]) -> None:
        self.removed += containers

    def run_node(self, *_: Any) -> None:
        raise NodeStartedError


@pytest.fixture(autouse=True)
def replaced(monkeypatch: pytest.MonkeyPatch) -> None:
    def started(*_: Any) -> None:
        raise NodeStartedError

    monkeypatch.setattr(image, "ensure_image", lambda *_: None)
    monkeypatch.setattr(lab, "prepare_node", started)
    bridge = network.Bridge("net", (str(SUBNET),))
    monkeypatch.setattr(network, "find_networks", lambda *_: {"cluster": bridge})
    monkeypatch.setattr(network, "remove_networks", lambda *_: [])
    monkeypatch.setattr(network, "create_networks", lambda *_, **__: {"cluster": bridge})


def up(engine: Engine, topology: Path, subnet: IPv4Network = SUBNET, *, may_delete: bool = False) -> None:
    shop = Lab("shop", engine, {"cluster": subnet}, str(topology))
    shop.up(NODES, "admin", "key", lambda *_: None, may_delete=may_delete)


@pytest.mark.parametrize("moved", [True, False])
def test_a_stopped_node_starts_with_its_old_image_even_if_the_topology_was_moved(
    tmp_path: Path, moved: bool
) -> None:
    engine = StoppedEngine(tmp_path / ("old" if moved else "topology.yml"), "exited", ["net"], starts=True)
    with pytest.raises(NodeStartedError):
        up(engine, tmp_path / "topology.yml")
    assert engine.removed == []


@pytest.mark.parametrize("cause", ["other topology", "subnet", "network", "dead"])
def test_a_node_that_must_be_created_again_needs_consent(tmp_path: Path, cause: str) -> None:
    (other := tmp_path / "other.yml").touch()
    topology = tmp_path / "topology.yml"
    engine = StoppedEngine(
        other if cause == "other topology" else topology,
        DEAD if cause == "dead" else "exited",
        [] if cause == "network" else ["net"],
        starts=True,
    )
    subnet = IPv4Network("10.89.8.0/23") if cause == "subnet" else SUBNET
    with pytest.raises(NodesWithDataError, match="db1") as caught:
        up(engine, topology, subnet)
    assert "--remove-nodes" in caught.value.hint
    assert engine.removed == []
    with pytest.raises(NodeStartedError):
        up(engine, topology, subnet, may_delete=True)
    assert engine.removed == ["shop-db1"]


@pytest.mark.parametrize("may_delete", [True, False])
def test_a_node_that_does_not_start_is_kept(tmp_path: Path, may_delete: bool) -> None:
    engine = StoppedEngine(tmp_path / "topology.yml", "exited", ["net"], starts=False)
    with pytest.raises(ClusterError, match="address in use") as caught:
        up(engine, tmp_path / "topology.yml", may_delete=may_delete)
    assert "cluster node replace db1" in caught.value.hint
    assert engine.removed == []


def test_a_node_that_never_ran_is_created_again(tmp_path: Path) -> None:
    engine = StoppedEngine(tmp_path / "topology.yml", plan.NEVER_STARTED, ["net"], starts=False)
    with pytest.raises(NodeStartedError):
        up(engine, tmp_path / "topology.yml")
    assert engine.removed == ["shop-db1"]


def test_down_keeps_the_stopped_lab_of_another_topology(tmp_path: Path) -> None:
    (tmp_path / "other.yml").touch()
    engine = StoppedEngine(tmp_path / "other.yml", "exited", ["net"], starts=True)
    with pytest.raises(ClusterError, match="another lab named shop exists"):
        Lab("shop", engine, {"cluster": SUBNET}, str(tmp_path / "topology.yml")).down(lambda *_: None)
    assert engine.removed == []


def test_an_unrelated_container_with_the_name_of_a_node_is_kept(tmp_path: Path, monkeypatch) -> None:
    def name_in_use(*_: Any) -> None:
        raise ClusterError("the name is already in use")

    engine, commands = StoppedEngine(tmp_path, "running", [], starts=True), []
    monkeypatch.setattr(engine, "containers", lambda *_: [])  # the container lacks the lab's label
    monkeypatch.setattr(engine, "run_node", name_in_use)
    monkeypatch.setattr(engine, "node_flags", lambda **_: [])
    monkeypatch.setattr(engine, "run_unchecked", lambda *args, **_: commands.append(args[0]))
    with pytest.raises(ClusterError, match="already in use"):
        up(engine, tmp_path / "topology.yml")
    assert "rm" not in commands


def test_progress_names_only_the_node_that_is_still_starting(monkeypatch):
    monkeypatch.setattr(lab, "PROGRESS_SECONDS", 0.01)
    named = Event()

    def notify(_node, text):
        if text == "waiting for db1":
            named.set()

    nodes = [*NODES, LabNode("db2", IPv4Address("10.89.9.12"))]
    lab._on_all(nodes, lambda node: node.name == "db2" or named.wait(10), notify)
    assert named.is_set()
