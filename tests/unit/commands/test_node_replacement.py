"""`cluster node replace` refuses a replacement that would lose data, and asks before it deletes a node."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import Exit
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.nodes import contact, ssh
from cluster_cli.operations.rolling import changes, replacement
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.turns import NodeChange
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT
from tests.unit.operations.upgrade.three_tier import document

LAB = (ROOT / "inventories/three-tier/topology.yml").read_text(encoding="utf-8")
MACHINES = LAB.replace("provider: podman\nlab: {release: trixie} # Debian 13\n", "")
for number, name in enumerate(("lb1", "lb2", "web1", "web2", "db1", "db2", "db3"), 11):
    MACHINES = MACHINES.replace(f"  {name}: {{}}\n", f"  {name}: {{address: 10.89.44.{number}}}\n")
OLD_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOldOldOldOldOldOldOldOldOldOldOldOldOldOldO"
pytestmark = pytest.mark.usefixtures("hypervisor")


@pytest.fixture(autouse=True)
def turns(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Record the nodes that would be replaced. db3 is down."""
    monkeypatch.setattr(replacement, "status_in_sync", lambda *_: document("db3"))
    monkeypatch.setattr(ssh, "run", lambda host, *_, **__: ssh.CommandResult(host.name, 0, "", ""))
    monkeypatch.setattr(ssh, "close_all", lambda _: None)
    nodes: list[str] = []

    def take(turns: list[NodeChange], *_: object) -> None:
        nodes.extend(turn.node for turn in turns)

    monkeypatch.setattr(replacement, "change_nodes", take)
    return nodes


def run_replace(folder: Path, *args: str, text: str = LAB) -> Result:
    (folder / "topology.yml").write_text(text)
    return CliRunner().invoke(cluster, ["node", "replace", *args, "-C", str(folder)], obj=Session())


def test_a_node_gets_another_release(tmp_path: Path, turns: list[str]) -> None:
    result = run_replace(tmp_path, "web1", "--release", "bookworm", "-y", "-o", "json")
    assert result.exit_code == 0, result.output
    assert "+  web1: {release: bookworm}" in json.loads(result.stdout)["difference"]
    assert turns == ["web1"]


def test_a_dry_run_changes_nothing(tmp_path: Path, turns: list[str]) -> None:
    result = run_replace(tmp_path, "db3", "--dry-run")
    assert (result.exit_code, turns) == (0, [])
    steps, *rest = result.stderr.splitlines()
    assert "the new machine of db3 gets its services" in steps
    assert rest == ["clients: notice nothing", "next: the same command without --dry-run"]


@pytest.mark.parametrize(
    ("words", "text", "why"),
    [
        (["db2", "-y"], LAB, "database main would lose its majority"),
        (["web1"], LAB, "nothing was done"),
        (["web1", "--address", "10.89.44.31"], LAB, "--address cannot be used with a lab"),
        (["web1", "--release", "trixie"], MACHINES, "--release cannot be used with existing machines"),
        (["web1", "--address", "10.89.44.14"], MACHINES, "web1 cannot be replaced"),
    ],
)
def test_impossible_replacements_are_refused(
    tmp_path: Path, turns: list[str], words: list[str], text: str, why: str
) -> None:
    assert why in str(run_replace(tmp_path, *words, text=text).exception)
    assert turns == []


