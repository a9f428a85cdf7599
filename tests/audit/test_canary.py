"""Searches for known secrets in everything that a run writes."""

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
from tests.audit.canary import Canaries, Watch, inside
from tests.audit.labs import both_engines
from tests.e2e.support.command import CLUSTER, Done, cluster

LAB = both_engines("audit-canary", "10.89.68.0/24")
# Files that are allowed to hold a plain-text secret, with their mode and owner. Only their service can read them.
ON_NODES = {"/etc/chrony/cluster.keys": "640 root:_chrony"}
PATIENCE = 1500  # limit in seconds for a command on a busy machine
ROTATED = ("ntp_key",)  # only one, because a rotation takes three runs; test_rotation.py rotates others
BROKEN = "/etc/chrony/cluster.keys"  # fail() puts a directory here, so that the Ansible module crashes


@dataclass
class Evidence:
    """A lab, all its former and current secrets, and everything that was found during the runs."""

    folder: Path
    scratch: Path
    texts: set[str] = field(default_factory=set, repr=False)
    done: dict[str, Done] = field(default_factory=dict)
    watch: Watch = field(default_factory=Watch)

    @property
    def workspace(self) -> Workspace:
        return Workspace.open(self.folder)

    @property
    def secrets(self) -> Secrets:
        return Secrets.open(self.workspace.paths.secrets, self.workspace.topology.name)

    @property
    def canaries(self) -> Canaries:
        return Canaries(self.texts)

    @property
    def containers(self) -> list[str]:
        return [f"{self.workspace.topology.name}-{node}" for node in self.workspace.topology.nodes]

    def learn(self) -> None:
        """Add the current secrets."""
        self.texts |= {text for texts in self.secrets.texts().values() for text in texts}

    def run(self, what: str, *words: str | Path) -> Done:
        """Run a `cluster` command with --debug, and with a separate directory for temporary files."""
        env = {"TMPDIR": str(self.scratch)}
        self.done[what] = cluster("--debug", *words, env=env, timeout=PATIENCE, program=CLUSTER)
        self.learn()
        return self.done[what]


@pytest.fixture(scope="module")
def evidence(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Evidence]:
    """Set up a cluster, make a task fail, and rotate a secret. Meanwhile, search all processes for secrets."""
    scratch = tempfile.TemporaryDirectory(prefix="c-")  # a short path, because socket paths have a length limit
    found = Evidence(tmp_path_factory.mktemp("canary"), Path(scratch.name))
    (found.folder / "topology.yml").write_text(LAB)
    cluster("down", found.folder, "--yes")
    found.secrets.ensure_all({known.name: known.make for known in needed_secrets(found.workspace.topology)})
    found.learn()
    try:
        with found.watch:
            found.run("up", "up", found.folder, "--no-verify")
            found.run("verify", "verify", found.folder)
            fail(found)
            for name in ROTATED:
                rotate(found, name)
        yield found
    finally:
        cluster("down", found.folder, "--yes")
        scratch.cleanup()


def fail(found: Evidence) -> None:
    """Cause a failure in a task that uses secrets."""
    node = found.containers[0]
    inside(node, ["sh", "-c", f"mv {BROKEN} {BROKEN}.aside && mkdir {BROKEN}"])
    found.run("failing", "up", found.folder, "--only", "ntp")
    inside(node, ["sh", "-c", f"rmdir {BROKEN}; mv {BROKEN}.aside {BROKEN}"])


def rotate(found: Evidence, name: str) -> None:
    """Rotate a secret. The tests keep searching for its old value, too."""
    before = found.secrets.get(name)
    found.run(f"rotation of {name}", "secrets", "rotate", name, "-C", found.folder)
    changed = found.secrets.get(name) != before
    assert changed, found.done[f"rotation of {name}"]


