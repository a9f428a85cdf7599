"""`cluster status` shows the state and the problems of a standby."""

import json
from typing import Any

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import describe_standby_node
from cluster_cli.services.database import standby_status as state
from cluster_cli.topology.databases import Database

DELAYED = Database.model_validate({"nodes": ["db1", "db2", "db3"], "standby": {"late1": "1h"}})
REPLY = {"running": True, "held": False, "io": "Yes", "sql": "Yes", "follows": "db2", "delay": 3600, "lag": 3600.0}


@pytest.mark.parametrize(
    ("answer", "problem", "shown"),
    [
        (REPLY, "", "late1 stands by (delayed by 1h)"),
        (None, "does not answer, so its standby may or may not be running", "late1 DOWN"),
        ({"running": False, "why": "gone"}, "its standby is not running (gone)", "late1 DOWN"),
        (
            REPLY | {"held": True, "sql": "No"},
            "applies no changes (cluster db release late1 main)",
            "late1 held",
        ),
        (REPLY | {"io": "No", "why": "1236"}, "its standby is not replicating (1236)", "late1 cut off"),
        (REPLY | {"diverged": True, "why": "x"}, "has stopped: x (cluster rejoin late1 main)", "late1 diverged"),
        (REPLY | {"delay": 0}, "its standby is not delayed, but should be delayed by 1h", "late1 stands by"),
        (REPLY | {"lag": 4000.0}, "its standby is 4000 s behind, but should be delayed by 1h", "late1 stands by"),
    ],
)
def test_the_problems_of_a_standby_are_reported(answer: dict[str, Any] | None, problem: str, shown: str) -> None:
    row = state.member(answer)
    problems = [text for _, text in state.problems("main", DELAYED, {"late1": row})]
    assert len(problems) == bool(problem)
    assert problem in "".join(problems)
    assert describe_standby_node("late1", row).startswith(shown)


def test_invalid_replies_are_ignored() -> None:
    assert state.parse_reports(None) == {}
    assert state.parse_reports(Outcome(1, "", "no such file")) == {}
    assert state.parse_reports(Outcome(0, "nonsense", "")) == {}
    assert state.parse_reports(Outcome(0, json.dumps({"main": REPLY}), "")) == {"main": REPLY}
