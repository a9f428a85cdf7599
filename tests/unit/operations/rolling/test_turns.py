"""Nodes are changed one at a time. The first failure stops the work. If possible, the failed node is rolled back.

A "turn" is the change of one node.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.apply import Request
from cluster_cli.operations.rolling import traffic, turns
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.timeline import Timeline
from cluster_cli.operations.rolling.traffic import apply_unverified
from cluster_cli.operations.rolling.turns import NodeChange, change_nodes
from cluster_cli.operations.upgrade import progress
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.runner import ConvergeResult
from tests.paths import ROOT
from tests.unit.fake_caller import FakeCaller


class Cluster(list[str]):
    """A cluster whose steps are recorded instead of carried out."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        super().__init__()
        monkeypatch.setenv("XDG_STATE_HOME", str(folder / "state"))
        (folder / "topology.yml").write_text((ROOT / "inventories/lab/topology.yml").read_text())
        self.options = Options(cluster=folder, yes=True)
        self.broken: set[str] = set()

        @contextmanager
        def recorded(workspace: Workspace, *_: object, **__: object) -> Iterator[Workspace]:
            yield workspace

        for name, value in {
            "status_in_sync": lambda *_: {},
            "wait_for_running_copy": lambda *_, **__: None,
            "refuse_needed_node": lambda *_, **__: None,
            "services_to_switch_over": lambda *_: [],
            "is_node_healthy": lambda *_: True,
            "direct_traffic": self.direct,
            "record_run": recorded,
            "check_node": self.check,
        }.items():
            monkeypatch.setattr(turns, name, value)

    def direct(self, workspace: Workspace, *_: object) -> None:
        drained = [name for name, node in workspace.topology.nodes.items() if node.drained]
        self.append(f"drained: {' '.join(drained)}")

    def check(self, _: Any, node: str) -> None:
        self.append(f"check {node}")
        if node in self.broken:
            raise ClusterError(f"{node}: check failed")

    def turn(self, node: str, *, reversible: bool = True) -> NodeChange:
        def roll_back(_: Workspace) -> None:
            self.append(f"put back {node}")
            self.broken.discard(node)

        return NodeChange(
            node, "changes", lambda _: self.append(f"change {node}"), roll_back if reversible else None
        )


@pytest.fixture
def cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    return Cluster(tmp_path, monkeypatch)


def test_a_node_serves_again_before_the_next_one_changes(cluster: Cluster) -> None:
    change_nodes([cluster.turn(node) for node in ("web1", "web2", "ops1")], cluster.options, Timeline())
    web1, web2 = (["change " + node, "check " + node] for node in ("web1", "web2"))
    assert cluster == ["drained: web1", *web1, "drained: web2", *web2, "drained: ", "change ops1", "check ops1"]
    assert not progress.unfinished_nodes(Workspace.open(cluster.options.cluster))


