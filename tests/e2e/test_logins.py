"""Machines with a past keep their logins, and a change of SSH or sudo that would lock the operator out is undone.

The operator's key is the fourth in the agent. The operator's own ssh configuration leads to n1 through the node
gate, and to n2 through both. It keeps a shared connection to gate open. The machines have strict umasks.
"""

import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from tests.paths import ROOT

from .support import machines
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

SUBNET = "10.89.234.0/24"
SSH_CONFIG = """Host bastion
  HostName {gate}
  ControlMaster auto
  ControlPath ~/.ssh/shared
  ControlPersist 600
Host {n1}
  ProxyJump bastion
Host {n2}
  User root
  ProxyCommand ssh -W %h:%p {n1}
Host {gate} {n2}
  RequestTTY yes
  RemoteCommand tmux new -A -s main
Host *
  User admin
  BatchMode yes
  StrictHostKeyChecking accept-new
"""
PAST = {
    "gate": "echo 'Defaults umask=0077' >/etc/sudoers.d/50-umask; install -d -m 700 /etc/cluster",
    "n1": r"""set -e; echo 'session optional pam_umask.so umask=0077' >>/etc/pam.d/common-session-noninteractive
groupadd sftponly; useradd -m -g sftponly -s /usr/sbin/nologin upload; echo upload:trial-Pass-1 | chpasswd
printf "%s\n" "PasswordAuthentication no" "Match Group sftponly" "ForceCommand internal-sftp" \
  "PasswordAuthentication yes" >>/etc/ssh/sshd_config; systemctl reload ssh""",
    "n2": "install -D -m 600 /home/admin/.ssh/authorized_keys /root/.ssh/authorized_keys",
}
SETTINGS, TOKEN = "/etc/ssh/sshd_config.d/00-cluster.conf", "/var/lib/cluster/logins/armed"


@dataclass(frozen=True)
class Office:
    """The machines, and the directory with the operator's topology, agent and ~/.ssh."""

    machines: machines.Machines
    folder: Path

    def start(self, *args: str) -> subprocess.Popen[str]:
        """Start a command as the operator, whose ~/.ssh is mounted for this command only."""
        script = f'mount --bind {self.folder}/ssh ~/.ssh && exec "$@"'
        path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
        return subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", script, "sh", *args],
            env=os.environ | {"SSH_AUTH_SOCK": f"{self.folder}/agent", "PATH": path},
            cwd=ROOT,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def run(self, *args: str) -> subprocess.CompletedProcess[str]:
        """Run a command as the operator."""
        process = self.start(*args)
        out, err = process.communicate(timeout=900)
        return subprocess.CompletedProcess(args, process.returncode, out, err)

    def cluster(self, verb: str, *args: str) -> subprocess.CompletedProcess[str]:
        """Run a command of `cluster` on the topology."""
        return self.run("cluster", verb, str(self.folder), *args)

    def playbook(self, node: str, variable: str) -> list[str]:
        """Return the command that applies the role ssh_trust with plain Ansible."""
        inventory = f"{self.folder}/topology.yml"
        return ["ansible-playbook", "-i", inventory, "playbooks/ssh_trust.yml", "--limit", node, "-e", variable]

    def log_in(self, node: str, *options: str) -> subprocess.CompletedProcess[str]:
        """Log in and use sudo as the operator does by hand, over new connections."""
        self.run("ssh", "-O", "stop", "bastion")
        address = self.machines.addresses[node]
        return self.run("ssh", "-T", "-o", "RemoteCommand=none", *options, address, "sudo -n true")

    def on(self, node: str, command: str) -> str:
        """Run a command as root on a machine, without SSH."""
        result = self.machines.run(node, command)
        assert result.returncode == 0, result
        return result.stdout


@pytest.fixture(scope="module")
def office(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Office]:
    folder = tmp_path_factory.mktemp("logins")
    releases = {"gate": "bookworm", "n1": "bookworm", "n2": "trixie", "n3": "bookworm"}
    Path("~/.ssh").expanduser().mkdir(mode=0o700, exist_ok=True)
    with (
        machines.running("e2e-logins", SUBNET, releases, folder) as running,
        subprocess.Popen(["ssh-agent", "-D", "-a", f"{folder}/agent"], stdout=subprocess.DEVNULL) as agent,
    ):
        office = Office(running, folder)
        try:
            prepare(office)
            yield office
        finally:
            agent.terminate()
            office.run("ssh", "-O", "exit", "bastion")


