"""A restore into a running database is killed before and after every event, and then finished or undone.

An event is one operation on a node, such as stopping its server. The nodes are simulated by a model.
tests/e2e/test_backup.py uses real nodes.
"""

import contextlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.database.restore import stages
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_node.mysql.gtid_sets import GtidSet
from tests.unit.operations.backups import exchange_model
from tests.unit.operations.backups.exchange_model import (
    NEW,
    OLD,
    KillableProcess,
    KilledError,
    killed_at_every_point,
)

ENGINES = ("mariadb", "mysql")
GROUP = "6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0de"
SPENT, WHOLE, UNSPENT = f"{GROUP}:1-2000000", f"{GROUP}:1-4000000", f"{GROUP}:2000001-4000000"
NOTE = Note("main", notes.RESTORING, "db1", "bak1", "1-1-42")
NODES = ("db1", "db2", "db3")
Stages = tuple[stages.Stage, ...]


@dataclass
class Node(exchange_model.Node):
    """The state of a node.

    Attributes:
        spent: The MySQL GTIDs that must not be assigned again.
        group: The Galera group to which the node's data belongs.
    """

    spent: str = ""
    group: str = ""

    def put(self) -> dict[str, Any]:
        if not self.before:
            self.spent = ""
        return super().put()

    def back(self) -> dict[str, Any]:
        if self.before:
            self.spent = ""
        return super().back()


@dataclass
class DatabaseModel(KillableProcess):
    """A database of three nodes.

    Each restore or undo starts a new "history", which is a separate series of backups. `seen` records which data
    the servers were started with. It maps the number of each history to a set that contains OLD, NEW or both.
    """

    engine: str = "mariadb"
    group: str = ""
    nodes: dict[str, Node] = field(default_factory=lambda: {name: Node() for name in NODES})
    fenced: bool = False
    marks: int = 0
    seen: dict[int, set[str]] = field(default_factory=lambda: {0: {OLD}})

    def step(self, _live: Any, name: str, *args: str, **kwargs: Any) -> dict[str, Any]:
        """Simulate a step of cluster_node/backup_source/exchange/steps.py."""
        self.count_event()
        if args[0] in ("begin", "spend") and self.engine == "mysql":
            assert kwargs["stdin"] == (SPENT if args[0] == "begin" else UNSPENT)
        node = self.nodes[name]
        handler: Callable[[Node], None] | None = getattr(self, args[0], None)
        reply: dict[str, Any] = (handler(node) if handler else getattr(node, args[0])()) or {}
        self.count_event()
        return reply

    def begin(self, node: Node) -> None:
        assert node.data == NEW
        assert node.group == self.group
        node.masked = False
        self.start_server(node)
        node.spent = {"mariadb": "", "mysql": SPENT}[self.engine]

    def spend(self, node: Node) -> None:
        assert self.engine == "mysql"
        assert node.data == OLD
        node.masked = False
        self.start_server(node)
        node.spent = UNSPENT

    def seat(self, node: Node) -> None:
        note = self.find_note()
        assert note
        assert note.seqno == 43
        assert node.incoming
        assert not node.running
        node.group = GROUP

    def start_server(self, node: Node) -> None:
        """Start the server, and record its data under the current history."""
        assert not node.masked
        assert node.data
        node.running = True
        self.seen.setdefault(self.marks, set()).add(node.data)

    def join(self, _live: Any, names: Sequence[str]) -> None:
        """Start the nodes as `cluster up` does.

        A node without data gets a copy from a running node. Such a node must never start a group itself.
        """
        self.count_event()
        running = [node for node in self.nodes.values() if node.running]
        for node in map(self.nodes.__getitem__, names):
            assert node.data or running, "an empty node would start a group"
            if not node.data:
                node.data, node.spent = running[0].data, running[0].spent
            self.start_server(node)
            self.count_event()
        members = [node for node in self.nodes.values() if node.running]
        assert len({node.data for node in members}) == 1, "the nodes form two groups with different data"
        assert len({node.spent for node in members}) == 1, "a node lacks GTIDs of the others"

    def new_history(self, *_: Any) -> None:
        self.count_event()
        assert not any(node.running for node in self.nodes.values())
        self.marks += 1
        self.count_event()

    def store_note(self, _live: Any, note: Note) -> Note:
        for node in self.nodes.values():
            self.count_event()
            node.note = note
        self.count_event()
        return note

    def stream(self, _source: Any, _live: Any, node: str, *_: Any) -> None:
        self.count_event()
        self.nodes[node].incoming = True
        self.count_event()

    def restore_to_scratch(self, *args: Any, **_: Any) -> dict[str, Any]:
        assert args[3].get("group", "") == self.group
        return {"to": NOTE.to, "seat": {"seqno": 43}}

    def fence(self, *_: Any) -> None:
        self.count_event()
        self.fenced = True

    def unfence(self, *_: Any) -> None:
        note = self.find_note()
        assert note is None or note.phase not in notes.NO_WRITE_PHASES
        assert sum(node.running for node in self.nodes.values()) > 1, (
            "a write would not survive the loss of a node"
        )
        self.count_event()
        self.fenced = False

    def remove_fence(self, *_: Any) -> None:
        self.count_event()

    def find_note(self) -> Note | None:
        return next((node.note for node in self.nodes.values() if node.note), None)


