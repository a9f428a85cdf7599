"""Which lab nodes get their own kernel, what runs them, and what a change does to a node that exists."""

import json
from collections.abc import Sequence
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.contract.kernels import CARRIER, KernelNeed
from cluster_cli.contract.service import Cluster, Service
from cluster_cli.providers.containers import plan
from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.providers.containers.engine import Container, Engine
from cluster_cli.providers.containers.engine_differences import PODMAN
from cluster_cli.providers.containers.guests import changes, container
from cluster_cli.providers.containers.guests.container import for_processor
from cluster_cli.providers.containers.guests.files import start
from cluster_cli.providers.containers.guests.guest import Guest, guest_of
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.providers.containers.plan import LabNode
from cluster_cli.providers.interface import NodesWithDataError
from cluster_cli.services import SERVICES
from cluster_cli.services.base.kernel_rules import check_kernels
from cluster_cli.topology.model import Topology

GUEST = Guest(512)
NODE = LabNode("db1", IPv4Address("10.89.9.11"))


def lab_with(node: dict[str, Any], *, firewall: bool = False, needs: Sequence[str] | None = None) -> Cluster:
    """Return a lab with the nodes a and b. With `needs`, a service needs a kernel with these features on a."""
    nodes = {"a": node, "b": {}}
    tree = {"name": "shop", "provider": "podman", "nodes": nodes, "firewall": {"enabled": firewall}}
    declared = [] if needs is None else [KernelNeed("the director", ["a"], tuple(needs))]
    director = Service(name="director", title="Direct", roles=(), kernels=lambda _: declared)
    return Cluster(Topology.model_validate(tree), (*SERVICES, director))


@pytest.mark.parametrize(
    ("cluster", "hypervisor", "reason"),
    [
        (lab_with({"kernel": "own"}), "uml", "KVM is not available"),
        (lab_with({"kernel": "own"}, firewall=True), "tcg", "the firewall needs nftables"),
        (lab_with({"kernel": "own", "cpus": 2}), "tcg", "the node has 2 processors"),
        (lab_with({}, needs=["ip_vs"]), "uml", "KVM is not available"),
        (lab_with({}, needs=["bonding", CARRIER]), "tcg", "the director needs link carrier"),
    ],
)
def test_the_lab_picks_the_kind_of_a_node(cluster: Cluster, hypervisor: str, reason: str) -> None:
    guest = guest_of(cluster, "a")
    assert guest
    assert (guest.hypervisor(has_kvm=False), guest.hypervisor(has_kvm=True)) == (hypervisor, "kvm")
    assert reason in guest.explanation(has_kvm=False)
    assert guest_of(cluster, "b") is None
    assert not list(check_kernels(cluster))


def test_only_a_plain_container_shares_the_kernel() -> None:
    topology = lab_with({"kernel": "own"}, firewall=True).topology
    assert [node for node in topology.nodes if topology.shares_kernel(node)] == ["b"]


def test_a_service_that_needs_a_kernel_allows_disks_and_refuses_a_container() -> None:
    assert not list(check_kernels(lab_with({"disks": {"data": {"size": "1g"}}}, needs=[])))
    [problem] = check_kernels(lab_with({"kernel": "shared"}, needs=[]))
    assert problem.message == "the director needs a node with its own kernel"


@pytest.mark.parametrize(("flags", "expected"), [("fpu vmx sse", True), ("svm", True), ("fpu svm_lock", False)])
def test_kvm_needs_a_flag_of_the_processor(flags: str, expected: bool) -> None:
    assert container.processor_runs_kvm(f"model name\t: vmx\nflags\t\t: {flags}\n") == expected


@pytest.mark.parametrize(("kvm", "devices"), [(False, ["/dev/net/tun"]), (True, ["/dev/net/tun", "/dev/kvm"])])
def test_a_guest_gets_only_the_devices_that_it_needs(kvm: bool, devices: list[str]) -> None:
    flags = container.flags(GUEST, kvm=kvm)
    assert [flag.removeprefix("--device=") for flag in flags if flag.startswith("--device")] == devices
    argv = start.qemu_command(json.loads(replace(GUEST, needs_qemu="yes").settings(has_kvm=kvm)), [], [])
    assert argv[argv.index("-accel") + 1].startswith("kvm" if kvm else "tcg")


