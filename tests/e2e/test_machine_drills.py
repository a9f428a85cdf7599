"""`cluster drill` in a virtual machine, with faults that containers cannot have. `make drill` runs this module.

The cluster has one node, so these tests only show that each fault begins and ends. They cannot show a takeover.
"""

import os
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from ipaddress import ip_network
from typing import Any

import pytest

from tests.audit.image import ensure_image
from tests.audit.machine import MANAGEMENT, Machine, booted_machine

from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.drills import FAULT_LEFTOVERS

pytestmark = only_in_drills

PACKAGES = (
    "apparmor",
    "chrony",
    "libpam-passwdqc",
    "locales",
    "nginx-light",
    "openssh-client",
    "tzdata",
    "unattended-upgrades",
)
# Disable the services, because `cluster up` refuses to replace services in use. Unmask the timers that `up` needs.
IMAGE_SETUP = "systemctl disable chrony nginx auditd\nsystemctl unmask apt-daily.timer apt-daily-upgrade.timer\n"
TOPOLOGY = """
name: e2e-machine
network: {{subnet: {subnet}}}
ssh: {{user: root, sudo: false, key: {key}}}
firewall: {{rollback: 300s}}
system: {{sysctl: {{kernel.randomize_va_space: 0}}}} # lets QEMU reuse translated code: 40 % less work
nodes: {{machine: {{address: 10.89.134.31}}}}
time: {{servers: [machine], upstream: []}}
slo: {{outage: 10m, failed_requests: 100}}
{service}
"""
# The machine runs only one of these services at a time. With both, it would have to collect the web server's
# access log, and it is too slow for that.
WEB, LOGS = "web: {shop: {nodes: [machine]}}", "logs: {nodes: [machine], queue: 64m}"
TIMEOUT = 1800  # seconds per command; the limit is high because the emulated machine is slow
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"
FREE_BLOCKS = "stat -f -c %a /var/log/cluster"  # in blocks
# Starts a unit that leaves a file when it is stopped. Unsaved data would be no such proof of a power cut, because
# the kernel may write it at any time.
NOTE_SHUTDOWN = (
    "systemd-run --unit=note-shutdown --remain-after-exit "
    "--property=ExecStop='/bin/sh -c \"touch /var/tmp/stopped; sync\"' /bin/true"
)


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    with booted_machine(
        lambda: ensure_image("drills", PACKAGES, IMAGE_SETUP), tmp_path_factory.mktemp("machine"), "cluster-drill"
    ) as vm:
        apply_service(vm, WEB)
        yield vm


def apply_service(machine: Machine, service: str) -> None:
    """Run `cluster up` with `service` as the only service of the machine."""
    subnet = ip_network(f"{MANAGEMENT}/24", strict=False)
    (machine.folder / "topology.yml").write_text(TOPOLOGY.format(subnet=subnet, key=machine.key, service=service))
    done = machine.cluster("up", machine.folder, "--no-verify", "--yes", "--plain", seconds=TIMEOUT)
    assert done.code == 0, done


def drill(machine: Machine, name: str, has_fault: Callable[[], object], verdict: str = "passed") -> dict[str, Any]:
    """Run a drill, wait until `has_fault` confirms its fault on the machine, and return the drill's result."""
    args = ("drill", name, "-C", machine.folder, "--seconds", "45", "--force", "--yes", "--plain", "-o", "json")
    with ThreadPoolExecutor(1) as pool:
        future = pool.submit(machine.cluster, *args, seconds=TIMEOUT)
        wait_for("the fault", lambda: future.done() or has_fault(), TIMEOUT, every=2)
        assert not future.done(), f"the machine did not have the fault: {future.result()}"
        done = future.result()
    row: dict[str, Any] = done.json["drills"][0]
    assert row["verdict"] == verdict, done
    assert machine.ssh(FAULT_LEFTOVERS) == ""
    outage, healthy = max((client["outage"] for client in row["clients"]), default=0), row["moments"]["healthy"]
    print(f"{name}: longest outage {outage:g} s, healthy after {healthy:g} s (load {os.getloadavg()[0]:.0f})")
    return row


def test_a_wrong_clock_is_corrected(machine: Machine) -> None:
    def offset() -> float:
        return float(machine.ssh("date +%s")) - time.time()

    before = offset()
    row = drill(machine, "web/shop/clock-wrong", lambda: offset() - before > 3500)
    assert abs(offset() - before) < 10
    assert 45 <= row["moments"]["ended"] < 60  # by the clock of the control machine


def test_the_kernel_delays_packets(machine: Machine) -> None:
    drill(machine, "web/shop/network-slow", lambda: "netem" in machine.ssh("tc qdisc show"))


def test_a_machine_without_network_accepts_logins(machine: Machine) -> None:
    row = drill(machine, "web/shop/node-cut-off", lambda: "cluster_drill" in machine.ssh("nft list tables"))
    assert row["clients"][0]["outage"] > 40


def test_a_power_cut_skips_the_shutdown_and_the_machine_boots_again(machine: Machine) -> None:
    before = machine.ssh(BOOT_ID)
    machine.ssh(f"{NOTE_SHUTDOWN} && sleep 5 && systemctl stop note-shutdown && rm /var/tmp/stopped")  # it works
    machine.ssh(f"sync; {NOTE_SHUTDOWN}")
    row = drill(machine, "web/shop/node-killed", lambda: machine.ssh(BOOT_ID, check=False) not in ("", before))
    machine.ssh("test ! -e /var/tmp/stopped")
    console = (machine.folder / "console").read_text(errors="replace")
    assert "sysrq: Resetting" in console
    assert "Emergency Sync" not in console
    assert row["clients"][0]["outage"] > 1


def test_a_full_disk_is_freed(machine: Machine) -> None:
    machine.ssh("systemctl disable --now nginx")
    machine.ssh("journalctl --rotate --vacuum-time=1s")  # otherwise, sending old records would take minutes
    apply_service(machine, LOGS)
    # The verdict is "unmeasured" because the test client of logs needs a second node.
    drill(machine, "logs/receivers/disk-full", lambda: int(machine.ssh(FREE_BLOCKS)) == 0, verdict="unmeasured")
    assert int(machine.ssh(FREE_BLOCKS)) > 10_000
