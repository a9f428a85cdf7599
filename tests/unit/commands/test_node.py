"""`cluster node` changes the topology file, and applies the changes in the right order."""

import json
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.operations import nodes_in_use
from cluster_cli.operations.rolling import changes, drain, removal, traffic
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.run import record_command
from tests.paths import ROOT
from tests.unit.operations.status_document import status_document

LAB = (ROOT / "inventories/lab/topology.yml").read_text()
OFFICE = LAB.replace("provider: podman\nlab: {release: trixie} # Debian 13\n", "")


@pytest.fixture(autouse=True)
def own_state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))


def run_node_command(folder: Path, *args: str, text: str = LAB) -> Result:
    """Run `cluster node`. If the folder has no topology yet, first write `text` as its topology."""
    path = folder / "topology.yml"
    if not path.exists():
        path.write_text(text)
    return CliRunner().invoke(cluster, ["node", *args, "-C", str(folder)], obj=Session())


def error_message(result: Result) -> str:
    assert isinstance(result.exception, ClusterError), result
    return str(result.exception)


def test_with_no_apply_only_the_file_changes_and_the_opposite_command_restores_it(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    result = run_node_command(tmp_path, "drain", "web1", "--no-apply")
    assert result.exit_code == 0, result.output
    assert "+  web1: {address: 10.89.40.21, drained: true}" in result.output
    assert f"to undo it: cluster node undrain web1 -C {tmp_path}" in result.output
    assert parse(path.read_text()).nodes["web1"].drained
    assert run_node_command(tmp_path, "undrain", "web1", "--no-apply").exit_code == 0
    assert path.read_text() == LAB
    assert run_node_command(tmp_path, "remove", "web3", "--no-apply").exit_code == 0
    assert "web3" not in path.read_text()
    add_args = ("add", "web3", "--like", "web2", "--address", "10.89.40.23", "--no-apply")
    assert run_node_command(tmp_path, *add_args).exit_code == 0
    assert path.read_text() == LAB


def test_a_dry_run_changes_nothing(tmp_path: Path) -> None:
    result = run_node_command(
        tmp_path, "add", "web4", "web5", "--like", "web3", "--dry-run", "--no-apply", "-o", "json"
    )
    document = json.loads(result.stdout)
    assert (document["code"], document["verb"], document["up"]) == (0, "add", None)
    assert "[web1, web2, web3, web4, web5]" in document["difference"]
    assert (tmp_path / "topology.yml").read_text() == LAB


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        (("drain", "web1", "web2", "web3"), "every server of this backend is drained"),
        (("drain", "lb1", "lb2"), "none should hold its virtual IPs"),
        (("drain", "ops1"), "no load balancer sends it requests"),
        (("drain", "web9"), 'there is no node "web9"'),
        (("remove", "lb2"), "cluster node add NAME --like lb2"),
        (("remove", "web1", "web2", "web3"), "it is the only node in load_balancers.edge.backends.shop.nodes"),
        (("add", "web2", "--address", "10.89.40.99"), "web2 is already in"),
        (("add", "web4", "web2"), "web2 is already in"),
        (("add", "a_b"), "a_b cannot be added"),
    ],
)
def test_an_invalid_result_is_refused(tmp_path: Path, words: tuple[str, ...], expected: str) -> None:
    message = error_message(run_node_command(tmp_path, *words, "--no-apply"))
    assert expected in message
    assert "next:" in message
    assert (tmp_path / "topology.yml").read_text() == LAB


def test_a_machine_needs_an_address(tmp_path: Path) -> None:
    message = error_message(run_node_command(tmp_path, "add", "web4", "--like", "web3", "--no-apply", text=OFFICE))
    assert "an existing machine needs its address" in message
    assert "--address" in message


