"""A standby replicates from a healthy replica rather than the primary, and changes its source only if needed."""

from dataclasses import dataclass
from typing import Any

import pytest

from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.standby.source_choice import AVOID_SECONDS, SILENT_SECONDS, SourceHistory, best_source

ADDRESSES = {"db1": "192.0.2.1", "db2": "192.0.2.2", "db3": "192.0.2.3"}
REPLICA = {"fit": True, "primary": False, "clients": 3, "position": "7-1-9", "history": "7-1-9"}


@dataclass(frozen=True)
class Node:
    """A node of the database."""

    name: str

    @property
    def address(self) -> str:
        return ADDRESSES[self.name]


def nodes(**states: dict[str, Any]) -> Any:
    return {Node(name): REPLICA | state for name, state in states.items()}


def replicates_from(node: str) -> ReplicaStatus | None:
    return ReplicaStatus(ADDRESSES[node], 3306, 60, True, "Yes", "Yes", 0, "", "", 60, "7-1-9") if node else None


PRIMARY = {"primary": True, "clients": 9}
BOTH = nodes(db1=PRIMARY, db2={})


@pytest.mark.parametrize(
    ("current", "found", "avoided", "best"),
    [
        ("", BOTH, "", "db2"),
        ("db1", BOTH, "", "db2"),
        ("db1", nodes(db1=PRIMARY), "", "db1"),
        ("db2", nodes(db1=PRIMARY, db2={}, db3={"clients": 0}), "", "db2"),
        ("db2", nodes(db1=PRIMARY, db2={"fit": False}, db3={}), "", "db3"),
        ("db2", nodes(db1=PRIMARY, db2={}, db3={}), "db2", "db3"),
        ("db2", nodes(db2={}), "db2", "db2"),
        ("db1", nodes(db1=PRIMARY, db2={"reaches_back": False}), "", "db1"),
        ("", nodes(db1=PRIMARY | {"reaches_back": True}, db2={"reaches_back": False}), "", "db1"),
        ("db2", nodes(db2={"reaches_back": False}), "", "db2"),
        ("db2", nodes(db1={"position": "7-1-4"}), "", ""),  # db1 lacks transactions that the standby has
        ("db2", nodes(db1={"history": "7-2-9"}), "", ""),  # db1 has a different history
    ],
)
def test_a_healthy_replica_with_all_transactions_is_the_preferred_source(
    current: str, found: Any, avoided: str, best: str
) -> None:
    experience = SourceHistory(lambda: 100.0)
    if avoided:
        experience.avoid(ADDRESSES[avoided])
    source = best_source(replicates_from(current), found, "7-1-5", experience)
    assert (source.name if source else "") == best


def test_an_unresponsive_source_is_avoided_for_a_while() -> None:
    clock = [0.0]
    experience = SourceHistory(lambda: clock[0])
    assert not experience.is_silent()
    clock[0] = SILENT_SECONDS + 1
    assert experience.is_silent()
    experience.avoid(ADDRESSES["db1"])
    assert experience.is_avoided(ADDRESSES["db1"])
    assert not experience.is_silent()
    clock[0] += AVOID_SECONDS + 1
    assert not experience.is_avoided(ADDRESSES["db1"])
