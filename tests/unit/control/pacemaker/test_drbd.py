"""`cluster rejoin` gives up a copy only after a split brain, with consent, and after it has saved that copy."""

import json
from dataclasses import dataclass, field
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.pacemaker.drbd import LiveDrbd, Rejoin
from cluster_cli.nodes.ssh import CommandResult

SECONDARY = {
    **{"role": "Secondary", "disk": "UpToDate", "connection": "Connected", "replication": "Established"},
    **{"suspended": False, "split_brain": False, "size": 10**9, "out_of_sync": 0, "promotable": ["n1", "n2"]},
}
APART = {"connection": "StandAlone", "replication": "Off"}
SPLIT = {**APART, "split_brain": True}


@dataclass(frozen=True)
class Fake(LiveDrbd):
    """Two nodes, of which n1 is the primary. Their copies are the same after `discard`."""

    changes: dict[str, dict[str, Any] | None] = field(default_factory=dict)
    free: int = 10**10
    failing: str = ""
    steps: list[tuple[str, str]] = field(default_factory=list)

    @property
    def nodes(self) -> tuple[str, ...]:
        return ("n1", "n2")

    def run(self, node: str, command: str, stdin: str = "", seconds: float = 0) -> CommandResult:  # noqa: ARG002
        step, changes = command.split()[3], self.changes.get(node, {})
        if changes is None or step == self.failing:
            return CommandResult(node, 255 if changes is None else 1, "", "failed")
        own = SECONDARY | {"role": "Primary" if node == "n1" else "Secondary"} | changes
        replies = {
            "status": {"resources": {"data": own}},
            "room": {"needed": 10**9, "free": self.free, "folder": "/var/lib/cluster-drbd"},
            "save": {"left": 0, "path": "image"},
        }
        if step not in ("status", "room"):
            self.steps.append((step, node))
        if step == "discard":
            self.changes.clear()
        return CommandResult(node, 0, json.dumps(replies.get(step, {})), "")


def fake(n1: dict[str, Any] | None, n2: dict[str, Any] | None, **more: Any) -> Fake:
    return Fake("data", None, changes={"n1": n1, "n2": n2}, **more)  # type: ignore[arg-type]


def test_the_loser_is_saved_before_it_is_overwritten() -> None:
    live = fake(SPLIT, APART)  # often only one node notices
    plan = Rejoin().make_plan(live, "n2")
    assert "only n2" in plan.stake
    assert live.steps == []
    Rejoin().carry_out(live, plan)
    assert live.steps == [("retire", "n2"), ("save", "n2"), ("connect", "n1"), ("discard", "n2")]


def test_nothing_is_overwritten_if_the_image_fails() -> None:
    live = fake(SPLIT, SPLIT, failing="save")
    with pytest.raises(ClusterError):
        Rejoin().carry_out(live, Rejoin().make_plan(live, "n2"))
    assert live.steps == [("retire", "n2")]


def test_giving_up_the_primary_warns_of_the_stop() -> None:
    assert "its group stops" in Rejoin().make_plan(fake(SPLIT, SPLIT), "n1").stake


def test_a_mere_disconnection_gives_up_nothing() -> None:
    plan = Rejoin().make_plan(fake(APART, APART), "n1")
    assert (plan.stake, plan.details) == ("", {})


@pytest.mark.parametrize(
    ("live", "message"),
    [
        (fake({}, {}), "has all data"),
        (fake(None, SPLIT), "must run on both nodes"),
        (fake({**SPLIT, "disk": "Inconsistent"}, SPLIT), "n1 has no complete copy"),
        (fake(SPLIT, SPLIT, free=10**8), "no room"),
    ],
)
def test_refusals(live: Fake, message: str) -> None:
    with pytest.raises(ClusterError, match=message):
        Rejoin().make_plan(live, "n2")
    assert live.steps == []


@pytest.mark.parametrize(
    "changes", [APART, {"disk": "Inconsistent", "replication": "SyncTarget"}, {"promotable": ["n1"]}, None]
)
def test_a_secondary_is_not_ready_unless_it_could_be_promoted_with_all_data(
    changes: dict[str, Any] | None,
) -> None:
    assert [copy["ready"] for copy in fake({}, changes).state()["copies"].values()] == [True, False]