@pytest.mark.parametrize("fails", [False, True])
def test_a_drain_changes_the_load_balancers_first(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, fails: bool
) -> None:
    steps: list[object] = []

    def apply_stages(workspace: Workspace, _options: object, only: list[str], nodes, **_) -> None:
        steps.append((workspace.topology.nodes["web2"].drained, only, nodes))
        if fails:
            raise ClusterError("lb1: no certificate")

    monkeypatch.setattr(traffic, "apply_unverified", apply_stages)
    monkeypatch.setattr(drain, "apply_topology", lambda *_: steps.append("everything"))
    result = run_node_command(tmp_path, "drain", "web2")
    assert steps == [(True, ["load_balancer", "keepalived"], ("lb1", "lb2")), "everything"]
    assert ("not drained yet: lb1: no certificate" if fails else "drained: web2") in result.stderr
    steps.clear()
    run_node_command(tmp_path, "undrain", "web2")
    assert steps == ["everything"]  # the node is set up before it gets requests


def test_the_history_has_the_command_as_it_was_given(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def apply(*_: object) -> None:
        with record_command(Workspace.open(tmp_path), "up", {}):
            pass

    monkeypatch.setattr(drain, "apply_topology", apply)
    run_node_command(tmp_path, "undrain", "web2", "--plain")
    listed = CliRunner().invoke(cluster, ["history", str(tmp_path), "-o", "json"], obj=Session())
    [run] = json.loads(listed.stdout)["runs"]
    assert run["command"] == f"cluster node undrain web2 --plain -C {tmp_path}"


GALERA = """\
name: shop
provider: podman
nodes: {db1: {}, db2: {}, db3: {}, free1: {}}
databases: {main: {nodes: [db1, db2, db3], mode: galera}}
"""


def test_a_spare_is_recommended_only_if_the_database_has_one(tmp_path: Path) -> None:
    args = ("remove", "db3", "--no-apply")
    message = error_message(run_node_command(tmp_path, *args, text=GALERA))
    assert "`databases.main.spares`" in message
    assert "db replace" not in message
    (tmp_path / "topology.yml").write_text(GALERA.replace("galera", "galera, spares: [free1]"))
    assert "cluster db replace db3" in error_message(run_node_command(tmp_path, *args))


class Steps(list[str]):
    """The steps of a removal, which are recorded instead of carried out."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, unreachable: tuple[str, ...] = ()) -> None:
        super().__init__()
        monkeypatch.setattr(removal, "refuse_primaries", lambda *_, **__: None)
        monkeypatch.setattr(removal, "unreachable_machines", lambda *_: dict.fromkeys(unreachable, "no route"))
        monkeypatch.setattr(removal, "apply_topology", self.apply)
        monkeypatch.setattr(removal, "uninstall", self.uninstall)

    def apply(self, options: changes.Options, *_: object, **request: Any) -> Outcome:
        topology = parse((options.cluster / "topology.yml").read_text())
        state = (
            "listed" if "web3" in topology.web["shop"].nodes else "idle" if "web3" in topology.nodes else "gone"
        )
        self.append(f"up {' '.join(request.get('only', ()))}: {state}")
        return Outcome()

    def uninstall(self, nodes: list[str], *_: object) -> bool:
        self.append(f"uninstall {' '.join(nodes)}")
        return True


def test_a_machine_is_uninstalled_after_others_have_taken_over(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    steps = Steps(monkeypatch)
    result = run_node_command(tmp_path, "remove", "web3", "-y", text=OFFICE)
    assert result.exit_code == 0, result.output
    assert steps == ["up load_balancer: idle", "up : idle", "uninstall web3", "up : gone"]


def test_a_load_balancer_of_a_lab_gives_up_its_addresses_first(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Otherwise, two nodes would hold an address until the end of the run."""
    steps = Steps(monkeypatch)
    run_node_command(tmp_path, "remove", "lb2", "-y", text=LAB.replace("[lb1, lb2]", "[lb1, lb2, ops1]"))
    assert len(steps) == 2
    steps.clear()
    assert run_node_command(tmp_path, "remove", "web3", "-y").exit_code == 0
    assert steps == ["up : gone"]


CACHE = """\
name: shop
provider: podman
nodes: {"c[1:4]": {}}
caches: {sessions: {nodes: ["c[1:4]"]}}
"""


def test_a_node_of_a_cache_stops_before_it_leaves_a_lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise, the node could become the primary, and `cluster up` would refuse to continue."""
    steps: list[bool] = []

    def apply(options: changes.Options, *_: object, **__: object) -> Outcome:
        topology = parse((options.cluster / "topology.yml").read_text())
        steps.append("c4" in topology.nodes)
        assert "c4" not in topology.caches["sessions"].nodes
        return Outcome()

    Steps(monkeypatch)
    monkeypatch.setattr(removal, "apply_topology", apply)
    result = run_node_command(tmp_path, "remove", "c4", "-y", text=CACHE)
    assert result.exit_code == 0, result.output
    assert steps == [True, False]
    assert "to add it again, without its data: " in result.output


def test_a_node_that_is_needed_for_a_majority_is_replaced_first(tmp_path: Path) -> None:
    text = CACHE.replace("caches: {sessions: {nodes", "coordination: {locks: {nodes").replace('[1:4]"]', '[1:3]"]')
    message = error_message(run_node_command(tmp_path, "remove", "c2", "--no-apply", text=text))
    assert "replace it in `coordination.locks.nodes` with another node, run `cluster up`" in message


def test_an_unreachable_machine_is_left_unchanged(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    steps = Steps(monkeypatch, unreachable=("web3",))
    result = run_node_command(tmp_path, "remove", "web3", "-y", text=OFFICE)
    assert steps == ["up : gone"]
    assert "web3 did not answer, so nothing was removed from it. It still has: " in result.output
    assert "nginx" in result.output


def test_an_interrupted_removal_continues(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    steps = Steps(monkeypatch)
    monkeypatch.setattr(removal, "uninstall", lambda *_: False)
    run_node_command(tmp_path, "remove", "web3", "-y", text=OFFICE)
    assert steps == ["up load_balancer: idle", "up : idle"]
    steps.clear()
    monkeypatch.setattr(removal, "uninstall", steps.uninstall)
    run_node_command(tmp_path, "remove", "web3", "-y")
    assert steps == ["up : idle", "uninstall web3", "up : gone"]
    assert 'there is no node "web3"' in error_message(run_node_command(tmp_path, "remove", "web3", "-y"))
    monkeypatch.setattr(removal, "were_removed_earlier", lambda *_: True)
    steps.clear()
    assert run_node_command(tmp_path, "remove", "web3", "-y").exit_code == 0
    assert steps == ["up : gone"]


def test_the_node_with_the_only_tested_backups_cannot_be_removed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """web3 can be removed only after the other backup node, web2, has a backup that passed a restore test.

    Having a second backup node is not enough, because a new one does not copy the backups of the first node.
    """
    text = f"{LAB}\nbackup: {{nodes: [web2, web3], files: {{pages: {{nodes: [web1], paths: [/srv/pages]}}}}}}\n"
    steps, recent, never = Steps(monkeypatch), {"at": "2026-12-01"}, {"at": None}
    runs = {"web2": {"copies": recent, "proof": never}, "web3": {"copies": recent, "proof": recent}}
    document = status_document(parse(text)) | {"backups": {"main": runs}}
    monkeypatch.setattr(nodes_in_use, "gather", lambda *_: document)
    assert "web3 cannot be removed now" in error_message(
        run_node_command(tmp_path, "remove", "web3", "-y", text=text)
    )
    assert steps == []
    runs["web2"]["proof"] = recent
    assert run_node_command(tmp_path, "remove", "web3", "-y").exit_code == 0


def test_nodes_leave_a_cache_one_at_a_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """c4 and c5 leave the cache one at a time.

    They leave the coordination service `locks` together, because such a service cannot have four nodes.
    """
    applied = []

    def apply(*_: object, only: tuple[str, ...] = (), **__: object) -> Outcome:
        topology = parse((tmp_path / "topology.yml").read_text())
        if not only:
            applied.append((len(topology.caches["sessions"].nodes), len(topology.coordination["locks"].nodes)))
        return Outcome()

    Steps(monkeypatch)
    monkeypatch.setattr(removal, "apply_topology", apply)
    text = CACHE.replace("[1:4]", "[1:5]") + 'coordination: {locks: {nodes: ["c[1:5]"]}}\n'
    result = run_node_command(tmp_path, "remove", "c4", "c5", "-y", text=text)
    assert result.exit_code == 0, (result.output, result.exception)
    assert applied == [(4, 5), (3, 3), (3, 3)]