@pytest.fixture
def use_model(monkeypatch: pytest.MonkeyPatch) -> Callable[[DatabaseModel], None]:
    """Return a function that makes the stages use a model instead of nodes."""

    def patch(model: DatabaseModel) -> None:
        unchecked: Any = SimpleNamespace(check_joined=lambda *_: None)
        unfence = SimpleNamespace(make_plan=lambda _: None, carry_out=model.unfence)
        for name, replacement in {
            "run_step": model.step,
            "data_states": lambda live: {node: model.step(live, node, "look") for node in live.nodes},
            "run_step_on_all": lambda live, nodes, *args, **kwargs: {
                node: model.step(live, node, *args, **kwargs) for node in nodes
            },
            "is_fenced": lambda _: model.fenced,
            "write_fence": model.fence, "remove_fence": model.remove_fence, "make_read_only": lambda *_: None,
            "fetch_last_logs": lambda *_: None,
            "next_sequence": lambda *_: 2_000_000,
            "used_gtids": lambda _live, _running, before: GtidSet.parse(WHOLE if before else SPENT),
            "mark_new_history": model.new_history, "join_nodes": model.join, "unfence": unfence,
            "get_mode": lambda live: replace(get_mode(live), readmission=unchecked),
            "restore_to_scratch": model.restore_to_scratch, "backup_nodes": lambda *_: (),
            "run_unit": lambda *_: {}, "domain_id": lambda *_: 1, "start_full_backups": lambda _: None,
        }.items():  # fmt: skip
            monkeypatch.setattr(stages, name, replacement)
        monkeypatch.setattr(stages.exchange, "store_note", model.store_note)
        monkeypatch.setattr(stages.exchange, "stream_files", model.stream)
        monkeypatch.setattr(stages.exchange, "restored_size", lambda *_: {"bytes": 1, "version": "10.11.1"})

    return patch


def run_stages(model: DatabaseModel, steps: Stages) -> None:
    """Run these stages of a restore. They resume from the nodes' note, which records the restore's progress."""
    database = SimpleNamespace(mode="galera", arbiter=None, engine=model.engine)
    live: Any = SimpleNamespace(
        name="main", nodes=NODES, database=database, workspace=SimpleNamespace(topology=None),
        report=lambda *_: None, run=lambda *_, **__: None,
    )  # fmt: skip
    run: Any = None
    job = stages.Job(
        run, live, SimpleNamespace(name="bak1"), model.find_note() or replace(NOTE, group=model.group), {}, {}
    )  # type: ignore[arg-type]
    for _, _, stage in steps:
        stage(job)


def killed_models(
    use_model: Callable[[DatabaseModel], None], steps: Stages, make_model: Callable[[], DatabaseModel]
) -> Iterator[DatabaseModel]:
    """Yield one model for each point at which the stages can be killed, in the state right after the kill."""

    def run(model: DatabaseModel) -> None:
        use_model(model)
        run_stages(model, steps)

    return killed_at_every_point(make_model, run)


def assert_serves(model: DatabaseModel, data: str) -> None:
    """Check that every node runs with this data, writes are possible, and no history mixes old and new data."""
    assert [node.data for node in model.nodes.values()] == [data] * len(NODES)
    assert all(node.running and not node.masked for node in model.nodes.values())
    assert not model.fenced
    assert all(len(versions) == 1 for versions in model.seen.values()), model.seen


def restored_model(engine: str) -> DatabaseModel:
    """Return a restored database whose restore is not confirmed."""
    model, note_fields = DatabaseModel(engine=engine, marks=1, seen={0: {OLD}, 1: {NEW}}), {"sequence": 2_000_000}
    if engine == "mysql":
        note_fields = {"spent": SPENT}
    for node in model.nodes.values():
        node.data, node.before, node.note = NEW, OLD, replace(NOTE, phase=notes.RESTORED, **note_fields)
    return model


@pytest.mark.parametrize(("engine", "group"), [("mariadb", ""), ("mariadb", GROUP), ("mysql", "")])
def test_a_restore_continues_after_a_kill_at_any_point(
    use_model: Callable[[DatabaseModel], None], engine: str, group: str
) -> None:
    kill_points = 0
    for model in killed_models(use_model, stages.RESTORE, partial(DatabaseModel, engine=engine, group=group)):
        note = model.find_note()
        if note is None or note.phase != notes.RESTORED:
            run_stages(model, stages.RESTORE)
        assert_serves(model, NEW)
        assert {node.spent for node in model.nodes.values()} == {SPENT if engine == "mysql" else ""}
        kill_points += 1
    assert kill_points > 40