def prepare(office: Office) -> None:
    """Give the machines their past, and write the operator's files."""
    folder, addresses = office.folder, office.machines.addresses
    for node, script in PAST.items():
        office.on(node, script)
    (folder / "ssh").mkdir(mode=0o700)
    (folder / "ssh/config").write_text(SSH_CONFIG.format_map(addresses))
    (folder / "ssh/config").chmod(0o600)
    others = [f"{folder}/other{number}" for number in range(3)]
    for key in others:
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    assert office.run("ssh-add", *others, str(office.machines.key)).returncode == 0
    nodes: dict[str, dict[str, object]] = {name: {"address": address} for name, address in addresses.items()}
    nodes["n2"]["ssh"] = {"user": "root"}
    # etcd stands for the services that read their certificates below /etc/cluster without being root.
    additions = {
        "ssh": {"user": "admin"},
        "nodes": nodes,
        "coordination": {"locks": {"nodes": ["gate", "n1", "n3"]}},
    }
    (folder / "topology.yml").write_text(yaml.safe_dump(office.machines.topology() | additions))


def test_requiretty_is_named(office: Office) -> None:
    office.on("gate", "echo 'Defaults requiretty' >/etc/sudoers.d/zz-tty")
    result = office.cluster("plan", "--node", "gate")
    office.on("gate", "echo 'Defaults:admin !requiretty' >>/etc/sudoers")
    assert "Defaults:admin !requiretty" in result.stderr, result


def test_an_account_that_would_lose_access_is_named_first(office: Office) -> None:
    plan = office.cluster("plan", "--only", "ssh_trust", "-o", "json")
    assert [(row["node"], row["login"]) for row in json.loads(plan.stdout)["replaced"]] == [("n1", "login upload")]
    result = office.cluster("up")
    assert (result.returncode, "user `upload`" in result.stderr) == (6, True), result


def test_a_group_rule_that_would_end_passwordless_sudo_is_undone(office: Office) -> None:
    office.on("gate", "gpasswd -d admin sudo; cp -p /etc/sudoers /root; echo '%sudo ALL=(ALL) ALL' >>/etc/sudoers")
    result = office.cluster("up", "--only", "base", "--node", "gate", "--no-verify")
    login = office.log_in("gate")
    office.on("gate", "cp -p /root/sudoers /etc")
    assert "sudo: a password is required" in result.stderr, result
    assert login.returncode == 0, login


def test_up_keeps_all_logins_and_host_keys(office: Office) -> None:
    result = office.cluster("up", "--replace-services")
    assert result.returncode == 0, result.stdout + result.stderr
    for node in office.machines.addresses:
        known = office.folder / f"known-{node}"
        known.write_text(f"* {office.on(node, 'cat /etc/ssh/ssh_host_ecdsa_key.pub')}")
        login = office.log_in(node, "-o", f"UserKnownHostsFile={known}", "-o", "StrictHostKeyChecking=yes")
        assert login.returncode == 0, login
    again = office.cluster("up", "--full", "--no-verify", "-o", "json")
    assert json.loads(again.stdout)["changed"] == 0, again


@pytest.mark.parametrize(
    ("variable", "reason"),
    [
        ("ssh_trust_max_auth_tries=3", "Too many authentication failures"),
        ("ssh_trust_allow_tcp_forwarding=remote", "administratively prohibited"),
    ],
)
def test_settings_that_would_lock_the_operator_out_are_undone(office: Office, variable: str, reason: str) -> None:
    before = office.on("gate", f"cat {SETTINGS}")
    assert office.log_in("n1").returncode == 0  # leaves the shared connection open
    result = office.run(*office.playbook("gate", variable))
    assert reason in " ".join(result.stdout.split()), result.stdout + result.stderr
    assert office.on("gate", f"cat {SETTINGS}") == before
    assert office.log_in("n2").returncode == 0


def test_the_node_undoes_the_change_if_the_control_machine_is_killed(office: Office) -> None:
    before = office.on("gate", f"cat {SETTINGS}")
    process = office.start(*office.playbook("gate", "ssh_trust_max_auth_tries=3"))
    office.on("gate", f"until grep -q 'MaxAuthTries 3' {SETTINGS}; do sleep 0.02; done")
    subprocess.run(["pkill", "-KILL", "--parent", str(process.pid)], check=False)  # the worker has its own session
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate()
    office.on("gate", f"test -e {TOKEN} && systemctl reload ssh")
    time.sleep(1)
    assert office.log_in("gate").returncode != 0
    office.on("gate", f"while test -e {TOKEN}; do sleep 0.5; done")
    assert office.on("gate", f"cat {SETTINGS}") == before
    assert office.log_in("n2").returncode == 0
