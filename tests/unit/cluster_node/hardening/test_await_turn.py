"""A node installs updates only in its night, and only if the other nodes can do without it."""

import json
import time
from datetime import datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_node.base import turns
from cluster_node.base.declared_services import Service
from cluster_node.hardening import await_turn

GROUPS = [
    {"title": "database main", "peers": ["db2", "db3"], "may_be_down": 0},
    {"title": "web server shop", "peers": ["web1", "web2"], "may_be_down": 1},
]
TURN = {"node": "db1", "window": "23:00", "night": 0, "nights": 1, "groups": GROUPS}


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    state = SimpleNamespace(down=[], services=[])
    (tmp_path / "turn.json").write_text(json.dumps(TURN))
    monkeypatch.setattr("sys.argv", ["await-turn", str(tmp_path / "turn.json"), "0"])
    monkeypatch.setattr(turns, "ask", lambda _, peer: "does not answer" if peer in state.down else "")
    monkeypatch.setattr(await_turn, "running_services", lambda: state.services)
    monkeypatch.setattr(await_turn, "POSTPONED", tmp_path / "postponed")
    return state


@pytest.mark.parametrize(("down", "code"), [([], 0), (["db3"], 1), (["web1"], 0), (["web1", "web2"], 1)])
def test_updates_wait_while_members_are_down(node: SimpleNamespace, down: list[str], code: int) -> None:
    node.down = down
    assert await_turn.main() == code
    assert await_turn.POSTPONED.exists() == bool(code)


def test_a_service_can_object(node: SimpleNamespace) -> None:
    node.services = [Service({"service": "osds", "may_restart": "echo 12 PGs would stop >&2; false"}, 0)]
    assert await_turn.main() == 1
    assert "osds: 12 PGs would stop" in await_turn.POSTPONED.read_text()


def test_the_unit_fails_after_a_week_without_updates(node: SimpleNamespace) -> None:
    await_turn.POSTPONED.write_text(f"{time.time() - 8 * 86400:.0f} db2 does not answer\n")
    node.down = ["db2"]
    assert await_turn.main() == 255
    node.down = []
    assert await_turn.main() == 0
    assert not await_turn.POSTPONED.exists()


def test_a_night_continues_after_midnight_and_belongs_to_one_set_of_nodes() -> None:
    def owners(now: datetime) -> list[int]:
        return [night for night in range(3) if turns.is_own_night(TURN | {"night": night, "nights": 3}, now)]

    evenings = [datetime(2026, 12, 30, 23, 0) + timedelta(days=day) for day in range(3)]
    assert sorted(map(owners, evenings)) == [[0], [1], [2]]
    assert [owners(evening + timedelta(hours=3)) for evening in evenings] == list(map(owners, evenings))


@pytest.mark.parametrize(
    ("server", "updates", "goes_first", "problem"),
    [
        ("active running", "inactive dead", False, ""),
        ("active running", "failed failed", False, ""),
        ("activating start", "inactive dead", False, "does not run mariadb.service"),
        ("active running", "activating start-post", False, "is busy with apt-daily-upgrade.service"),
        ("active running", "activating condition", False, ""),
        ("active running", "activating condition", True, "is busy with apt-daily-upgrade.service"),
    ],
)
def test_the_answer_of_a_peer(server: str, updates: str, goes_first: bool, problem: str) -> None:
    block = "Id={}.service\nActiveState={}\nSubState={}\n".format
    answer = block("apt-daily-upgrade", *updates.split()) + "\n" + block("mariadb", *server.split())
    assert turns.problem_in(answer, goes_first=goes_first) == problem


def test_a_peer_that_restarts_a_service_says_so() -> None:
    answer = f"{turns.MARK}\nId=garb.service\nActiveState=activating\nSubState=start\n"
    assert turns.problem_in(answer, goes_first=False) == turns.RESTARTING


def test_an_empty_answer_is_no_sign_of_health() -> None:
    assert turns.problem_in("", goes_first=False)