def test_writes_are_possible_before_all_nodes_have_the_data(use_model: Callable[[DatabaseModel], None]) -> None:
    model = DatabaseModel()
    use_model(model)
    run_stages(model, stages.RESTORE[:-1])
    assert not model.fenced
    assert [node.data for node in model.nodes.values()] == [NEW, NEW, None]
    run_stages(model, stages.RESTORE)
    assert_serves(model, NEW)


def test_a_galera_group_starts_with_data_on_two_nodes(use_model: Callable[[DatabaseModel], None]) -> None:
    model = DatabaseModel(group=GROUP)
    use_model(model)
    run_stages(model, stages.RESTORE[:3])
    assert [node.data for node in model.nodes.values()] == [NEW, NEW, None]
    assert [node.group for node in model.nodes.values()] == [GROUP, GROUP, ""]
    run_stages(model, stages.RESTORE)
    assert_serves(model, NEW)


def test_only_the_seed_uses_its_prepared_copy_if_the_first_transaction_number_changes(
    use_model: Callable[[DatabaseModel], None], monkeypatch: pytest.MonkeyPatch
) -> None:
    model, sequences = DatabaseModel(group=GROUP), iter((2_000_000, 4_000_000))
    use_model(model)
    monkeypatch.setattr(stages, "next_sequence", lambda *_: next(sequences))
    run_stages(model, stages.RESTORE[:2])
    note = model.find_note()
    assert note
    assert (note.group, note.sequence) == ("", 4_000_000)
    model.group = ""
    run_stages(model, stages.RESTORE)
    assert_serves(model, NEW)


def test_a_repeated_restore_does_not_fence_a_database_in_use(use_model: Callable[[DatabaseModel], None]) -> None:
    model = DatabaseModel()
    use_model(model)
    run_stages(model, stages.RESTORE[:-1])
    run_stages(model, stages.RESTORE[:2])
    assert not model.fenced


def test_writes_wait_for_two_nodes_with_galera_and_for_all_nodes_otherwise() -> None:
    live: Any = SimpleNamespace(nodes=NODES, database=SimpleNamespace(mode="galera"))
    assert stages.required_nodes(live, "db2") == ("db2", "db1")
    for mode in ("replication", "group_replication"):
        live.database.mode = mode
        assert stages.required_nodes(live, "db2") == NODES


@pytest.mark.parametrize("engine", ENGINES)
def test_a_restore_can_be_undone_after_a_kill_at_any_point(
    use_model: Callable[[DatabaseModel], None], engine: str
) -> None:
    for model in killed_models(use_model, stages.RESTORE, partial(DatabaseModel, engine=engine)):
        if model.find_note():  # without a note, the restore has changed nothing yet
            run_stages(model, stages.UNDO)
        assert_serves(model, OLD)


@pytest.mark.parametrize("engine", ENGINES)
def test_an_undo_continues_after_a_kill_at_any_point(
    use_model: Callable[[DatabaseModel], None], engine: str
) -> None:
    kill_points = 0
    for model in killed_models(use_model, stages.UNDO, partial(restored_model, engine)):
        note = model.find_note()
        if note is None or note.phase != notes.UNDONE:
            run_stages(model, stages.UNDO)
        assert_serves(model, OLD)
        assert {node.spent for node in model.nodes.values()} == {UNSPENT if engine == "mysql" else ""}
        kill_points += 1
    assert kill_points > 25


@pytest.mark.parametrize("fenced", [True, False])
@pytest.mark.parametrize("fenced_before_restore", [True, False])
def test_an_undo_keeps_the_current_fence(
    use_model: Callable[[DatabaseModel], None], fenced: bool, fenced_before_restore: bool
) -> None:
    """An undo leaves writes blocked (fenced) or allowed as they are now, not as they were before the restore.

    This must hold wherever the undo is killed and then repeated.
    """

    def fenced_model() -> DatabaseModel:
        model = restored_model("mariadb")
        model.fenced = fenced
        for node in model.nodes.values():
            assert node.note
            node.note = replace(node.note, fenced=fenced_before_restore)
        return model

    for model in killed_models(use_model, stages.UNDO, fenced_model):
        run_stages(model, stages.UNDO)
        assert model.fenced == fenced


@pytest.mark.parametrize("engine", ENGINES)
def test_an_undo_of_a_killed_restore_continues_after_a_kill(
    use_model: Callable[[DatabaseModel], None], engine: str
) -> None:
    """The restore is killed at every third point. Its undo is then killed at every point."""
    for point in range(0, 10**6, 3):

        def interrupted_model(point: int = point) -> DatabaseModel:
            model = DatabaseModel(events_left=point, engine=engine)
            use_model(model)
            with contextlib.suppress(KilledError):
                run_stages(model, stages.RESTORE)
            return model

        if interrupted_model().events_left:
            return
        if not interrupted_model().find_note():
            continue
        for model in killed_models(use_model, stages.UNDO, interrupted_model):
            note = model.find_note()
            if note and note.phase != notes.UNDONE:
                run_stages(model, stages.UNDO)
            assert_serves(model, OLD)