def test_a_machine_must_be_new(tmp_path: Path, turns: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(contact, "offered_key", lambda _: OLD_KEY)
    monkeypatch.setattr(contact, "fingerprints", lambda *_: [contact.fingerprint(OLD_KEY.split()[1])])
    assert "web1 is still the old machine" in str(run_replace(tmp_path, "web1", "-y", text=MACHINES).exception)
    assert run_replace(tmp_path, "web1", "--address", "10.89.44.31", "-y", text=MACHINES).exit_code == 0
    assert turns == ["web1"]


WITH_KEY = MACHINES.replace("10.89.44.13}", f"10.89.44.13, ssh: {{user: ops, host_key: {OLD_KEY}}}}}")
NEW_KEY = OLD_KEY.replace("OldOldOld", "NewNewNew")


def host_key_of(folder: Path) -> str | None:
    return Workspace.open(folder).topology.nodes["web1"].ssh.host_key


def test_a_reinstalled_machine_gets_its_new_host_key_at_once(
    tmp_path: Path, turns: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The new host key is written to the topology first, because SSH would otherwise reject the machine.

    Repeating the command still works, although the machine's key then equals the key in the topology.
    """
    monkeypatch.setattr(contact, "offered_key", lambda _: NEW_KEY)
    assert run_replace(tmp_path, "web1", "-y", text=WITH_KEY).exit_code == 0
    assert host_key_of(tmp_path) == NEW_KEY
    assert Workspace.open(tmp_path).topology.nodes["web1"].ssh.user == "ops"
    repeated = run_replace(tmp_path, "web1", "-y", text=(tmp_path / "topology.yml").read_text())
    assert (repeated.exception, turns) == (None, ["web1", "web1"])


def test_the_new_machine_is_tested_before_the_old_one_stops(
    tmp_path: Path, turns: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(contact, "offered_key", lambda _: NEW_KEY)
    monkeypatch.setattr(
        ssh, "run", lambda host, *_, **__: ssh.CommandResult(host.name, 255, "", "Permission denied")
    )
    result = run_replace(tmp_path, "web1", "--address", "10.89.44.31", "-y", text=WITH_KEY)
    assert "the new machine of web1 cannot be used" in str(result.exception)
    assert (turns, host_key_of(tmp_path)) == ([], OLD_KEY)


def test_ssh_must_reach_the_new_machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(contact, "offered_key", lambda _: NEW_KEY)
    text = WITH_KEY.replace("user: ops", "user: ops, host: 192.0.2.13")
    args = ("web1", "--address", "10.89.44.31", "-y")
    assert "SSH would still reach the old machine" in str(run_replace(tmp_path, *args, text=text).exception)
    assert run_replace(tmp_path, *args, "--ssh-host", "192.0.2.31", text=text).exit_code == 0


@pytest.mark.parametrize("silent", [False, True])
def test_the_old_machine_gives_up_its_services_first(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, silent: bool
) -> None:
    (tmp_path / "topology.yml").write_text(WITH_KEY)
    steps: list[str] = []

    def step(name: str) -> Callable[..., bool]:
        def record(*_: object, **__: object) -> bool:
            address = Workspace.open(tmp_path).topology.nodes["web1"].address
            steps.append(f"{name} at {address}")
            return True

        return record

    monkeypatch.setattr(replacement, "unreachable_machines", lambda *_: {"web1": "no route"} if silent else {})
    monkeypatch.setattr(replacement, "uninstall", step("uninstall"))
    monkeypatch.setattr(replacement, "apply_unverified", step("apply"))
    monkeypatch.setattr(replacement.system_tables, "upgrade_system_tables", lambda *_: None)
    options = Options(cluster=tmp_path, yes=True)
    result = changes.Result("replace", ["web1"])
    settings = {"address": "10.89.44.31", "host_key": NEW_KEY}
    turn = replacement.replacement_change("web1", settings, options, result)
    turn.action(Workspace.open(tmp_path))
    assert steps == [*([] if silent else ["uninstall at 10.89.44.13"]), "apply at 10.89.44.31"]
    assert (host_key_of(tmp_path), list(result.remaining)) == (NEW_KEY, ["web1"] if silent else [])
    steps.clear()
    turn.action(Workspace.open(tmp_path))  # after an interruption: the new machine is not uninstalled
    assert steps == ["apply at 10.89.44.31"]


def test_an_interrupted_uninstallation_counts_as_an_interruption_and_keeps_the_old_address(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def uninstall(_: list[str], __: Options, result: changes.Result) -> bool:
        result.code = Exit.INTERRUPTED
        return False

    (tmp_path / "topology.yml").write_text(WITH_KEY)
    monkeypatch.setattr(replacement, "unreachable_machines", lambda *_: {})
    monkeypatch.setattr(replacement, "uninstall", uninstall)
    options = Options(cluster=tmp_path, yes=True)
    turn = replacement.replacement_change("web1", {"address": "10.89.44.31"}, options)
    with pytest.raises(KeyboardInterrupt):
        turn.action(Workspace.open(tmp_path))
    assert str(Workspace.open(tmp_path).topology.nodes["web1"].address) == "10.89.44.13"
