"""Checks that `cluster` commands leak no secrets, by searching for known secrets in everything they write."""

import os
import stat
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from cluster_cli.base.paths import runtime_root
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.declared import needed_secrets
from cluster_cli.security.secrets.store import Secrets
from tests.audit.canary import Canaries, ProcessWatcher, run_in_container
from tests.audit.labs import both_engines_topology
from tests.e2e.support.command import CLUSTER, Done, cluster

LAB = both_engines_topology("audit-canary", "10.89.68.0/24")
# Files that are allowed to hold a plain-text secret, with their mode and owner. Each is readable only by root
# and by the service that uses it.
ALLOWED_FILES = {"/etc/chrony/cluster.keys": "640 root:_chrony"}
COMMAND_TIMEOUT = 1500  # limit in seconds for a command on a busy machine
# Rotate only one secret to save time, because each rotation applies the topology three times. test_rotation.py
# rotates other secrets.
ROTATED_SECRETS = ("ntp_key",)
BROKEN_PATH = "/etc/chrony/cluster.keys"  # a test puts a directory with files here, so that the task fails


@dataclass
class Evidence:
    """A lab, its former and current secrets, and the command output and process data that the tests search."""

    folder: Path
    scratch: Path
    secret_values: set[str] = field(default_factory=set, repr=False)
    results: dict[str, Done] = field(default_factory=dict)
    watch: ProcessWatcher = field(default_factory=ProcessWatcher)

    @property
    def workspace(self) -> Workspace:
        return Workspace.open(self.folder)

    @property
    def secrets(self) -> Secrets:
        return Secrets.open(self.workspace.paths.secrets, self.workspace.topology.name)

    @property
    def canaries(self) -> Canaries:
        return Canaries(self.secret_values)

    @property
    def containers(self) -> list[str]:
        return [f"{self.workspace.topology.name}-{node}" for node in self.workspace.topology.nodes]

    def collect_secrets(self) -> None:
        """Add the current secrets to those that the tests search for."""
        self.secret_values |= {text for texts in self.secrets.values_to_redact().values() for text in texts}

    def run(self, label: str, *args: str | Path) -> Done:
        """Run a `cluster` command with --debug, and with a separate directory for temporary files."""
        env = {"TMPDIR": str(self.scratch)}
        self.results[label] = cluster("--debug", *args, env=env, timeout=COMMAND_TIMEOUT, program=CLUSTER)
        self.collect_secrets()
        return self.results[label]


@pytest.fixture(scope="module")
def evidence(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Evidence]:
    """Set up a cluster, make a task fail, and rotate a secret. Meanwhile, search all processes for secrets."""
    scratch = tempfile.TemporaryDirectory(prefix="c-")  # a short path, because socket paths have a length limit
    collected = Evidence(tmp_path_factory.mktemp("canary"), Path(scratch.name))
    (collected.folder / "topology.yml").write_text(LAB)
    cluster("down", collected.folder, "--yes")
    collected.secrets.ensure_all(
        {declaration.name: declaration.generate for declaration in needed_secrets(collected.workspace.topology)}
    )
    collected.collect_secrets()
    try:
        with collected.watch:
            collected.run("up", "up", collected.folder, "--no-verify")
            collected.run("verify", "verify", collected.folder)
            cause_task_failure(collected)
            for name in ROTATED_SECRETS:
                rotate(collected, name)
        yield collected
    finally:
        cluster("down", collected.folder, "--yes")
        scratch.cleanup()


def cause_task_failure(collected: Evidence) -> None:
    """Make an Ansible task that uses secrets fail."""
    node = collected.containers[0]
    run_in_container(node, ["sh", "-c", f"mv {BROKEN_PATH} {BROKEN_PATH}.aside && cp -r /etc/skel {BROKEN_PATH}"])
    collected.run("failing", "up", collected.folder, "--only", "ntp")
    run_in_container(node, ["sh", "-c", f"rm -r {BROKEN_PATH}; mv {BROKEN_PATH}.aside {BROKEN_PATH}"])


def rotate(collected: Evidence, name: str) -> None:
    """Rotate a secret. The tests keep searching for its old value, too."""
    before = collected.secrets.get(name)
    collected.run(f"rotation of {name}", "secrets", "rotate", name, "-C", collected.folder)
    changed = collected.secrets.get(name) != before
    assert changed, collected.results[f"rotation of {name}"]


