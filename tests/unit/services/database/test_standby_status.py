"""The state of a standby in `cluster status`, and its problems."""

import json
from typing import Any

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import standby_node
from cluster_cli.services.database import standby_status as state
from cluster_cli.topology.databases import Database

LATE = Database.model_validate({"nodes": ["db1", "db2", "db3"], "standby": {"late1": "1h"}})
SAID = {"running": True, "held": False, "io": "Yes", "sql": "Yes", "follows": "db2", "delay": 3600, "lag": 3600.0}


@pytest.mark.parametrize(
    ("answer", "problem", "shown"),
    [
        (SAID, "", "late1 stands by (delayed by 1h)"),
        (None, "does not answer, so its standby may or may not be running", "late1 DOWN"),
        ({"running": False, "why": "gone"}, "its standby does not run (gone)", "late1 DOWN"),
        (
            SAID | {"held": True, "sql": "No"},
            "applies no changes (cluster db release late1 main)",
            "late1 held",
        ),
        (SAID | {"io": "No", "why": "1236"}, "its standby does not follow (1236)", "late1 cut off"),
        (SAID | {"delay": 0}, "its standby is not delayed, but should be delayed by 1h", "late1 stands by"),
        (SAID | {"lag": 4000.0}, "its standby is 4000 s behind, but should be delayed by 1h", "late1 stands by"),
    ],
)
def test_problems_of_a_standby(answer: dict[str, Any] | None, problem: str, shown: str) -> None:
    row = state.member(answer)
    problems = [text for _, text in state.problems("main", LATE, {"late1": row})]
    assert len(problems) == bool(problem)
    assert problem in "".join(problems)
    assert standby_node("late1", row).startswith(shown)


def test_invalid_answers_are_ignored() -> None:
    assert state.rows(None) == {}
    assert state.rows(Outcome(1, "", "no such file")) == {}
    assert state.rows(Outcome(0, "nonsense", "")) == {}
    assert state.rows(Outcome(0, json.dumps({"main": SAID}), "")) == {"main": SAID}
