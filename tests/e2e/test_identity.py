"""Without its secrets, with an old copy, or with those of another cluster, no command changes a node."""

import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.security.access.ssh_authority import SshAuthority
from cluster_cli.security.secrets.declared import declaration_of
from cluster_cli.security.secrets.store import Secrets
from cluster_node.sent.identity import IDENTITY_FILE

from .conftest import running_lab
from .support import machines
from .support.command import CHECKOUT, cluster

NAME, SUBNET = "e2e-identity", "10.89.248.0/24"
SECTIONS = {"hardening": {"enabled": False}}
# The name, size and time of the last change of each file that a run could write.
FILES = "find /etc /home /usr/local /var/lib/cluster -type f ! -path '*/.ansible/*' -printf '%p %s %C@\\n' | sort"
only_on_a_machine = pytest.mark.parametrize("running", ["machine"], indirect=True)
CHANGING = ("up", "plan", "secrets rotate ssh_host_authority", "access revoke n1", "upgrade --yes")


@dataclass(frozen=True)
class Running:
    """A cluster of one node. `run` runs a shell command there, without SSH."""

    folder: Path
    run: Callable[[str], ProcessResult]
    is_lab: bool

    @property
    def secrets(self) -> Secrets:
        return Secrets.open(self.folder / "secrets.yml", NAME)

    def succeeds(self, line: str, *more: str) -> None:
        done = cluster(*line.split(), *more, "-C", self.folder)
        assert done.code == 0, done

    def refuses(self, lines: tuple[str, ...], reason: str, env: dict[str, str] | None = None) -> None:
        """Assert that each command is refused, and that no file changes on the node or next to the topology."""
        before = self.state()
        for line in lines:
            done = cluster(*line.split(), "-C", self.folder, env=env)
            assert (done.code, reason in done.err, "--from" in done.err) == (2, True, True), (line, done)
        assert self.state() == before

    def state(self) -> tuple[str, dict[str, bytes]]:
        return self.run(FILES).stdout, {file.name: file.read_bytes() for file in self.folder.glob("*.yml")}


@pytest.fixture(scope="module", params=["machine", "lab"])
def running(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    folder = tmp_path_factory.mktemp(request.param)
    if request.param == "lab":
        topology = {"name": NAME, "provider": "podman", "network": {"subnet": SUBNET}, "nodes": {"n1": {}}}
        with running_lab(folder, yaml.safe_dump(topology | SECTIONS), "--no-verify") as stack:
            yield Running(stack.folder, lambda line: stack.lab.exec("n1", ["sh", "-c", line]), is_lab=True)
        return
    with machines.running(NAME, SUBNET, {"n1": "trixie"}, tmp_path_factory.mktemp("key")) as site:
        (folder / "topology.yml").write_text(yaml.safe_dump(site.topology() | SECTIONS))
        found = Running(folder, lambda line: site.run("n1", line), is_lab=False)
        found.succeeds("up --yes --no-verify")
        yield found


@pytest.fixture
def shop(running: Running) -> Iterator[Running]:
    """Yield the cluster, and put its secrets back afterwards."""
    original = running.secrets.path.read_bytes()
    yield running
    running.secrets.path.write_bytes(original)


def use_other_secrets(shop: Running) -> None:
    """Replace each secret with one of another cluster."""
    generators = {name: declaration_of(name).generate for name in shop.secrets.names()}
    shop.secrets.path.unlink()
    shop.secrets.ensure_all(generators)


def test_nothing_changes_without_the_secrets(shop: Running, tmp_path: Path) -> None:
    shop.secrets.path.unlink()
    shop.refuses((*CHANGING, *(() if shop.is_lab else ("down --yes",))), "secrets.yml is missing")
    new_control_machine = {"XDG_STATE_HOME": str(tmp_path), "XDG_CONFIG_HOME": str(tmp_path)}
    shop.refuses(("up",), "secrets.yml is missing", new_control_machine)


def test_nothing_changes_with_the_secrets_of_another_cluster(shop: Running, tmp_path: Path) -> None:
    use_other_secrets(shop)
    shop.refuses(("up",), "belongs to another cluster")
    shop.refuses(("up",), "belongs to another cluster", {"XDG_STATE_HOME": str(tmp_path)})


def test_the_node_has_no_secret_in_its_record(shop: Running) -> None:
    record = shop.run(f"cat {IDENTITY_FILE}").stdout
    assert "ssh_host_authority" in record
    assert not [name for name, secret in shop.secrets.entries().items() if secret.value.strip() in record]


@only_on_a_machine
def test_plain_ansible_is_refused_too(shop: Running) -> None:
    def play(name: str) -> subprocess.CompletedProcess[str]:
        program = Path(sys.executable).with_name("ansible-playbook")
        argv = [program, "-i", shop.folder / "topology.yml", f"playbooks/{name}.yml"]
        return subprocess.run(argv, cwd=CHECKOUT, capture_output=True, text=True, timeout=300, check=False)

    record = shop.run(f"cat {IDENTITY_FILE} && rm {IDENTITY_FILE}").stdout
    assert (play("identity").returncode, shop.run(f"cat {IDENTITY_FILE}").stdout) == (0, record)
    shop.secrets.path.unlink()
    before, done = shop.state(), play("site")
    assert (done.returncode, "secrets.yml is missing" in done.stdout) == (2, True), done.stdout + done.stderr
    assert shop.state() == before


@only_on_a_machine
def test_a_copy_from_before_a_rotation_is_refused(running: Running) -> None:
    path = running.secrets.path
    old = path.read_bytes()
    running.succeeds("secrets rotate ssh_host_authority")
    current = path.read_bytes()
    path.write_bytes(old)
    running.refuses(("up", "secrets rotate ssh_host_authority"), "ssh_host_authority has an earlier value")
    # A node of an earlier release has no record. It has the SSH CA, and a copy of the secrets.
    running.run(f"rm {IDENTITY_FILE}")
    running.refuses(("up",), "ssh_host_authority has an earlier value")
    use_other_secrets(running)
    running.refuses(("up",), "belongs to another cluster")
    path.unlink()
    running.refuses(("up",), "secrets.yml is missing")
    path.write_bytes(current)
    running.succeeds("up --only ssh_trust --no-verify")
    assert running.run(f"test -s {IDENTITY_FILE}").returncode == 0


def test_a_deleted_secret_is_replaced_only_on_request(running: Running) -> None:
    old = running.run("cat /etc/ssh/ssh_known_hosts").stdout
    running.secrets.update(lambda _: {"ssh_host_authority": None})
    running.refuses(("up",), "ssh_host_authority is missing")
    running.succeeds("secrets accept --yes")
    running.succeeds("up --only ssh_trust --no-verify")
    new = SshAuthority(running.secrets, NAME).public_key("host")
    assert (new in old, new in running.run("cat /etc/ssh/ssh_known_hosts").stdout) == (False, True)
    if running.is_lab:
        running.succeeds("lab stop")
        running.secrets.path.unlink()
        done = cluster("up", running.folder)
        assert (done.code, running.secrets.path.exists()) == (2, False), done
