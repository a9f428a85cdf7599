"""Faults of `cluster drill` that containers cannot simulate: power loss, wrong clock, full disk, packet delay."""

import json
import os
import time
from collections.abc import Iterator

import pytest

from cluster_cli.base.node_programs import files_of
from cluster_cli.operations.drills.node_fault import START
from tests.audit.image import image
from tests.audit.machine import MANAGEMENT, Machine, missing
from tests.e2e.support.command import wait_for

SECONDS = 20
LOGIN = {"control": MANAGEMENT, "own": "10.89.134.31", "ssh_port": 22}
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"
FREE = "stat -f -c %a /var/tmp"


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    if lacks := missing():
        assert os.environ.get("CI") != "true", f"this needs {lacks}"
        pytest.skip(f"this needs {lacks}")
    found = Machine(image(), tmp_path_factory.mktemp("machine"), "cluster-drill")
    found.plug()
    found.power_on()
    try:
        yield found
    finally:
        found.power_off()
        found.unplug()


def break_it(machine: Machine, fault: str, **more: object) -> str:
    """Cause a fault, and return the output."""
    request = {"fault": fault, "seconds": SECONDS, "lab": False, **LOGIN, **more}
    program = START.format(given=json.dumps({"files": files_of("drill.fault"), "request": request, "limit": 60}))
    quoted = program.replace("'", "'\\''")
    return machine.ssh(f"python3 -I -c '{quoted}'", check=False)


def ended(machine: Machine) -> bool:
    """Return whether the fault is over, and has left nothing."""
    return machine.ssh("systemctl is-active cluster-drill; ls -d /run/cluster-drill", check=False) == "inactive"


def test_a_filled_disk_is_freed_afterwards(machine: Machine) -> None:
    assert break_it(machine, "fill", path="/var/tmp")
    assert int(machine.ssh(FREE)) < 1000
    wait_for("the end", lambda: ended(machine), 4 * SECONDS, every=1)
    assert int(machine.ssh(FREE)) > 10_000


def test_a_wrong_clock_is_corrected(machine: Machine) -> None:
    def offset() -> float:
        return float(machine.ssh("date +%s")) - time.time()

    before = offset()
    assert break_it(machine, "clock")
    assert offset() - before > 3000
    wait_for("the end", lambda: ended(machine), 4 * SECONDS, every=1)
    assert abs(offset() - before) < 10


def test_a_machine_without_network_accepts_logins(machine: Machine) -> None:
    assert break_it(machine, "cut")
    assert "cluster_drill" in machine.ssh("nft list tables")
    wait_for("the end", lambda: ended(machine), 4 * SECONDS, every=1)
    assert "cluster_drill" not in machine.ssh("nft list tables")


def test_the_packet_delay_is_removed_afterwards(machine: Machine) -> None:
    assert break_it(machine, "delay", milliseconds=100)
    assert "netem" in machine.ssh("tc qdisc show")
    wait_for("the end", lambda: ended(machine), 4 * SECONDS, every=1)
    assert "netem" not in machine.ssh("tc qdisc show")


def test_a_machine_without_power_boots_again(machine: Machine) -> None:
    before = machine.ssh(BOOT_ID)
    break_it(machine, "power")
    wait_for("another boot", lambda: machine.ssh(BOOT_ID, check=False) not in ("", before), 300, every=2)
    assert ended(machine)
