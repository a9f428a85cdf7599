"""A provider that creates production machines works without a change elsewhere, and is not taken for a lab."""

import json
from dataclasses import replace
from ipaddress import IPv4Address
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.operations import apply
from cluster_cli.operations.drills import consent, node_fault, undo
from cluster_cli.providers.lifecycle import start_nodes
from cluster_cli.providers.traits import PROVIDERS
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.backup.own_files import extra_copy_nodes
from tests.unit.fake_caller import FakeCaller
from tests.unit.providers.fake import HOST_KEY, Hypervisor

TOPOLOGY = """name: shop
provider: {provider}
network: {{subnet: 10.0.0.0/24}}
nodes: {{a: {{address: 10.0.0.11}}, b: {{address: 10.0.0.12}}, c: {{address: 10.0.0.13}}}}
web: {{shop: {{nodes: [a, b]}}, intern: {{nodes: [c]}}}}
"""
PRODUCTION, LAB = "docker", "podman"  # see the fixture `hypervisor`
pytestmark = pytest.mark.usefixtures("hypervisor")


def open_workspace(folder: Path, provider: str = PRODUCTION) -> Workspace:
    (folder / "topology.yml").write_text(TOPOLOGY.format(provider=provider))
    return Workspace.open(folder)


@pytest.fixture
def workspace(tmp_path: Path) -> Workspace:
    return open_workspace(tmp_path)


def run(workspace: Workspace, *words: str, typed: str = "") -> Result:
    return CliRunner().invoke(cluster, [*words, "-C", str(workspace.paths.topology)], typed, obj=Session())


def test_plan_shows_the_machines_to_create_and_to_start(workspace: Workspace, hypervisor: Hypervisor) -> None:
    hypervisor.states["b"] = "off"
    changes = json.loads(run(workspace, "plan", "-o", "json").stdout)["changes"]
    assert [change["action"] for change in changes] == ["create node", "start node", "create node"]
    assert hypervisor.states == {"b": "off"}


def test_the_host_keys_of_new_machines_are_stored(workspace: Workspace) -> None:
    start_nodes(workspace, print)
    assert workspace.paths.known_hosts.read_text().count(HOST_KEY) == 3


def test_a_machine_with_another_address_stops_the_run(workspace: Workspace, hypervisor: Hypervisor) -> None:
    hypervisor.addresses["b"] = IPv4Address("10.0.0.99")
    with pytest.raises(ClusterError, match="another address"):
        start_nodes(workspace, print)


@pytest.mark.parametrize(("typed", "left"), [("", ["a"]), ("y\n", ["a"]), ("shop\n", [])])
def test_machines_are_destroyed_only_after_the_name_is_typed(
    workspace: Workspace, hypervisor: Hypervisor, typed: str, left: list[str]
) -> None:
    hypervisor.states["a"] = "running"
    run(workspace, "down", typed=typed)
    assert list(hypervisor.states) == left


@pytest.mark.parametrize(("provider", "protected"), [(PRODUCTION, True), (LAB, False)])
def test_only_production_gets_a_stored_copy_of_the_secrets(tmp_path: Path, provider: str, protected: bool) -> None:
    assert bool(extra_copy_nodes(open_workspace(tmp_path, provider).topology)) is protected


@pytest.mark.parametrize(("answer", "removed"), [("yes", []), ("shop", ["d"])])
def test_a_machine_that_left_the_topology_needs_the_name_too(
    workspace: Workspace, hypervisor: Hypervisor, caller: FakeCaller, answer: str, removed: list[str]
) -> None:
    hypervisor.states["d"], caller.answers = "running", [answer]
    assert apply.nodes_to_remove(workspace, apply.Request()) == removed


def test_a_drill_needs_consent(workspace: Workspace) -> None:
    with pytest.raises(ClusterError, match="nothing was done"):
        consent.confirm_drills(workspace, [], 15, force=False, yes=False)


def test_a_drill_uses_the_power_switch(workspace: Workspace, hypervisor: Hypervisor) -> None:
    node_fault.cut_power(MagicMock(workspace=workspace, host=workspace.host("a")))
    assert hypervisor.states == {"a": "off"}
    undo.undo(workspace, {"what": "start", "node": "a"})
    assert hypervisor.states == {"a": "running"}


def test_a_node_with_its_own_kernel_can_have_a_wrong_clock(tmp_path: Path) -> None:
    mixed = replace(PROVIDERS[LAB], shares_kernel=lambda _topology, node: node != "c")
    PROVIDERS[LAB] = mixed  # the fixture `hypervisor` restores the entry
    drills = json.loads(run(open_workspace(tmp_path, LAB), "drill", "-o", "json").stdout)["drills"]
    impossible = {row["drill"]: bool(row["impossible"]) for row in drills if row["drill"].endswith("clock-wrong")}
    assert impossible == {"web/shop/clock-wrong": True, "web/intern/clock-wrong": False}


@pytest.mark.parametrize(("provider", "checked"), [(PRODUCTION, True), ("existing", False)])
def test_doctor_runs_the_checks_of_the_provider(tmp_path: Path, provider: str, checked: bool) -> None:
    checks = json.loads(run(open_workspace(tmp_path, provider), "doctor", "-o", "json").stdout)["checks"]
    assert {check["name"] for check in checks} & {"hypervisor", "engine"} == ({"hypervisor"} if checked else set())


@pytest.mark.parametrize("verb", ["stop", "start"])
@pytest.mark.parametrize(
    ("provider", "message"), [("existing", "is not a lab"), (PRODUCTION, "is not a lab"), (LAB, "has no nodes")]
)
def test_only_a_lab_that_exists_is_stopped_or_started(
    tmp_path: Path, verb: str, provider: str, message: str
) -> None:
    assert message in str(run(open_workspace(tmp_path, provider), "lab", verb).exception)
