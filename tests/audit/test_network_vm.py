"""Tests the `network` role in a virtual machine: bonds, VLANs, routes, and the rollback of changes.

These tests need a virtual machine, because containers have no bonds or VLANs, cannot lose power, and do not boot
a kernel.
"""

import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.audit.image import ensure_image
from tests.audit.machine import Machine, long_timeout_env, missing_requirements
from tests.audit.tagged import resolve_over_vlan
from tests.e2e.support.command import CLUSTER, Done, wait_for

TOPOLOGY = """
name: audit-network
network: {{subnet: 10.89.124.0/24}}
networks:
  management: {{subnet: 10.89.134.0/24}}
  storage: {{subnet: 10.89.144.0/24}}
ssh: {{user: root, sudo: false, key: {key}}}
firewall: {{rollback: {rollback}}}
nodes:
  machine:
    address: 10.89.124.31
    addresses: {{management: 10.89.134.31, storage: 10.89.144.31}}
    take_over: {take_over}
    interfaces:
      bond0: {{bond: [enp0s5, enp0s6], network: cluster}}
      bond0.20: {{vlan: 20, link: bond0, network: storage}}
      {management}
    routes:
      - {{to: 10.99.0.0/24, via: 10.89.124.1}}
"""
WORKING_INTERFACE = "enp0s4: {network: management}"
BLOCKING_INTERFACE = (
    "enp0s4: {}\n      tagged: {vlan: 99, link: enp0s4, network: management}"  # nothing responds in this VLAN
)
ROUTED_ADDRESS = "10.99.0.1"
SHOW_NETWORK = "ip -brief -4 address | awk '{print $1, $3}' | sort; md5sum /etc/systemd/network/*"


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    """Run a newly installed machine, on which ifupdown manages the first interface."""
    if unmet := missing_requirements():
        assert os.environ.get("CI") != "true", f"the test machine cannot start without {unmet}"
        pytest.skip(f"this needs {unmet}")
    vm = Machine(ensure_image(), tmp_path_factory.mktemp("machine"))
    vm.create_network()
    vm.run_in_namespace("ip", "address", "add", f"{ROUTED_ADDRESS}/32", "dev", "brb")
    start_time = time.monotonic()
    vm.power_on()
    print(f"the machine answers {time.monotonic() - start_time:.0f} s after power on")
    try:
        yield vm
    finally:
        vm.power_off()
        vm.remove_network()


def write_topology(
    machine: Machine, *, take_over: bool = True, management: str = WORKING_INTERFACE, rollback: str = "120s"
) -> Path:
    """Write the topology, and return its directory."""
    text = TOPOLOGY.format(
        key=machine.key, rollback=rollback, take_over=str(take_over).lower(), management=management
    )
    (machine.folder / "topology.yml").write_text(text)
    return machine.folder


def run_network_stage(machine: Machine, folder: Path) -> Done:
    """Run only the `network` stage of `cluster up`."""
    return machine.cluster("up", folder, "--only", "network", "--no-verify", "--plain", "-o", "json")


def test_up_fails_and_changes_nothing_if_another_program_manages_an_interface(machine: Machine) -> None:
    before = machine.ssh("ip -brief address; ls -R /etc/systemd/network /etc/network")
    result = run_network_stage(machine, write_topology(machine, take_over=False))
    assert result.code == 1, result
    assert "enp0s4 is managed by ifupdown (see /etc/network/interfaces)" in result.err
    assert "Add `take_over: true`" in result.err
    assert machine.ssh("ip -brief address; ls -R /etc/systemd/network /etc/network") == before


def test_interfaces_are_taken_over_and_verified(machine: Machine) -> None:
    result = run_network_stage(machine, write_topology(machine))
    assert result.code == 0, result
    print(f"bond, VLAN and route set up in {result.seconds:.0f} s")
    verified = machine.cluster("verify", machine.folder, "--role", "network", "-o", "json")
    assert verified.code == 0, verified
    assert verified.json["verify"]["passed"] >= 7


def test_a_second_run_changes_nothing(machine: Machine) -> None:
    result = run_network_stage(machine, machine.folder)
    assert result.code == 0, result
    assert result.json["changed"] == 0


def test_a_bond_survives_the_loss_of_either_cable(machine: Machine) -> None:
    for number in (1, 2):
        machine.set_cable(number, plugged=False)
        elapsed = wait_for(
            "SSH to respond over the bond's remaining cable", lambda: machine.ssh_responds("10.89.124.31"), 30
        )
        active_interface = machine.ssh("cat /sys/class/net/bond0/bonding/active_slave")
        print(f"cable {number} pulled: SSH over the bond answers after {elapsed:.2f} s, by {active_interface}")
        assert active_interface == {1: "enp0s6", 2: "enp0s5"}[number]
        machine.set_cable(number, plugged=True)
        wait_for(
            "the bond to be up", lambda: machine.ssh("cat /sys/class/net/bond0/bonding/mii_status") == "up", 30
        )
        wait_for(
            "both interfaces of the bond to have a carrier",
            lambda: "0" not in machine.ssh("cat /sys/class/net/enp0s[56]/carrier"),
            30,
        )


