"""A MySQL node is restored and rejoins. The tests kill the restore before and after every event.

An event is one operation on the node, such as stopping its server. The node and its group are simulated by a
model. tests/e2e/test_backup_mysql.py uses real nodes.
"""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database import exchange
from cluster_cli.control.database import readmit as readmission
from cluster_cli.control.database.group_replication import login, readmit
from cluster_cli.control.database.replication import readmit as replication
from cluster_cli.control.database.restore import one_node_stages
from cluster_cli.control.database.restore.stages import Job, Stage
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.replication_node import NodeState
from cluster_cli.services.database.restore_note import Note
from cluster_cli.services.database.sql import quote_literal
from cluster_node.mysql.gtid_sets import GtidSet
from tests.unit.operations.backups.exchange_model import NEW, OLD, SingleNode, killed_at_every_point

GROUP, OTHER = "e17933a0-eb61-11f1-88da-abb6e7012816", "99999999-2222-3333-4444-555555555555"
POSITION = {"gtid": f"{GROUP}:1-40", "seqno": 0}
NOTE = Note("main", notes.RESTORING, "db3", "bak1", f"{GROUP}:1-38", began="2026-11-29T10:00:00+00:00", node="db3")
MEMBER = {"members": 3, "unreachable": 0, "waiting": 0, "offline": False, "role": "SECONDARY", "read_only": True}
DATABASE = SimpleNamespace(mode="group_replication", engine="mysql")
NO_COPY, CONFIGURED = "9223372036854775807", "1000000"


def member(state: str | None, has: str, **fields: Any) -> dict[str, Any]:
    return {**MEMBER, "state": state, "has": has, **fields}


@dataclass
class RestoredNode(SingleNode):
    """The restored node and its group. `joins` is true if the systemd unit that joins the group is active."""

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

    def set_passwords(self, *_: Any) -> None:
        self.count_event()
        assert self.settled
        assert not self.member, "the password of a member must not be changed"
        self.has_current_password = True
        self.count_event()

    def keep_out(self, *_: Any) -> None:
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
        executed = self.group if self.member else str(POSITION["gtid"])
        return {"db1": member("ONLINE", self.group, role="PRIMARY"), "db2": member("ONLINE", self.group),
                "db3": member(state, executed if state else "")}  # fmt: skip


@pytest.fixture
def use_model(monkeypatch: pytest.MonkeyPatch) -> Callable[[RestoredNode], RestoredNode]:
    """Return a function that makes the restore code and the rejoin code use a model instead of nodes."""

    def patch(model: RestoredNode) -> RestoredNode:
        stages = {
            "run_step": model.step, "refuse_older_server": lambda *_: None, "run_unit": lambda *_: {},
            "restore_to_scratch": lambda *_, **__: {"to": POSITION["gtid"], "seat": POSITION},
        }  # fmt: skip
        mode = {
            "run_step": model.step, "member_states": model.members, "run_checked": lambda *_: CONFIGURED,
            "disable_auto_join": model.keep_out, "enable_auto_join": model.let_join,
            "purged_gtids": lambda *_: {"db1": GtidSet.parse(model.purged), "db2": GtidSet.parse(f"{GROUP}:1-50")},
        }  # fmt: skip
        for module, replacements in ((one_node_stages, stages), (readmit, mode)):
            for name, replacement in replacements.items():
                monkeypatch.setattr(module, name, replacement)
        monkeypatch.setattr(login, "set_passwords", model.set_passwords)
        monkeypatch.setattr(exchange, "store_note", model.store_note)
        monkeypatch.setattr(exchange, "stream_files", model.stream)
        monkeypatch.setattr(exchange, "restored_size", lambda *_: {"bytes": 1, "version": "9.7.4"})
        return model

    return patch


def run_stages(
    model: RestoredNode, stages: tuple[Stage, ...], tell: Callable[..., None] = lambda *_: None
) -> None:
    """Run these stages of a restore. They resume from the node's note, which records the restore's progress."""
    live: Any = SimpleNamespace(
        name="main", nodes=("db1", "db2", "db3"), database=DATABASE, report=tell, query=model.ask,
        run=lambda *_, **__: SimpleNamespace(out=""),
    )  # fmt: skip
    no_run: Any = None
    job = Job(no_run, live, SimpleNamespace(name="bak1"), model.note or NOTE, {}, {})  # type: ignore[arg-type]
    for _, _, stage in stages:
        stage(job)


def killed_models(
    use_model: Callable[[RestoredNode], RestoredNode], stages: tuple[Stage, ...], make_model: Any
) -> Iterator[RestoredNode]:
    """Yield one model for each point at which the stages can be killed, in the state right after the kill."""
    return killed_at_every_point(lambda: use_model(make_model()), lambda model: run_stages(model, stages))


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
    kill_points = 0
    for model in killed_models(use_model, one_node_stages.RESTORE, make):
        if model.note is None or model.note.phase != notes.RESTORED:
            run_stages(model, one_node_stages.RESTORE)
        assert_serves(model, NEW)
        assert model.note
        assert model.note.to == POSITION["gtid"]
        kill_points += 1
    assert kill_points > 30


