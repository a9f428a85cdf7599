"""A MySQL node is restored and rejoins. The tests kill the restore before and after every event.

The node and its group are a model. tests/e2e/test_backup_mysql.py uses real ones.
"""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases import exchange
from cluster_cli.databases import readmit as readmission
from cluster_cli.databases.group_replication import login, readmit
from cluster_cli.databases.replication import readmit as replication
from cluster_cli.databases.restored_position import RestoredPosition
from cluster_cli.operations.backups import one_node_stages
from cluster_cli.operations.backups.stages import Job, Stage
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.replication_node import NodeState
from cluster_cli.services.database.restore_note import Note
from cluster_cli.services.database.sql import text
from cluster_node.mysql.gtid_sets import GtidSet
from tests.unit.operations.backups.exchange_model import NEW, OLD, SingleNode, killed_at_every_point

GROUP, OTHER = "e17933a0-eb61-11f1-88da-abb6e7012816", "99999999-2222-3333-4444-555555555555"
POSITION = {"gtid": f"{GROUP}:1-40", "seqno": 0}
NOTE = Note("main", notes.RESTORING, "db3", "bak1", f"{GROUP}:1-38", began="2026-11-29T10:00:00+00:00", node="db3")
MEMBER = {"members": 3, "unreachable": 0, "waiting": 0, "offline": False, "role": "SECONDARY", "read_only": True}
DATABASE = SimpleNamespace(mode="group_replication", engine="mysql")
NO_COPY, CONFIGURED = "9223372036854775807", "1000000"


def member(state: str | None, has: str, **more: Any) -> dict[str, Any]:
    return {**MEMBER, "state": state, "has": has, **more}


@dataclass
class RestoredNode(SingleNode):
    """The restored node and its group. `joins` is whether the unit that joins the group is active."""

    joins: bool = True
    member: bool = True
    settled: bool = False
    has_current_password: bool = False
    threshold: str = CONFIGURED
    purged: str = ""
    group: str = f"{GROUP}:1-60"
    was_copied: bool = False

    def look(self) -> dict[str, Any]:
        return {**super().look(), "unit": "active" if self.running else "inactive", "own": not self.was_copied}

    def stop(self) -> None:
        self.joins = self.member = False
        super().stop()

    def seat(self, text: str) -> None:
        assert self.incoming
        assert json.loads(text)["history"] == [POSITION["gtid"]]

    def settle(self, text: str) -> dict[str, Any]:
        assert self.data == NEW
        assert self.settled or not self.joins, "the restored server would join before it has its history"
        assert json.loads(text)["history"] == [POSITION["gtid"]]
        if not self.running:
            self.threshold = CONFIGURED
        self.masked, self.running, self.settled = False, True, True
        return {"position": POSITION["gtid"]}

    def join(self) -> None:
        assert self.data
        self.release()
        self.running, self.threshold = True, CONFIGURED

    def ask(self, _node: str, sql: str, *_: Any) -> None:
        self.count_event()
        assert self.running
        self.threshold = sql.split(" = ")[1]
        self.count_event()

    def teach(self, *_: Any) -> None:
        self.count_event()
        assert self.settled
        assert not self.member, "the password of a member must not be changed"
        self.has_current_password = True
        self.count_event()

    def hold(self, *_: Any) -> None:
        self.count_event()
        self.joins = False
        self.count_event()

    def let_join(self, *_: Any) -> None:
        self.count_event()
        assert self.running
        if self.data == NEW and not self.member:
            assert self.settled
            assert self.has_current_password, "it would join with an outdated password"
            assert self.threshold == NO_COPY, "it might get a full copy"
        self.joins = self.member = True
        self.count_event()

    def members(self, *_: Any) -> dict[str, Any]:
        state = "ONLINE" if self.member and self.running else "OFFLINE" if self.running else None
        here = self.group if self.member else str(POSITION["gtid"])
        return {"db1": member("ONLINE", self.group, role="PRIMARY"), "db2": member("ONLINE", self.group),
                "db3": member(state, here if state else "")}  # fmt: skip