def test_a_vlan_carries_its_own_traffic_and_no_other(machine: Machine) -> None:
    with machine.namespace():
        reply = resolve_over_vlan("brb", 20, "10.89.144.31", "10.89.144.9")
        other_vlan_reply = resolve_over_vlan("brb", 21, "10.89.144.31", "10.89.144.9", seconds=2)
    assert reply == machine.ssh("cat /sys/class/net/bond0.20/address")
    assert other_vlan_reply == ""


def test_a_static_route_works_and_is_repaired(machine: Machine) -> None:
    assert machine.ssh_responds("10.89.124.31", source=ROUTED_ADDRESS, seconds=10)
    machine.ssh("ip route del 10.99.0.0/24")
    assert not machine.ssh_responds("10.89.124.31", source=ROUTED_ADDRESS)
    result = run_network_stage(machine, machine.folder)
    assert result.code == 0, result
    assert machine.ssh_responds("10.89.124.31", source=ROUTED_ADDRESS, seconds=10)


def test_a_change_that_blocks_ssh_is_rolled_back(machine: Machine) -> None:
    before = machine.ssh(SHOW_NETWORK)
    result = run_network_stage(machine, write_topology(machine, management=BLOCKING_INTERFACE, rollback="20s"))
    assert result.code == 1, result
    assert "blocked this control machine" in result.err
    assert "restored the previous state" in result.err
    assert machine.ssh(SHOW_NETWORK) == before


def test_an_unconfirmed_change_is_rolled_back_after_a_power_loss(machine: Machine) -> None:
    before = machine.ssh(SHOW_NETWORK)
    folder = write_topology(machine, management=BLOCKING_INTERFACE, rollback="300s")
    args = ["ip", "netns", "exec", machine.netns, CLUSTER, "up", folder, "--only", "network", "--plain"]
    process = subprocess.Popen([str(arg) for arg in args], env=long_timeout_env(), start_new_session=True)
    try:
        wait_for("the change to block SSH", lambda: not machine.ssh_responds("10.89.134.31", seconds=3), 300)
        machine.power_off()
    finally:
        os.killpg(process.pid, 9)
        process.wait()
    machine.power_on()
    wait_for(
        "the previous network configuration to be restored",
        lambda: machine.ssh(SHOW_NETWORK, check=False) == before,
        60,
        every=1,
    )
    result = run_network_stage(machine, write_topology(machine))
    assert result.code == 0, result
    assert result.json["changed"] == 0


def test_the_audit_rules_load_in_the_kernel(machine: Machine) -> None:
    path = machine.folder / "topology.yml"
    path.write_text(path.read_text() + "audit: {collectors: [machine]}\n")
    args = ("--only", "certificates", "--only", "audit", "--no-verify", "--plain")
    result = machine.cluster("up", machine.folder, *args)
    assert result.code == 0, result
    assert "enabled 1" in machine.ssh("auditctl -s")
    rules = machine.ssh("auditctl -l")
    assert "/etc/ssh" in rules, rules
    machine.ssh("touch /etc/ssh/sshd_config.d/99-seen.conf && rm /etc/ssh/sshd_config.d/99-seen.conf")
    assert "99-seen.conf" in machine.ssh("ausearch --input-logs -f 99-seen.conf")


def test_the_configuration_survives_a_reboot(machine: Machine) -> None:
    before, rules = machine.ssh(SHOW_NETWORK), machine.ssh("auditctl -l")
    machine.reboot()
    wait_for(
        "the interfaces to be as they were before the reboot",
        lambda: machine.ssh(SHOW_NETWORK, check=False) == before,
        60,
        every=1,
    )
    assert machine.ssh_responds("10.89.124.31", source=ROUTED_ADDRESS, seconds=10)
    assert machine.ssh("auditctl -l") == rules
    verified = machine.cluster("verify", machine.folder, "--role", "network", "-o", "json")
    assert verified.code == 0, verified


def test_down_restores_the_machine(machine: Machine) -> None:
    result = machine.cluster("down", machine.folder, "--yes")
    assert result.code == 0, result
    assert machine.ssh("ls /etc/systemd/network") == ""
    assert "iface enp0s4 inet static" in machine.ssh("cat /etc/network/interfaces")
    machine.reboot()
    assert machine.ssh("ip -brief -4 address show enp0s4 | awk '{print $3}'") == "10.89.134.31/24"
    assert "bond0" not in machine.ssh("ls /sys/class/net")
