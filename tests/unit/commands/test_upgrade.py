"""`cluster upgrade` shows its plan, and refuses impossible upgrades."""

import json
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.contract.host import Host
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.rolling import package_upgrade, release_upgrade, replacement, turns
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.turns import NodeChange
from cluster_cli.operations.upgrade import packages, progress
from cluster_cli.operations.upgrade.activity import Report
from cluster_cli.operations.upgrade.packages import NodeUpdates, Update
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT
from tests.unit.operations.status_document import status_document
from tests.unit.operations.upgrade.three_tier import document

TEXT = (ROOT / "inventories/three-tier/topology.yml").read_text(encoding="utf-8")
OLD = TEXT.replace("trixie", "bookworm")
MACHINES = OLD.replace("provider: podman\nlab: {release: bookworm} # Debian 13\n", "")
for number, name in enumerate(("lb1", "lb2", "web1", "web2", "db1", "db2", "db3"), 11):
    MACHINES = MACHINES.replace(f"  {name}: {{}}\n", f"  {name}: {{address: 10.89.44.{number}}}\n")
SECURITY = Update("openssl", "3.0.15", "3.0.17", security=True)
OTHER = Update("nginx", "1.22.1-9", "1.22.1-10")
HELD = Update("haproxy", "2.6.12-1", "2.6.12-2", security=True, held=True)