def test_a_restore_continues_after_the_server_was_killed_too(
    use_model: Callable[[RestoredNode], RestoredNode],
) -> None:
    """The restore also continues if the node has rebooted since the kill.

    The reboot resets the server's runtime settings, and starts the systemd unit that joins the group.
    """
    for model in killed_models(use_model, one_node_stages.RESTORE, RestoredNode):
        if model.note and model.note.phase == notes.JOINING and not model.masked:
            model.running, model.threshold = True, CONFIGURED
            model.member = model.joins and model.has_current_password
        if model.note is None or model.note.phase != notes.RESTORED:
            run_stages(model, one_node_stages.RESTORE)
        assert_serves(model, NEW)


def test_a_restore_can_be_undone_after_a_kill_at_any_point(
    use_model: Callable[[RestoredNode], RestoredNode],
) -> None:
    for model in killed_models(use_model, one_node_stages.RESTORE, RestoredNode):
        exchanged = bool(model.before)
        if model.note:  # without a note, the process was killed before the first change
            run_stages(model, one_node_stages.UNDO)
        assert_serves(model, OLD)
        assert not model.incoming
        assert (model.note.phase if model.note else None) == (notes.UNDONE if exchanged else None)


def test_a_node_does_not_join_if_it_would_get_a_full_copy(
    use_model: Callable[[RestoredNode], RestoredNode],
) -> None:
    """The other nodes purged binary logs after db3 stopped. db3 stays out of the group, and an undo works."""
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
        (
            f"{GROUP}:1-40",
            {"db1": f"{GROUP}:1-41", "db2": f"{GROUP}:1-50"},
            f"purged transactions: 1 on db1 ({GROUP}:41)",
        ),
        (f"{GROUP}:1-61", {"db1": "", "db2": ""}, f"that the group lacks: {GROUP}:61"),
        (f"{GROUP}:1-9,{OTHER}:3", {"db1": ""}, f"that the group lacks: {OTHER}:3"),
        (f"{GROUP}:1-40", {}, "purged transactions: unknown"),
    ],
)
def test_a_restore_needs_the_later_binary_logs(here: str, gone: dict[str, str], why: str) -> None:
    purged = {name: GtidSet.parse(text) for name, text in gone.items()}
    reason = readmit.refusal_reason(GtidSet.parse(here), GtidSet.parse(f"{GROUP}:1-60"), purged)
    assert why in reason
    assert bool(reason) == bool(why)


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        ({"db1": None, "db2": None}, "no node other than db3 is healthy"),
        ({"db1": "ONLINE", "db2": None}, "db3 accepts writes"),
    ],
)
def test_a_required_node_is_not_restored(
    monkeypatch: pytest.MonkeyPatch, others: dict[str, str | None], expected: str
) -> None:
    rows = {name: member(state, f"{GROUP}:1-9" if state else "") for name, state in others.items()}
    rows["db3"] = member("ONLINE", f"{GROUP}:1-9", role="PRIMARY")
    monkeypatch.setattr(readmit, "member_states", lambda _: rows)
    live: Any = SimpleNamespace(name="main", nodes=("db1", "db2", "db3"), database=DATABASE)
    with pytest.raises(ClusterError, match=expected):
        readmission.make_plan(live, "db3")


def test_a_node_with_missing_data_is_restored(monkeypatch: pytest.MonkeyPatch) -> None:
    rows = {"db1": member("ONLINE", f"{GROUP}:1-9", role="PRIMARY"), "db2": member("ONLINE", f"{GROUP}:1-9"),
            "db3": member(None, "")}  # fmt: skip
    monkeypatch.setattr(readmit, "member_states", lambda _: rows)
    monkeypatch.setattr(readmit, "purged_gtids", lambda *_: {"db1": GtidSet.parse(f"{GROUP}:1-3")})
    live: Any = SimpleNamespace(name="main", nodes=("db1", "db2", "db3"), database=DATABASE)
    assert "main will run on db1 and db2" in readmission.make_plan(live, "db3").stake
    description = readmit.remaining_changes(live, "db3", RestoredPosition(f"{GROUP}:1-7"))
    assert "the 2 missing transactions" in description
    assert "no full copy is needed" in description