@pytest.fixture
def use_model(monkeypatch: pytest.MonkeyPatch) -> Callable[[RestoredNode], RestoredNode]:
    """Return a function that replaces the nodes of the stages, and the join of a member, with a model."""

    def on(model: RestoredNode) -> RestoredNode:
        stages = {
            "step": model.step, "refuse_older_server": lambda *_: None, "run_unit": lambda *_: {},
            "restore_to_scratch": lambda *_, **__: {"to": POSITION["gtid"], "seat": POSITION},
        }  # fmt: skip
        mode = {
            "step": model.step, "members": model.members, "run_checked": lambda *_: CONFIGURED,
            "keep_out": model.hold, "let_join": model.let_join,
            "purged": lambda *_: {"db1": GtidSet.parse(model.purged), "db2": GtidSet.parse(f"{GROUP}:1-50")},
        }  # fmt: skip
        for where, names in ((one_node_stages, stages), (readmit, mode)):
            for name, what in names.items():
                monkeypatch.setattr(where, name, what)
        monkeypatch.setattr(login, "set_passwords", model.teach)
        monkeypatch.setattr(exchange, "store_note", model.keep_note)
        monkeypatch.setattr(exchange, "stream", model.stream)
        monkeypatch.setattr(exchange, "restored_size", lambda *_: {"bytes": 1, "version": "9.7.4"})
        return model

    return on


def run_stages(
    model: RestoredNode, stages: tuple[Stage, ...], tell: Callable[..., None] = lambda *_: None
) -> None:
    """Run these stages, starting from the note on the node."""
    live: Any = SimpleNamespace(
        name="main", nodes=("db1", "db2", "db3"), database=DATABASE, tell=tell, ask=model.ask,
        run=lambda *_, **__: SimpleNamespace(out=""),
    )  # fmt: skip
    no_run: Any = None
    job = Job(no_run, live, SimpleNamespace(name="bak1"), model.note or NOTE, {}, {})  # type: ignore[arg-type]
    for _, _, stage in stages:
        stage(job)


def killed(
    use_model: Callable[[RestoredNode], RestoredNode], stages: tuple[Stage, ...], make: Any
) -> Iterator[RestoredNode]:
    """Yield models in which the process was killed, each one event later than the previous one."""
    return killed_at_every_point(lambda: use_model(make()), lambda model: run_stages(model, stages))


def assert_serves(model: RestoredNode, data: str) -> None:
    assert model.data == data
    assert model.running
    assert model.member
    assert model.joins
    assert not model.masked
    assert model.threshold == CONFIGURED


@pytest.mark.parametrize("make", [RestoredNode, partial(RestoredNode, data=None, running=False, member=False)])
def test_a_restore_continues_after_a_kill_at_any_point(
    use_model: Callable[[RestoredNode], RestoredNode], make: Callable[[], RestoredNode]
) -> None:
    points = 0
    for model in killed(use_model, one_node_stages.RESTORE, make):
        if model.note is None or model.note.phase != notes.RESTORED:
            run_stages(model, one_node_stages.RESTORE)
        assert_serves(model, NEW)
        assert model.note
        assert model.note.to == POSITION["gtid"]
        points += 1
    assert points > 30


def test_a_restore_continues_after_the_server_was_killed_too(
    use_model: Callable[[RestoredNode], RestoredNode],
) -> None:
    """After a reboot, runtime settings must be applied again, and the unit that joins the group has started."""
    for model in killed(use_model, one_node_stages.RESTORE, RestoredNode):
        if model.note and model.note.phase == notes.JOINING and not model.masked:
            model.running, model.threshold = True, CONFIGURED
            model.member = model.joins and model.has_current_password
        if model.note is None or model.note.phase != notes.RESTORED:
            run_stages(model, one_node_stages.RESTORE)
        assert_serves(model, NEW)


def test_a_restore_can_be_undone_after_a_kill_at_any_point(
    use_model: Callable[[RestoredNode], RestoredNode],
) -> None:
    for model in killed(use_model, one_node_stages.RESTORE, RestoredNode):
        exchanged = bool(model.before)
        if model.note:  # without a note, the process was killed before the first change
            run_stages(model, one_node_stages.UNDO)
        assert_serves(model, OLD)
        assert not model.incoming
        assert (model.note.phase if model.note else None) == (notes.UNDONE if exchanged else None)


def test_a_node_does_not_join_if_it_would_get_a_full_copy(
    use_model: Callable[[RestoredNode], RestoredNode],
) -> None:
    """The other nodes purged binary logs after this node stopped. It stays out of the group, and an undo works."""
    model = use_model(RestoredNode())
    run_stages(model, one_node_stages.RESTORE[:2])
    model.purged = f"{GROUP}:1-45"
    with pytest.raises(ClusterError, match="db3 cannot be restored from this backup"):
        run_stages(model, one_node_stages.RESTORE)
    assert not model.joins
    run_stages(model, one_node_stages.UNDO)
    assert_serves(model, OLD)


