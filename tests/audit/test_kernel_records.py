"""Tests the rules of the `audit` role in a virtual machine, because containers have no audit subsystem."""

import base64
import os
from collections.abc import Iterator

import pytest

from tests.audit.image import ensure_image
from tests.audit.machine import Machine, missing_requirements
from tests.e2e.support.command import CHECKOUT, wait_for

RULES = CHECKOUT / "roles/audit/files/cluster.rules"
RULES_PATH = "/etc/audit/rules.d/50-cluster.rules"
CREATE_SUDO_USER = """
useradd --create-home --shell /bin/bash person
install -d -m 700 -o person /home/person/.ssh
install -m 600 -o person /root/.ssh/authorized_keys /home/person/.ssh/
echo 'person ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/person
mkdir -p /etc/cluster /var/lib/cluster
"""


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    """Run a machine with an account that may use sudo."""
    if unmet := missing_requirements():
        assert os.environ.get("CI") != "true", f"the test machine cannot start without {unmet}"
        pytest.skip(f"this needs {unmet}")
    vm = Machine(ensure_image(), tmp_path_factory.mktemp("kernel"), "cluster-kernel")
    vm.create_network()
    try:
        vm.power_on()
        vm.ssh(CREATE_SUDO_USER)
        yield vm
    finally:
        vm.power_off()
        vm.remove_network()


def audit_records(machine: Machine, key: str) -> str:
    """Return the kernel's audit records that are tagged with `key`."""
    return machine.ssh(f"ausearch --input-logs -k {key} -i 2>/dev/null", check=False)


def test_the_rules_load(machine: Machine) -> None:
    text = base64.b64encode(RULES.read_bytes()).decode()
    machine.ssh(f"echo {text} | base64 -d > {RULES_PATH}; augenrules --load")
    loaded = machine.ssh("auditctl -l").splitlines()
    declared = [line for line in RULES.read_text().splitlines() if line.startswith(("-a", "-w"))]
    assert len(loaded) == len(declared), loaded
    assert "No change" in machine.ssh("augenrules --load 2>&1"), (
        "the second `augenrules --load` did not report that the rules are unchanged"
    )


def test_root_commands_are_recorded_with_the_login_name(machine: Machine) -> None:
    as_person = "ssh -o StrictHostKeyChecking=no -o LogLevel=ERROR -i /root/key person@localhost"
    machine.ssh(
        f"echo {base64.b64encode(machine.key.read_bytes()).decode()} | base64 -d > /root/key; chmod 600 /root/key"
    )
    machine.ssh(f"{as_person} sudo -n touch /etc/cluster/by-person")
    wait_for(
        "the audit record of the command that was run with sudo",
        lambda: "by-person" in audit_records(machine, "people-as-root"),
        30,
        every=1,
    )
    assert "auid=person" in audit_records(machine, "people-as-root")
    assert "by-person" in audit_records(machine, "cluster")


@pytest.mark.parametrize(
    ("key", "command"),
    [
        ("accounts", "touch /etc/sudoers.d/more"),
        ("ssh", "touch /etc/ssh/sshd_config.d/more.conf"),
        ("audit", "touch /etc/rsyslog.d/more.conf"),
        ("modules", "modprobe dummy"),
        ("time", "date -s +1sec"),
    ],
)
def test_a_change_is_recorded(machine: Machine, key: str, command: str) -> None:
    machine.ssh(command)
    wait_for(
        f"an audit record with the key {key}",
        lambda: audit_records(machine, key).count("type=SYSCALL") > 0,
        30,
        every=1,
    )