@pytest.mark.parametrize("passwords", [("it's",), ("new", "old")])
def test_the_current_password_is_set(passwords: tuple[str, ...]) -> None:
    """The restored node gets the current replication password, without writing it to the binary log.

    During a password rotation there are two passwords. Both are made valid, and the node logs in with the first.
    """
    statements = list(login.password_statements("cluster_replication", passwords))
    assert statements[0] == "SET GLOBAL super_read_only = OFF"
    assert statements[1] == "SET SESSION sql_log_bin = 0"
    altered = [item for item in statements if " BY " in item]
    assert [quote_literal(item) in line for item, line in zip(reversed(passwords), altered, strict=True)] == [
        True
    ] * len(passwords)
    assert [line.endswith("RETAIN CURRENT PASSWORD") for line in altered] == [False, True][: len(passwords)]
    assert statements[-2] == "SET GLOBAL super_read_only = ON"
    assert f"SOURCE_PASSWORD = {quote_literal(passwords[0])} FOR CHANNEL" in statements[-1]


def test_a_restore_begun_by_an_older_version_continues(use_model: Callable[[RestoredNode], RestoredNode]) -> None:
    """A restore that an older version of `cluster` left in the phase `joining` can be finished."""
    model = use_model(RestoredNode(data=NEW, before=OLD, running=False, joins=False, member=False))
    model.note = replace(NOTE, phase=notes.JOINING, to=str(POSITION["gtid"]))
    run_stages(model, one_node_stages.RESTORE)
    assert_serves(model, NEW)


def replicated_database(executed: str, purged: str, steps: list[str]) -> Any:
    """Return a database with primary db1 and replica db2. db1 has executed `executed` and purged `purged`."""
    reply = SimpleNamespace(rc=0, out=f"{purged}\n", err="")
    database = SimpleNamespace(mode="replication", engine="mysql", delayed={})
    return SimpleNamespace(
        name="main", nodes=("db1", "db2"), database=database, run=lambda *_, **__: reply,
        report=lambda _, text: steps.append(text), shows=executed,
    )  # fmt: skip


@pytest.fixture
def follower(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return a list that records the steps that run on the replica, in order."""
    steps: list[str] = []

    def record_step(_live: Any, node: str, *args: str, **_: Any) -> dict[str, Any]:
        assert node == "db2"
        steps.append(" ".join(args))
        return {}

    def node_states(live: Any) -> dict[str, NodeState]:
        primary = NodeState(running=True, read_only=False, master=True, position=live.shows, history=live.shows)
        replica = NodeState(
            running=True, follows="db1", io="Yes", sql="Yes", position=live.shows, history=live.shows
        )
        return {"db1": primary, "db2": replica}

    monkeypatch.setattr(replication, "exchange_step", record_step)
    monkeypatch.setattr(replication, "run_step", record_step)
    monkeypatch.setattr(replication, "node_states", node_states)
    return steps


def test_a_replica_gets_its_gtid_history_before_it_replicates(follower: list[str]) -> None:
    live = replicated_database(f"{OTHER}:1-60", "", follower)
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
    live = replicated_database(f"{OTHER}:1-60", gone, follower)
    if not why:
        assert "no full copy is needed" in replication.remaining_changes(live, "db2", RestoredPosition(here))
        return
    with pytest.raises(ClusterError) as raised:
        replication.remaining_changes(live, "db2", RestoredPosition(here))
    assert why in str(raised.value.why)
    assert "cluster rejoin db2 --clone" in str(raised.value.hint)


@pytest.mark.parametrize("words", readmit.ALREADY_JOINING)
@pytest.mark.parametrize(("until", "joined", "asked"), [(3, False, 3), (9, True, 2)])
def test_a_running_attempt_to_join_is_awaited(
    monkeypatch: pytest.MonkeyPatch, until: int, joined: bool, asked: int, words: str
) -> None:
    """If a killed run has left the server in the middle of joining its group, the next run waits for that attempt.

    The wait is needed because the server refuses to change its settings while it is joining.
    """
    statements: list[str] = []

    def ask(_node: str, sql: str) -> None:
        statements.append(sql)
        if len(statements) < until:
            raise ClusterError("the statement failed on db3", why=f"ERROR: {words}.")

    states = iter(["OFFLINE", "RECOVERING" if joined else "OFFLINE"])
    monkeypatch.setattr(readmit, "member_states", lambda _: {"db3": {"state": next(states)}})
    monkeypatch.setattr(login, "set_passwords", lambda *_: None)
    monkeypatch.setattr(readmit.time, "sleep", lambda _: None)
    live: Any = SimpleNamespace(query=ask, report=lambda *_: None)
    readmit.prepare_join(live, "db3")
    assert statements == [readmit.DISABLE_CLONE] * asked


def test_other_errors_of_the_server_are_raised(monkeypatch: pytest.MonkeyPatch) -> None:
    def ask(*_: str) -> None:
        raise ClusterError("the statement failed on db3", why="ERROR 1227: access denied")

    monkeypatch.setattr(login, "set_passwords", lambda *_: None)
    live: Any = SimpleNamespace(query=ask, report=lambda *_: None)
    with pytest.raises(ClusterError, match="the statement failed"):
        readmit.prepare_join(live, "db3")
