"""One node is restored while the others keep running. The tests kill the restore before and after every event.

An event is one operation on the node, such as stopping its server. The node is simulated by a model.
tests/e2e/test_backup.py uses real nodes.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from types import SimpleNamespace
from typing import Any

import click
import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.restore import target_and_source
from cluster_cli.control.database.fence_file import refuse_during_restore
from cluster_cli.control.database.restore import one_node_stages
from cluster_cli.control.database.restore.stages import Job, Stage
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.operations.backups import one_node
from cluster_cli.operations.backups.restoring import RestoreRequest
from cluster_cli.render.load import parse
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_cli.services.database.status import describe_restore
from tests.unit.operations.backups.exchange_model import NEW, OLD, SingleNode, killed_at_every_point

NOTE = Note("main", notes.RESTORING, "db3", "bak1", "1-1-42", began="2026-11-27T14:03:27+00:00", node="db3")
POSITION = {"gtid": "1-1-44", "group": "g", "seqno": 51}
UUID = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
TOPOLOGY = """
name: shop
provider: podman
nodes: {db1: {}, db2: {}, db3: {}, bak1: {}}
databases: {main: {nodes: [db1, db2, db3]}}
backup: {nodes: [bak1]}
"""


@dataclass
class RestoredNode(SingleNode):
    """A model of the restored node. It also simulates the replies of the other nodes."""

    position: RestoredPosition | None = None
    is_member: bool = True
    can_catch_up: bool = True
    takes_writes: bool = False

    def stop(self) -> None:
        assert self.incoming or self.before or self.undone, "the server was stopped before any data arrived"
        self.is_member = False
        super().stop()

    def seat(self, text: str) -> None:
        assert self.incoming
        assert '"seqno": 51' in text
        self.position = RestoredPosition(**POSITION)  # type: ignore[arg-type]

    def put(self) -> dict[str, Any]:
        assert self.position or not self.incoming
        return super().put()

    def forget(self) -> None:
        self.masked = False
        super().forget()

    def mode(self) -> Any:
        """Return a stand-in for the mode in cluster_cli/control/database/galera/mode.py."""
        readmission = SimpleNamespace(
            remaining_changes=self.remaining_changes, carry_out=self.carry_out,
            gtid_history=lambda *_: ["1-1-44"], start_node=self.start_again,
        )  # fmt: skip
        return SimpleNamespace(readmission=readmission)

    def make_plan(self, *_: Any) -> None:
        if self.takes_writes:
            raise ClusterError("db3 takes writes")

    def remaining_changes(self, *_: Any) -> str:
        if not self.can_catch_up:
            raise ClusterError("db3 cannot be restored from this backup")
        return "it fetches the rest"

    def carry_out(self, _live: Any, _node: str, seat: RestoredPosition) -> None:
        assert seat == self.position
        self.start_again()

    def start_again(self, *_: Any) -> None:
        self.count_event()
        self.masked = False
        assert self.data
        self.running = self.is_member = True
        self.count_event()


@pytest.fixture
def use_model(monkeypatch: pytest.MonkeyPatch) -> Any:
    """Return a function that makes the stages use a model instead of nodes."""

    def patch(model: RestoredNode) -> RestoredNode:
        for name, replacement in {
            "run_step": model.step, "get_mode": lambda _: model.mode(), "refuse_older_server": lambda *_: None,
            "readmit": SimpleNamespace(make_plan=model.make_plan),
            "run_unit": lambda *_: {},
            "restore_to_scratch": lambda *_, **__: {"to": "1-1-44", "seat": POSITION},
        }.items():  # fmt: skip
            monkeypatch.setattr(one_node_stages, name, replacement)
        monkeypatch.setattr(one_node_stages.exchange, "store_note", model.store_note)
        monkeypatch.setattr(one_node_stages.exchange, "stream_files", model.stream)
        monkeypatch.setattr(
            one_node_stages.exchange,
            "restored_size",
            lambda *_: {"bytes": 1, "version": "10.11.1", "seat": POSITION},
        )
        return model

    return patch


def run_stages(model: RestoredNode, stages: tuple[Stage, ...]) -> Job:
    """Run these stages of a restore. They resume from the node's note, which records the restore's progress."""
    live: Any = SimpleNamespace(
        name="main",
        nodes=("db1", "db2", "db3"),
        report=lambda *_: None,
        database=SimpleNamespace(mode="galera", engine="mariadb"),
    )
    run: Any = None
    source: Any = SimpleNamespace(name="bak1")
    job = Job(run, live, source, model.note or NOTE, {}, {})
    for _, _, stage in stages:
        stage(job)
    return job


def killed_models(use_model: Any, stages: tuple[Stage, ...], make_model: Any) -> Iterator[RestoredNode]:
    """Yield one model for each point at which the stages can be killed, in the state right after the kill."""
    return killed_at_every_point(lambda: use_model(make_model()), lambda model: run_stages(model, stages))


def assert_serves(model: RestoredNode, data: str | None) -> None:
    assert model.data == data
    assert model.running
    assert model.is_member
    assert not model.masked


def node_without_data() -> RestoredNode:
    """Return a node that has lost its data."""
    return RestoredNode(data=None, running=False, is_member=False)


@pytest.mark.parametrize("make", [RestoredNode, node_without_data])
def test_a_restore_continues_after_a_kill_at_any_point(use_model: Any, make: Any) -> None:
    kill_points = 0
    for model in killed_models(use_model, one_node_stages.RESTORE, make):
        if model.note is None or model.note.phase != notes.RESTORED:
            run_stages(model, one_node_stages.RESTORE)
        assert_serves(model, NEW)
        assert model.before == (make().data or "nothing")
        kill_points += 1
    assert kill_points > 20


def test_the_previous_data_can_be_deleted(use_model: Any) -> None:
    model = use_model(RestoredNode())
    run_stages(model, one_node_stages.RESTORE)
    run_stages(model, one_node_stages.DELETE)
    assert_serves(model, NEW)
    assert model.before is None
    assert model.note is None


def test_a_restore_can_be_undone_after_a_kill_at_any_point(use_model: Any) -> None:
    for model in killed_models(use_model, one_node_stages.RESTORE, RestoredNode):
        exchanged = bool(model.before)
        if model.note:  # without a note, the process was killed before the first change
            run_stages(model, one_node_stages.UNDO)
        assert_serves(model, OLD)
        assert not model.incoming
        assert (model.note.phase if model.note else None) == (notes.UNDONE if exchanged else None)


def test_an_undo_continues_after_a_kill_at_any_point(use_model: Any) -> None:
    def restored_node() -> RestoredNode:
        return RestoredNode(data=NEW, before=OLD, note=replace(NOTE, phase=notes.RESTORED))

    kill_points = 0
    for model in killed_models(use_model, one_node_stages.UNDO, restored_node):
        assert model.note
        if model.note.phase != notes.UNDONE or not model.running:
            run_stages(model, one_node_stages.UNDO)
        assert_serves(model, OLD)
        kill_points += 1
    assert kill_points > 10


@pytest.mark.parametrize(("attribute", "value"), [("can_catch_up", False), ("takes_writes", True)])
def test_a_node_is_not_stopped_if_it_would_be_unable_to_rejoin(
    use_model: Any, monkeypatch: pytest.MonkeyPatch, attribute: str, value: bool
) -> None:
    """The node keeps running if, during the copy, it becomes unable to catch up or starts to accept writes."""
    model = use_model(RestoredNode())
    stream = model.stream

    def stream_and_change(*_: Any) -> None:
        stream()
        setattr(model, attribute, value)

    monkeypatch.setattr(one_node_stages.exchange, "stream_files", stream_and_change)
    with pytest.raises(ClusterError):
        run_stages(model, one_node_stages.RESTORE)
    assert_serves(model, OLD)
    run_stages(model, one_node_stages.UNDO)
    assert_serves(model, OLD)
    assert model.look() == {**RestoredNode().look(), "running": True}


def test_only_the_unfinished_restore_can_continue() -> None:
    request = RestoreRequest("main", target="db3")
    assert one_node.resumed_request(NOTE, request) == {"backup": "", "gtid": "", "at": "", "seat": True}
    for note, expected in (
        (replace(NOTE, phase=notes.RESTORED), "db3 cannot be restored now"),
        (replace(NOTE, phase=notes.UNDOING), "db3 cannot be restored now"),
        (replace(NOTE, node="", phase=notes.RESTORING), "db3 cannot be restored now"),
    ):
        with pytest.raises(ClusterError, match=expected):
            one_node.resumed_request(note, request)
    with pytest.raises(ClusterError, match="is being restored from the newest backup"):
        one_node.resumed_request(NOTE, replace(request, backup="main-1-full"))


def test_the_backup_node_with_the_latest_data_is_used() -> None:
    assert one_node.node_with_latest_data({"bak1": "1-7-9", "bak2": "1-7-12"}) == "bak2"
    assert one_node.node_with_latest_data({"bak1": "1-7-12", "bak2": "1-7-12"}) == "bak1"
    sets = {"bak1": f"{UUID}:1-9", "bak2": f"{UUID}:1-4:6-12", "bak3": f"{UUID}:1-12"}
    assert one_node.node_with_latest_data(sets) == "bak3"
    assert one_node.node_with_latest_data({name: sets[name] for name in ("bak1", "bak2")}) == "bak2"


def test_data_from_an_earlier_restore_is_not_overwritten() -> None:
    live: Any = SimpleNamespace(name="main")
    state = {"before": False, "undone": False, "moving": False, "place": "/var/lib/mysql.before-restore"}
    one_node.refuse_old_data(live, "db3", state)
    for name in ("before", "undone", "moving"):
        with pytest.raises(ClusterError, match="db3 already has data from before another restore"):
            one_node.refuse_old_data(live, "db3", {**state, name: True})


def test_the_node_option_accepts_database_and_backup_nodes() -> None:
    workspace: Any = SimpleNamespace(topology=parse(TOPOLOGY))
    assert target_and_source(workspace, "main", "db3", None) == ("db3", None)
    assert target_and_source(workspace, None, "db3", "bak1") == ("db3", "bak1")
    assert target_and_source(workspace, "main", "bak1", None) == (None, "bak1")
    assert target_and_source(workspace, "main", None, "bak1") == (None, "bak1")
    with pytest.raises(click.UsageError, match="bak1 is not a node of main"):
        target_and_source(workspace, "main", "bak1", "bak1")


@pytest.mark.parametrize(
    ("phase", "expected"),
    [
        (
            notes.RESTORING,
            "interrupted restore of db3; to continue: cluster restore main --node db3; to go back: .* --undo",
        ),
        (notes.JOINING, "interrupted restore of db3; to continue: cluster restore main --node db3;"),
        (notes.UNDOING, "to continue: cluster restore main --node db3 --undo"),
        (notes.RESTORED, "the old data is kept; .*: cluster restore main --node db3 --delete-previous; .* --undo"),
        (
            notes.UNDONE,
            "the restored data is kept; to delete it: cluster restore main --node db3 --delete-previous",
        ),
    ],
)
def test_the_next_step_depends_on_the_phase(phase: str, expected: str) -> None:
    outcome = SimpleNamespace(stdout=f"restore {replace(NOTE, phase=phase).to_json()}\n")
    status = describe_restore({"db1": SimpleNamespace(stdout=""), "db3": outcome})  # type: ignore[dict-item]
    assert status
    assert status["node"] == "db3"
    assert re.search(expected, status["told"])


def test_restores_of_the_whole_database_are_reported_first() -> None:
    all_nodes = replace(NOTE, node="", phase=notes.RESTORED)
    finished = replace(NOTE, node="db2", phase=notes.RESTORED)
    assert notes.most_important([finished, NOTE, all_nodes]) == all_nodes
    assert notes.most_important([finished, NOTE]) == NOTE
    assert notes.most_important([]) is None


def test_a_database_is_available_while_one_node_is_restored() -> None:
    """The other nodes serve clients. Only a restore of all nodes blocks the database."""

    def live(note: Note) -> Any:
        return SimpleNamespace(
            name="main", nodes=("db3",), run=lambda *_: SimpleNamespace(out=f"restore {note.to_json()}\n"),
            on_all=lambda nodes, work: {node: work(node) for node in nodes},
        )  # fmt: skip

    refuse_during_restore(live(NOTE))
    with pytest.raises(ClusterError, match="main cannot be unfenced now"):
        refuse_during_restore(live(replace(NOTE, node="")))