@pytest.fixture(autouse=True)
def running(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Fake the nodes, so that lb1 and web1 have updates."""
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    updates = {"lb1": [SECURITY, HELD], "web1": [SECURITY, OTHER]}
    monkeypatch.setattr(
        packages,
        "query_updates",
        lambda hosts: {host.name: NodeUpdates("bookworm", updates.get(host.name, [])) for host in hosts},
    )
    for module in (package_upgrade, release_upgrade):
        monkeypatch.setattr(module, "gather", lambda *_: document())


def upgrade(folder: Path, *args: str, text: str = OLD) -> Result:
    (folder / "topology.yml").write_text(text)
    return CliRunner().invoke(cluster, ["upgrade", *args, "-C", str(folder)], obj=Session())


def test_the_plan_shows_versions_order_and_effects(tmp_path: Path) -> None:
    result = upgrade(tmp_path, "--dry-run")
    assert result.exit_code == 0, result.output
    assert result.stderr.splitlines()[:8] == [
        "1. web1: 1 package",
        "     openssl  3.0.15 -> 3.0.17",
        "     clients: notice nothing",
        "2. lb1: 1 package",
        "     openssl  3.0.15 -> 3.0.17",
        "     on hold: haproxy stays at 2.6.12-1",
        "     clients: 10.89.44.100 moves to another node, so long-lived connections are closed",
        "point of no return: none; the package mirrors still have the old versions",
    ]


def test_nodes_that_cannot_change_are_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """One dead node does not prevent security updates of the others."""
    monkeypatch.setattr(package_upgrade, "gather", lambda *_: document("db3"))
    queried: list[str] = []

    def available(hosts: list[Host]) -> dict[str, NodeUpdates]:
        queried.extend(host.name for host in hosts)
        return {host.name: NodeUpdates("bookworm", [HELD] if host.name == "lb2" else []) for host in hosts}

    monkeypatch.setattr(packages, "query_updates", available)
    result = upgrade(tmp_path)
    assert result.stderr.splitlines() == [
        "not changed: db3, it does not answer",
        "not changed: lb2, on hold: haproxy",
        "there is nothing to upgrade",
    ]
    assert "db3" not in queried


def test_the_plan_is_available_as_json(tmp_path: Path) -> None:
    plan = json.loads(upgrade(tmp_path, "nginx", "--dry-run", "-o", "json").stdout)
    assert (plan["schema_version"], plan["verb"], plan["code"]) == (1, "upgrade", 0)
    assert [(entry["node"], [row["new"] for row in entry["updates"]]) for entry in plan["nodes"]] == [
        ("web1", ["1.22.1-10"])
    ]


def test_a_new_release_names_the_point_of_no_return(tmp_path: Path) -> None:
    result = upgrade(tmp_path, "--release", "trixie", "--dry-run")
    assert "5. db1: Debian 12 -> Debian 13, MariaDB 10.11 -> 11.8" in result.stderr
    assert (
        "point of no return: the upgrade of db1, the last node of database main with the old Maria"
        in result.stderr
    )
    assert "point of no return: none" in upgrade(tmp_path, "--release", "trixie", "--dry-run", "-n", "db1").stderr
    assert "there is nothing to upgrade" in upgrade(tmp_path, "--release", "trixie", text=TEXT).stderr


def test_only_nodes_without_a_database_can_return_to_the_old_release(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(OLD)
    options = Options(cluster=tmp_path, yes=True)
    work = release_upgrade.ReleaseUpgrade(Workspace.open(tmp_path), options, [], "trixie")
    turns = [work.node_change(entry) for entry in work.plan().nodes]
    assert [turn.node for turn in turns if turn.rollback] == ["web1", "web2", "lb2", "lb1"]


@pytest.mark.parametrize(
    ("words", "why"),
    [
        (["ngnix"], "there is no update for ngnix on these nodes"),
        (["--release", "bookworm"], "lb1 runs trixie, and cannot be upgraded to bookworm"),
        (["-n", "web9"], 'there is no node "web9"'),
    ],
)
def test_impossible_upgrades_are_refused(tmp_path: Path, words: list[str], why: str) -> None:
    assert why in str(upgrade(tmp_path, *words, text=TEXT).exception)


def test_a_machine_gets_all_updates_before_a_new_release(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    args = ("--release", "trixie", "--dry-run")
    assert "lb1 cannot be upgraded to a new release yet" in str(upgrade(tmp_path, *args, text=MACHINES).exception)
    monkeypatch.setattr(
        packages, "query_updates", lambda hosts: {host.name: NodeUpdates("bookworm", [HELD]) for host in hosts}
    )
    result = upgrade(tmp_path, *args, text=MACHINES)
    assert "point of no return: the first node; to roll a machine back, you need its own backup" in result.stderr


def test_an_interrupted_release_upgrade_is_completed_first(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """web1 already reports the new release. Only its record of an unfinished upgrade shows that work remains."""
    systems = {"web1": NodeUpdates("trixie", [OTHER], upgrading="trixie")}
    monkeypatch.setattr(
        packages,
        "query_updates",
        lambda hosts: {host.name: systems.get(host.name, NodeUpdates("trixie", [])) for host in hosts},
    )
    assert "web1 has packages of two Debian releases" in str(upgrade(tmp_path, text=MACHINES).exception)
    result = upgrade(tmp_path, "--release", "trixie", "--dry-run", text=MACHINES)
    assert result.stderr.startswith("1. web1: Debian 13 (continues an interrupted change)\n"), result.stderr
    assert "2. " not in result.stderr


def test_needed_reboots_are_reported_even_if_another_node_fails(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The failed run must report that web1 needs a reboot. A second run would skip web1, which is up to date."""

    def fail(turns: list[NodeChange], *_: object) -> None:
        turns[0].action(Workspace.open(tmp_path))
        raise ClusterError("lb1 failed")

    monkeypatch.setattr("cluster_cli.operations.rolling.upgrade.change_nodes", fail)
    monkeypatch.setattr(
        package_upgrade,
        "record_run",
        lambda *_, **__: nullcontext(SimpleNamespace(stage=lambda *_: nullcontext())),
    )
    monkeypatch.setattr(packages, "install", lambda *_: ["a new kernel is installed"])
    result = upgrade(tmp_path, "--yes")
    assert str(result.exception) == "lb1 failed"
    assert "web1 needs a reboot" in result.stderr
    assert "a new kernel is installed" in result.stderr


def test_an_upgrade_needs_a_confirmation(tmp_path: Path) -> None:
    assert "nothing was done" in str(upgrade(tmp_path).exception)


def test_the_last_node_is_undrained_after_an_interruption(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The upgrade was interrupted after its last node passed the test. The next run lets that node serve again."""
    (tmp_path / "topology.yml").write_text(TEXT)
    workspace, directed = Workspace.open(tmp_path), []
    progress.write_progress(workspace, ["lb1"], ["lb1"])
    monkeypatch.setattr(turns, "direct_traffic", lambda new, *_: directed.append(new.topology))
    result = upgrade(tmp_path, "--release", "trixie", text=TEXT)
    assert "lb1  serves clients again" in result.stderr
    assert (directed, progress.unfinished_nodes(workspace)) == ([workspace.topology], ())


def test_the_wait_for_a_running_installation_uses_the_long_install_timeout(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """After the command is interrupted, a machine can keep installing a new release for many minutes."""
    (tmp_path / "topology.yml").write_text(MACHINES)
    progress.mark_started(Workspace.open(tmp_path), "web1")
    queried: list[tuple[str, float]] = []

    def send_request(host: Host, _step: object, patience: float, report: Report) -> CommandResult:
        queried.append((host.name, patience))
        report("Unpacking libc6")
        return CommandResult(host.name, 0, "{}", "")

    monkeypatch.setattr(packages, "send_request", send_request)
    result = upgrade(tmp_path, "--dry-run", text=MACHINES)
    assert result.stderr.startswith("waiting for any package installation on web1 to finish\n")
    assert queried == [("web1", packages.INSTALL_PATIENCE)]
    assert "web1  Unpacking libc6" in result.stderr


def test_a_machine_without_space_is_refused_before_the_first_change(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    full = {"db1": ["only 0.3 GB are free on /var"]}
    monkeypatch.setattr(
        packages,
        "query_updates",
        lambda hosts: {host.name: NodeUpdates("bookworm", [], "", full.get(host.name, ())) for host in hosts},
    )
    result = upgrade(tmp_path, "--release", "trixie", "--dry-run", text=MACHINES)
    assert "db1: only 0.3 GB are free on /var" in str(result.exception)


STORES = """\
name: stores
provider: podman
lab: {release: bookworm}
nodes: {"r[1:3]": {}, "e[1:3]": {}}
caches: {sessions: {nodes: ["r[1:3]"]}}
coordination: {locks: {nodes: ["e[1:3]"]}}
"""


def test_redis_and_etcd_have_a_point_of_no_return(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(release_upgrade, "gather", lambda topology, _: status_document(topology))
    output = upgrade(tmp_path, "--release", "trixie", "--dry-run", text=STORES).stderr
    assert "r1, the last node of cache sessions with the old Redis" in output
    assert "e3, the last node of coordination service locks with the old etcd" in output
    options = Options(cluster=tmp_path, yes=True)
    work = release_upgrade.ReleaseUpgrade(Workspace.open(tmp_path), options, [], "trixie")
    turns = [work.node_change(entry) for entry in work.plan().nodes]
    assert {turn.node for turn in turns if not turn.rollback} == {"r1", "e3"}


@pytest.mark.parametrize("node", ["r2", "e2"])
def test_a_node_that_could_not_get_its_data_is_not_given_the_old_release(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, node: str
) -> None:
    monkeypatch.setattr(replacement, "status_in_sync", lambda workspace, _: status_document(workspace.topology))
    (tmp_path / "topology.yml").write_text(STORES.replace("bookworm", "trixie"))
    args = ["node", "replace", node, "--release", "bookworm", "--dry-run", "-C", str(tmp_path)]
    assert f"{node} cannot go back to bookworm" in str(CliRunner().invoke(cluster, args, obj=Session()).exception)


@pytest.mark.parametrize("system", ["", "system: {release: bookworm}\n"])
def test_the_topology_follows_a_machine_to_its_new_release(tmp_path: Path, system: str) -> None:
    (tmp_path / "topology.yml").write_text(MACHINES + system)
    change = release_upgrade.release_change(Workspace.open(tmp_path), "web1", "trixie")
    assert (change and change.topology.nodes["web1"].release) == ("trixie" if system else None)


def test_a_cluster_that_does_not_answer_is_not_called_up_to_date(tmp_path, monkeypatch):
    monkeypatch.setattr(package_upgrade, "gather", lambda *_: document(*document()["nodes"]))
    monkeypatch.setattr(packages, "query_updates", lambda _: {})
    result = upgrade(tmp_path)
    assert "no node answers" in f"{result.stderr}{result.exception}"
    assert result.exit_code != 0