def test_processes_were_searched(evidence: Evidence) -> None:
    codes = {what: done.code for what, done in evidence.done.items()}
    print(f"{evidence.watch.looks} searches of all processes, {len(evidence.watch.seen)} different texts, {codes}")
    assert codes == dict.fromkeys(codes, 0) | {"failing": 1}, evidence.done
    assert len(evidence.texts) >= len(needed_secrets(evidence.workspace.topology)) + len(ROTATED)
    assert evidence.watch.looks > 100
    assert any(b"ansible" in text for text in evidence.watch.seen)
    logs = list(evidence.workspace.paths.state.rglob("ansible.log"))
    assert len(logs) >= 4
    assert all(log.stat().st_size > 1000 for log in logs)


def test_no_process_shows_a_secret(evidence: Evidence) -> None:
    canaries = evidence.canaries
    assert [text for text in evidence.watch.seen if canaries.found_in(text)] == []


def test_output_of_commands_contains_no_secrets(evidence: Evidence) -> None:
    canaries = evidence.canaries
    outputs = {what: (done.out + done.err).encode() for what, done in evidence.done.items()}
    assert [what for what, text in outputs.items() if canaries.found_in(text)] == []


def test_files_on_this_machine_contain_no_secrets(evidence: Evidence) -> None:
    """Searches journals, reports, run directories and temporary files. Only the two key files may have secrets."""
    paths = evidence.workspace.paths
    key = Path(os.environ["XDG_CONFIG_HOME"]) / "cluster" / paths.name / "vault-key"
    roots = [paths.state, key.parent, evidence.folder, evidence.scratch, Path("~/.ansible").expanduser()]
    roots += [runtime_root(), Path(tempfile.gettempdir()) / f"cluster-{os.getuid()}"]
    found = {*evidence.canaries.in_files(*(root for root in roots if root.exists()))}
    assert found == {paths.operator_key, key}
    assert {stat.S_IMODE(path.stat().st_mode) for path in found} == {0o600}
    assert list(evidence.scratch.rglob("*artifacts*")) == []


def test_only_declared_files_on_nodes_contain_secrets(evidence: Evidence) -> None:
    canaries = evidence.canaries
    for container in evidence.containers:
        assert canaries.on_node(container) == ON_NODES, container


def test_journals_of_nodes_contain_no_secrets(evidence: Evidence) -> None:
    canaries = evidence.canaries
    assert [name for name in evidence.containers if canaries.in_journal_of(name)] == []


def test_the_search_finds_planted_secrets(evidence: Evidence, tmp_path: Path) -> None:
    """Each kind of search finds a secret that was placed on purpose."""
    canary = evidence.secrets.get("stats_password")
    canaries, node = evidence.canaries, evidence.containers[-1]
    (tmp_path / "log").write_text(f"it is {canary}!")
    assert list(canaries.in_files(tmp_path)) == [tmp_path / "log"]
    inside(node, ["sh", "-c", "cat > /srv/leak"], f"password={canary}\n")
    assert canaries.on_node(node) == ON_NODES | {"/srv/leak": "644 root:root"}
    inside(node, ["rm", "/srv/leak"])
    inside(node, ["systemd-cat"], f"said {canary}\n")
    inside(node, ["journalctl", "--sync"])
    assert canaries.in_journal_of(node)
    for words, env in ((["sleep", "2"], {"PASSWORD": canary}), (["sh", "-c", f"sleep 2; : {canary}"], {})):
        with Watch() as watch:
            subprocess.run(words, env={**os.environ, **env}, check=True)
        assert any(canaries.found_in(text) for text in watch.seen)


def test_a_secret_in_the_topology_is_replaced_by_its_name(evidence: Evidence) -> None:
    """If the topology contains a password, the diff and the error show only the secret's name."""
    canary = evidence.secrets.get("stats_password")
    setting = f"system: {{sysctl: {{net.core.somaxconn: {canary}}}}}\n"
    (evidence.folder / "topology.yml").write_text(LAB + setting)
    done = evidence.run("passing by", "up", evidence.folder, "--only", "base")
    assert done.code == 1, done
    run = max((evidence.workspace.paths.state / "runs").iterdir())
    for name in ("journal.jsonl", "ansible.log", "report.html", "report.json"):
        text = (run / name).read_text()
        assert canary not in text, name
        assert "[secret stats_password]" in text, name
    assert canary not in done.out + done.err