def test_an_unexpected_full_copy_is_reported(use_model: Callable[[RestoredNode], RestoredNode]) -> None:
    messages: list[str] = []
    run_stages(
        use_model(RestoredNode(was_copied=True)), one_node_stages.RESTORE, lambda _, text: messages.append(text)
    )
    assert any("received a full copy" in text for text in messages)


@pytest.mark.parametrize(
    ("here", "gone", "why"),
    [
        (f"{GROUP}:1-40", {"db1": f"{GROUP}:1-40", "db2": f"{GROUP}:1-50"}, ""),
        (f"{GROUP}:1-40", {"db1": "", "db2": ""}, ""),
        (f"{GROUP}:1-40", {"db1": f"{GROUP}:1-41", "db2": f"{GROUP}:1-50"}, f"removed: 1 on db1 ({GROUP}:41)"),
        (f"{GROUP}:1-61", {"db1": "", "db2": ""}, f"that the group lacks: {GROUP}:61"),
        (f"{GROUP}:1-9,{OTHER}:3", {"db1": ""}, f"that the group lacks: {OTHER}:3"),
        (f"{GROUP}:1-40", {}, "removed: unknown"),
    ],
)
def test_a_restore_needs_the_later_binary_logs(here: str, gone: dict[str, str], why: str) -> None:
    removed = {name: GtidSet.parse(text) for name, text in gone.items()}
    found = readmit.refusal(GtidSet.parse(here), GtidSet.parse(f"{GROUP}:1-60"), removed)
    assert why in found
    assert bool(found) == bool(why)


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        ({"db1": None, "db2": None}, "no other node than db3 is healthy"),
        ({"db1": "ONLINE", "db2": None}, "db3 takes writes"),
    ],
)
def test_a_required_node_is_not_restored(
    monkeypatch: pytest.MonkeyPatch, others: dict[str, str | None], expected: str
) -> None:
    rows = {name: member(state, f"{GROUP}:1-9" if state else "") for name, state in others.items()}
    rows["db3"] = member("ONLINE", f"{GROUP}:1-9", role="PRIMARY")
    monkeypatch.setattr(readmit, "members", lambda _: rows)
    live: Any = SimpleNamespace(name="main", nodes=("db1", "db2", "db3"), database=DATABASE)
    with pytest.raises(ClusterError, match=expected):
        readmission.make_plan(live, "db3")


def test_a_node_with_missing_data_is_restored(monkeypatch: pytest.MonkeyPatch) -> None:
    rows = {"db1": member("ONLINE", f"{GROUP}:1-9", role="PRIMARY"), "db2": member("ONLINE", f"{GROUP}:1-9"),
            "db3": member(None, "")}  # fmt: skip
    monkeypatch.setattr(readmit, "members", lambda _: rows)
    monkeypatch.setattr(readmit, "purged", lambda *_: {"db1": GtidSet.parse(f"{GROUP}:1-3")})
    live: Any = SimpleNamespace(name="main", nodes=("db1", "db2", "db3"), database=DATABASE)
    assert "main runs on db1 and db2" in readmission.make_plan(live, "db3").stake
    messages = readmit.remaining_changes(live, "db3", RestoredPosition(f"{GROUP}:1-7"))
    assert "the 2 missing transactions" in messages
    assert "no full copy is needed" in messages


@pytest.mark.parametrize("passwords", [("it's",), ("new", "old")])
def test_the_current_password_is_set(passwords: tuple[str, ...]) -> None:
    """During a rotation, both passwords are valid. The first one is used, and neither is logged."""
    messages = list(login.statements("cluster_replication", passwords))
    assert messages[0] == "SET GLOBAL super_read_only = OFF"
    assert messages[1] == "SET SESSION sql_log_bin = 0"
    altered = [each for each in messages if " BY " in each]
    assert [text(each) in line for each, line in zip(reversed(passwords), altered, strict=True)] == [True] * len(
        passwords
    )
    assert [line.endswith("RETAIN CURRENT PASSWORD") for line in altered] == [False, True][: len(passwords)]
    assert messages[-2] == "SET GLOBAL super_read_only = ON"
    assert f"SOURCE_PASSWORD = {text(passwords[0])} FOR CHANNEL" in messages[-1]


def test_a_restore_begun_by_an_older_version_continues(use_model: Callable[[RestoredNode], RestoredNode]) -> None:
    """The record of the unfinished restore has the phase `joining`."""
    model = use_model(RestoredNode(data=NEW, before=OLD, running=False, joins=False, member=False))
    model.note = replace(NOTE, phase=notes.JOINING, to=str(POSITION["gtid"]))
    run_stages(model, one_node_stages.RESTORE)
    assert_serves(model, NEW)