def test_processes_were_searched(evidence: Evidence) -> None:
    codes = {label: result.code for label, result in evidence.results.items()}
    print(
        f"{evidence.watch.search_count} searches of all processes, "
        f"{len(evidence.watch.seen)} different texts, {codes}"
    )
    assert codes == dict.fromkeys(codes, 0) | {"failing": 1}, evidence.results
    assert len(evidence.secret_values) >= len(needed_secrets(evidence.workspace.topology)) + len(ROTATED_SECRETS)
    assert evidence.watch.search_count > 100
    assert any(b"ansible" in text for text in evidence.watch.seen)
    logs = list(evidence.workspace.paths.state.rglob("ansible.log"))
    assert len(logs) >= 4
    assert all(log.stat().st_size > 1000 for log in logs)


def test_no_process_shows_a_secret(evidence: Evidence) -> None:
    canaries = evidence.canaries
    assert [text for text in evidence.watch.seen if canaries.found_in(text)] == []


def test_output_of_commands_contains_no_secrets(evidence: Evidence) -> None:
    canaries = evidence.canaries
    outputs = {label: (result.out + result.err).encode() for label, result in evidence.results.items()}
    assert [label for label, text in outputs.items() if canaries.found_in(text)] == []


def test_files_on_this_machine_contain_no_secrets(evidence: Evidence) -> None:
    """Searches journals, reports, run directories and temporary files.

    Only two files are allowed to contain secrets: the lab's SSH key and the vault key.
    """
    paths = evidence.workspace.paths
    key = Path(os.environ["XDG_CONFIG_HOME"]) / "cluster" / paths.name / "vault-key"
    roots = [paths.state, key.parent, evidence.folder, evidence.scratch, Path("~/.ansible").expanduser()]
    roots += [runtime_root(), Path(tempfile.gettempdir()) / f"cluster-{os.getuid()}"]
    found = {*evidence.canaries.search_files(*(root for root in roots if root.exists()))}
    assert found == {paths.operator_key, key}
    assert {stat.S_IMODE(path.stat().st_mode) for path in found} == {0o600}
    assert list(evidence.scratch.rglob("*artifacts*")) == []


def test_only_declared_files_on_nodes_contain_secrets(evidence: Evidence) -> None:
    canaries = evidence.canaries
    for container in evidence.containers:
        assert canaries.search_node(container) == ALLOWED_FILES, container


def test_journals_of_nodes_contain_no_secrets(evidence: Evidence) -> None:
    canaries = evidence.canaries
    assert [name for name in evidence.containers if canaries.found_in_journal(name)] == []


def test_the_search_finds_planted_secrets(evidence: Evidence, tmp_path: Path) -> None:
    """Each kind of search finds a secret that was placed on purpose."""
    canary = evidence.secrets.get("stats_password")
    canaries, node = evidence.canaries, evidence.containers[-1]
    (tmp_path / "log").write_text(f"it is {canary}!")
    assert list(canaries.search_files(tmp_path)) == [tmp_path / "log"]
    run_in_container(node, ["sh", "-c", "cat > /srv/leak"], f"password={canary}\n")
    assert canaries.search_node(node) == ALLOWED_FILES | {"/srv/leak": "644 root:root"}
    run_in_container(node, ["rm", "/srv/leak"])
    run_in_container(node, ["systemd-cat"], f"said {canary}\n")
    run_in_container(node, ["journalctl", "--sync"])
    assert canaries.found_in_journal(node)
    for argv, env in ((["sleep", "2"], {"PASSWORD": canary}), (["sh", "-c", f"sleep 2; : {canary}"], {})):
        with ProcessWatcher() as watch:
            subprocess.run(argv, env={**os.environ, **env}, check=True)
        assert any(canaries.found_in(text) for text in watch.seen)


def test_a_secret_in_the_topology_is_replaced_by_its_name(evidence: Evidence) -> None:
    """If the topology contains a password, the diff and the error show only the secret's name."""
    canary = evidence.secrets.get("stats_password")
    setting = f"system: {{sysctl: {{net.core.somaxconn: {canary}}}}}\n"
    (evidence.folder / "topology.yml").write_text(LAB + setting)
    result = evidence.run("passing by", "up", evidence.folder, "--only", "base")
    assert result.code == 1, result
    run = max((evidence.workspace.paths.state / "runs").iterdir())
    for name in ("journal.jsonl", "ansible.log", "report.html", "report.json"):
        text = (run / name).read_text()
        assert canary not in text, name
        assert "[secret stats_password]" in text, name
    assert canary not in result.out + result.err