def test_a_new_machine_is_tested_at_its_new_address(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    def work(workspace: Workspace) -> None:
        text = workspace.paths.topology.read_text()
        workspace.paths.topology.write_text(set_value(text, "web1", "address", "10.89.40.99"))

    tested: list[str] = []
    monkeypatch.setattr(
        turns, "check_node", lambda run, node: tested.append(str(run.topology.nodes[node].address))
    )
    change_nodes([NodeChange("web1", "gets a new machine", work)], cluster.options, Timeline())
    assert tested == ["10.89.40.99"]


def test_a_failure_rolls_the_node_back_and_stops_the_upgrade(cluster: Cluster, caller: FakeCaller) -> None:
    cluster.broken.add("web2")
    timeline = Timeline()
    with pytest.raises(ClusterError):
        change_nodes([cluster.turn(node) for node in ("web1", "web2", "web3")], cluster.options, timeline)
    assert cluster[-6:] == [
        "drained: web2",
        "change web2",
        "check web2",
        "put back web2",
        "check web2",
        "drained: ",
    ]
    assert timeline.rows[-1]["text"] == "was rolled back and is healthy"
    assert caller.text.endswith("done: web1\nnot completed: web2\nnot started: web3\n")


def test_a_partial_rollback_names_the_packages_that_were_not_downgraded(cluster: Cluster) -> None:
    """A rollback is partial if the package mirrors no longer have the old versions of some packages."""
    cluster.broken.add("web1")
    timeline = Timeline()
    with pytest.raises(ClusterError):
        change_nodes([replace(cluster.turn("web1"), irreversible_packages=["openssl"])], cluster.options, timeline)
    assert timeline.rows[-1]["text"] == "is healthy; its packages were rolled back, except for openssl"


def test_a_node_that_cannot_be_rolled_back_stays_drained(cluster: Cluster) -> None:
    cluster.broken.add("web1")
    timeline = Timeline()
    with pytest.raises(ClusterError):
        change_nodes([cluster.turn("web1", reversible=False)], cluster.options, timeline)
    assert cluster == ["drained: web1", "change web1", "check web1"]
    assert timeline.rows[-1]["text"] == "gets no new requests until its change is completed"
    assert progress.unfinished_nodes(Workspace.open(cluster.options.cluster)) == ("web1",)


def test_an_interruption_is_not_a_failure(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch, caller: FakeCaller
) -> None:
    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(turns, "check_node", interrupt)
    timeline = Timeline()
    with pytest.raises(KeyboardInterrupt):
        change_nodes([cluster.turn("web1")], cluster.options, timeline)
    assert timeline.rows[-1]["text"] == "interrupted; to continue, repeat the command"
    assert cluster == ["drained: web1", "change web1"]
    assert "not completed: web1 (gets no new requests)" in caller.text
    assert progress.unfinished_nodes(Workspace.open(cluster.options.cluster)) == ("web1",)


def test_a_failed_node_gets_no_requests_while_others_change(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The failed node stays recorded as unfinished, even if the change of another node is refused later."""
    workspace = Workspace.open(cluster.options.cluster)
    progress.mark_started(workspace, "web1")
    change_nodes([cluster.turn("web2")], cluster.options, Timeline())
    assert cluster == ["drained: web1 web2", "change web2", "check web2", "drained: web1"]

    def refuse(*_: object, **__: object) -> None:
        raise ClusterError("web2 cannot be changed now")

    monkeypatch.setattr(turns, "refuse_needed_node", refuse)
    with pytest.raises(ClusterError):
        change_nodes([cluster.turn("web2")], cluster.options, Timeline())
    assert progress.unfinished_nodes(workspace) == ("web1",)


def test_an_interruption_while_the_load_balancers_change_is_recorded(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(turns, "direct_traffic", interrupt)
    with pytest.raises(KeyboardInterrupt):
        change_nodes([cluster.turn("web1")], cluster.options, Timeline())
    assert progress.unfinished_nodes(Workspace.open(cluster.options.cluster)) == ("web1",)


def test_an_unreachable_node_is_an_error_only_if_it_is_needed(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch, caller: FakeCaller
) -> None:
    error = ClusterError("ops1: does not answer", why="no route", code=Exit.UNREACHABLE)
    requests: list[Request] = []

    def apply(_: object, request: Request) -> tuple[None, Outcome]:
        requests.append(request)
        return None, Outcome(unreachable=[error])

    monkeypatch.setattr(traffic, "apply", apply)
    workspace = Workspace.open(cluster.options.cluster)
    traffic.direct_traffic(workspace, cluster.options)
    assert set(requests[0].nodes) == {"lb1", "lb2"}
    assert "not changed: ops1: does not answer (no route)" in caller.text
    with pytest.raises(ClusterError, match="ops1: does not answer"):
        apply_unverified(workspace, cluster.options, required=["ops1"])


def test_an_interrupted_run_stops_the_whole_command(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    outcome = Outcome(converged=ConvergeResult(interrupted=True))
    monkeypatch.setattr(traffic, "apply", lambda *_: (None, outcome))
    with pytest.raises(KeyboardInterrupt):
        apply_unverified(Workspace.open(cluster.options.cluster), cluster.options)


def test_a_tested_node_is_not_changed_again(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    """web1 has passed its test, so only web2 has to be repeated after an interruption.

    The interruption happens during the step that puts web1 back into service and drains web2.
    """

    def direct(workspace: Workspace, options: Options, *_: object) -> None:
        if workspace.topology.nodes["web2"].drained:
            raise KeyboardInterrupt
        cluster.direct(workspace, options)

    monkeypatch.setattr(turns, "direct_traffic", direct)
    with pytest.raises(KeyboardInterrupt):
        change_nodes([cluster.turn("web1"), cluster.turn("web2")], cluster.options, Timeline())
    workspace = Workspace.open(cluster.options.cluster)
    assert progress.nodes_to_repeat(workspace) == ("web2",)
    monkeypatch.setattr(turns, "direct_traffic", cluster.direct)
    cluster.clear()
    change_nodes([cluster.turn("web2")], cluster.options, Timeline())
    assert cluster == ["drained: web2", "change web2", "check web2", "drained: "]
    assert not progress.unfinished_nodes(workspace)


@pytest.mark.parametrize(
    ("replication", "replacing", "expected"), [(2, False, True), (2, True, False), (1, False, False)]
)
def test_blocks_stay_on_a_node_that_returns_if_others_have_copies(tmp_path, replication, replacing, expected):
    text = (ROOT / "tests/conformance/examples/hadoop.yml").read_text()
    (tmp_path / "topology.yml").write_text(text.replace("replication: 2", f"replication: {replication}"))
    change = NodeChange("n4", "changes", print, replacing=replacing)
    assert turns.can_keep_data(Workspace.open(tmp_path), change) == expected