def test_a_disk_grows_but_is_never_shrunk_or_deleted(tmp_path: Path) -> None:
    data, logs = start.make_disks(tmp_path, {"data": 2, "logs": 1})
    with data.open("r+b") as disk:
        disk.write(b"rows")
    for size, expected in ((1, 2), (3, 3)):
        assert start.make_disks(tmp_path, {"data": size}) == [data]
        assert (data.stat().st_size, data.read_bytes()[:4]) == (expected * 2**20, b"rows")
    assert logs.exists()


class OneNodeEngine(Engine):
    """An engine with the container of db1 and no networks. Any change fails the test."""

    def __init__(self, topology: Path, state: str, guest: Guest | None) -> None:
        super().__init__(PODMAN)
        labels = {plan.NODE_LABEL: "db1", plan.ADDRESS_LABEL: "10.89.9.11", plan.TOPOLOGY_LABEL: str(topology)}
        labels |= {container.KERNEL_LABEL: container.WITHOUT_KVM} if guest else {}
        self.container, self.guest = Container("shop-db1", state, labels, ("net",)), guest

    def containers(self, *_: Any) -> list[Container]:
        return [self.container]

    def networks(self, *_: Any) -> dict[str, list[str]]:
        return {}

    def enter(self, *_: Any, **__: Any) -> ProcessResult:
        return ProcessResult([], 0, self.guest.settings(has_kvm=False) if self.guest else "", "")

    def argv(self, *args: str) -> list[str]:
        pytest.fail(f"the engine was called: {args}")


@pytest.mark.parametrize(
    ("current", "wanted", "hint"),
    [
        (None, None, ""),
        (GUEST, GUEST, ""),
        (None, GUEST, "cluster node replace db1"),
        (GUEST, None, "cluster node replace db1"),
        (GUEST, replace(GUEST, memory=1024), "cluster lab stop"),
        (GUEST, replace(GUEST, needs_qemu="yes"), "cluster lab stop"),
    ],
)
def test_a_running_node_that_differs_is_reported(
    tmp_path: Path, current: Guest | None, wanted: Guest | None, hint: str
) -> None:
    engine = OneNodeEngine(tmp_path, "running", current)
    error = changes.mismatch(engine, replace(NODE, guest=wanted), engine.container)
    assert bool(error) == bool(hint)
    assert not error or hint in error.hint


@pytest.mark.skipif(bool(container.host_obstacle()), reason="this machine cannot run guests")
@pytest.mark.parametrize(("current", "wanted"), [(None, GUEST), (GUEST, None)])
def test_a_stopped_node_changes_its_kind_only_with_consent(
    tmp_path: Path, current: Guest | None, wanted: Guest | None
) -> None:
    engine = OneNodeEngine(tmp_path, "exited", current)
    lab = Lab("shop", engine, {"cluster": IPv4Network("10.89.9.0/24")}, str(tmp_path))
    with pytest.raises(NodesWithDataError) as raised:
        lab.up([replace(NODE, guest=wanted)], "admin", "key", lambda *_: None)
    assert "own kernel" in raised.value.why


def test_neighbours_in_user_mode_linux_get_different_processors_of_those_allowed() -> None:
    links = [[start.Link("eth0", "", f"192.0.2.{host}/24")] for host in (11, 12)]
    assert {start.processor_for(row, {4, 6}) for row in links} == {4, 6}


@pytest.mark.parametrize(("flags", "hypervisor"), [("fpu avx2", "uml"), ("fpu amx_tile avx2", "tcg")])
def test_a_processor_with_amx_needs_qemu(flags: str, hypervisor: str) -> None:
    assert for_processor(GUEST, f"processor: 0\nflags\t: {flags}\n").hypervisor(has_kvm=False) == hypervisor
