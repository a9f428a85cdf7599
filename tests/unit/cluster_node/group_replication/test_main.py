"""A MySQL server rejoins its group by itself. If its commits are stuck, it leaves the group to join it again."""

import time
from typing import Any

import pytest

from cluster_node.group_replication import main, membership
from cluster_node.group_replication.stuck_commits import WAITING, StuckCommits
from cluster_node.mysql.group import DELETE_RELAY_LOG

GROUP = ((1, "ONLINE", "PRIMARY"), (0, "ONLINE", "SECONDARY"))
OUTSIDE = ((1, "OFFLINE", ""),)
ACCOUNT = ({"name": "cluster_replication", "password": "word"},)
STUCK = ({"Id": 7, "Time": 12, "State": WAITING},)


class Server:
    """A fake server that sees the members in `group`. `executed` records the statements that change something."""

    def __init__(
        self, group: Any, *, starting: int = 0, offline: int = 0, account: Any = ACCOUNT, sessions: Any = ()
    ) -> None:
        members = [{"own": own, "state": state, "role": role} for own, state, role in group]
        self.answers = {
            "replication_group_members": members,
            "slave_master_info": account,
            "PROCESSLIST": sessions,
            "received_transaction_set": (),
        }
        self.values = {"bootstrap": starting, "offline": offline}
        self.executed: list[str] = []

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None:
        pass

    def rows(self, sql: str) -> Any:
        return next(result for part, result in self.answers.items() if part in sql)

    def value(self, sql: str, *_: object) -> int:
        return next(value for part, value in self.values.items() if part in sql)

    def execute(self, sql: str) -> None:
        self.executed.append(sql)


def check_once(monkeypatch: pytest.MonkeyPatch, server: Server, others: str, commits: StuckCommits) -> str:
    """Check a server once. `others` is "" if a working group exists, or else the reason why none was found."""
    for module in (main, membership):
        monkeypatch.setattr(module, "connect", lambda *_: server)
        monkeypatch.setattr(module, "explain_missing_group", lambda *_: others)
    return main.check(["192.0.2.2"], "ca.pem", commits)


@pytest.mark.parametrize(
    ("server", "others", "executed"),
    [
        (Server(OUTSIDE), "", ["START GROUP_REPLICATION"]),
        (Server(((1, "ERROR", ""),)), "", ["STOP GROUP_REPLICATION", "START GROUP_REPLICATION"]),
        (Server(OUTSIDE), "db2 is OFFLINE", []),  # the program does not start a new group
        (Server(OUTSIDE, starting=1), "", []),  # the Ansible role is starting the group
        (Server(OUTSIDE, account=()), "", []),
        (Server(((1, "RECOVERING", ""),)), "", []),
        (Server(GROUP), "", []),
        (Server(GROUP, offline=1), "", ["SET GLOBAL offline_mode = OFF"]),
    ],
)
def test_a_server_joins_a_working_group(
    monkeypatch: pytest.MonkeyPatch, server: Server, others: str, executed: list[str]
) -> None:
    check_once(monkeypatch, server, others, StuckCommits())
    assert server.executed == executed


@pytest.mark.parametrize(("has_all", "executed"), [(1, [DELETE_RELAY_LOG]), (0, [])])
def test_the_relay_log_is_deleted_only_if_another_member_has_applied_it(
    monkeypatch: pytest.MonkeyPatch, has_all: int, executed: list[str]
) -> None:
    server, other = Server(OUTSIDE), Server(GROUP)
    server.answers["received_transaction_set"] = [{"received_transaction_set": "a:1-9"}]
    other.values["GTID_SUBSET"] = has_all
    monkeypatch.setattr(membership, "RemoteServer", lambda *_, **__: other)
    for module in (main, membership):
        monkeypatch.setattr(module, "connect", lambda *_: server)
    main.check(["192.0.2.2"], "ca.pem", StuckCommits())
    assert server.executed == [*executed, "START GROUP_REPLICATION"]


RESTART_GROUP = [
    "SET GLOBAL offline_mode = ON",
    "SET GLOBAL group_replication_bootstrap_group = ON",
    "START GROUP_REPLICATION",
    "SET GLOBAL group_replication_bootstrap_group = OFF",
    "SET GLOBAL offline_mode = OFF",
]


@pytest.mark.parametrize(
    ("group", "others", "executed", "done"),
    [
        (GROUP, "db2 is OFFLINE", [], "left the group to join it again: 1 commits waited"),
        (((1, "RECOVERING", ""), (0, "ONLINE", "PRIMARY")), "", [], "left the group to join it again"),
        (GROUP[:1], "", [], "left the group to join it again: 1 commits waited"),
        (GROUP[:1], "db2 is OFFLINE", RESTART_GROUP, "started the group again: 1 commits waited"),
    ],
)
def test_a_server_with_stuck_commits_leaves_its_group(
    monkeypatch: pytest.MonkeyPatch, group: Any, others: str, executed: list[str], done: str
) -> None:
    server, commits, times = Server(group, sessions=STUCK), StuckCommits(), iter((100.0, 110.0))
    monkeypatch.setattr(time, "monotonic", lambda: next(times))
    assert not check_once(monkeypatch, server, others, commits)
    assert check_once(monkeypatch, server, others, commits).startswith(done)
    assert server.executed == ["STOP GROUP_REPLICATION", *executed]