def replicas(shows: str, gone: str, did: list[str]) -> Any:
    """Return a database with the primary db1 and the replica db2. db1 has executed `shows` and purged `gone`."""
    answer = SimpleNamespace(rc=0, out=f"{gone}\n", err="")
    database = SimpleNamespace(mode="replication", engine="mysql", delayed={})
    return SimpleNamespace(
        name="main", nodes=("db1", "db2"), database=database, run=lambda *_, **__: answer,
        tell=lambda _, text: did.append(text), shows=shows,
    )  # fmt: skip


@pytest.fixture
def follower(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return the statements that a replica gets, in order."""
    did: list[str] = []

    def expected(_live: Any, node: str, *words: str, **_: Any) -> dict[str, Any]:
        assert node == "db2"
        did.append(" ".join(words))
        return {}

    def node_states(live: Any) -> dict[str, NodeState]:
        leads = NodeState(running=True, read_only=False, master=True, position=live.shows, history=live.shows)
        follows = NodeState(
            running=True, follows="db1", io="Yes", sql="Yes", position=live.shows, history=live.shows
        )
        return {"db1": leads, "db2": follows}

    monkeypatch.setattr(replication, "exchange_step", expected)
    monkeypatch.setattr(replication, "step", expected)
    monkeypatch.setattr(replication, "node_states", node_states)
    return did


def test_a_replica_gets_its_history_before_it_follows(follower: list[str]) -> None:
    live = replicas(f"{OTHER}:1-60", "", follower)
    replication.carry_out(live, "db2", RestoredPosition(f"{OTHER}:1-40"))
    assert follower == ["settle", "release", "start", "follow db1", "db2 follows db1"]


@pytest.mark.parametrize(
    ("here", "gone", "why"),
    [
        (f"{OTHER}:1-40", f"{OTHER}:1-40", ""),
        (f"{OTHER}:1-40", f"{OTHER}:1-41", "no longer has the binary logs after it"),
        (f"{OTHER}:1-61", "", f"transactions that db1 lacks: {OTHER}:61"),
        (f"{OTHER}:1-40,{GROUP}:1", "", f"transactions that db1 lacks: {GROUP}:1"),
    ],
)
def test_a_replica_needs_the_binary_logs_of_its_primary(
    follower: list[str], here: str, gone: str, why: str
) -> None:
    live = replicas(f"{OTHER}:1-60", gone, follower)
    if not why:
        assert "no full copy is needed" in replication.remaining_changes(live, "db2", RestoredPosition(here))
        return
    with pytest.raises(ClusterError) as raised:
        replication.remaining_changes(live, "db2", RestoredPosition(here))
    assert why in str(raised.value.why)
    assert "cluster rejoin db2 --clone" in str(raised.value.hint)


@pytest.mark.parametrize("words", readmit.ONGOING)
@pytest.mark.parametrize(("until", "joined", "asked"), [(3, False, 3), (9, True, 2)])
def test_a_running_attempt_to_join_is_awaited(
    monkeypatch: pytest.MonkeyPatch, until: int, joined: bool, asked: int, words: str
) -> None:
    """The server refuses settings while a join started by a killed run continues, so the next run waits."""
    messages: list[str] = []

    def ask(_node: str, sql: str) -> None:
        messages.append(sql)
        if len(messages) < until:
            raise ClusterError("the statement failed on db3", why=f"ERROR: {words}.")

    states = iter(["OFFLINE", "RECOVERING" if joined else "OFFLINE"])
    monkeypatch.setattr(readmit, "members", lambda _: {"db3": {"state": next(states)}})
    monkeypatch.setattr(login, "set_passwords", lambda *_: None)
    monkeypatch.setattr(readmit.time, "sleep", lambda _: None)
    live: Any = SimpleNamespace(ask=ask, tell=lambda *_: None)
    readmit.prepare(live, "db3")
    assert messages == [readmit.NO_COPY] * asked


def test_other_errors_of_the_server_are_raised(monkeypatch: pytest.MonkeyPatch) -> None:
    def ask(*_: str) -> None:
        raise ClusterError("the statement failed on db3", why="ERROR 1227: access denied")

    monkeypatch.setattr(login, "set_passwords", lambda *_: None)
    live: Any = SimpleNamespace(ask=ask, tell=lambda *_: None)
    with pytest.raises(ClusterError, match="the statement failed"):
        readmit.prepare(live, "db3")
