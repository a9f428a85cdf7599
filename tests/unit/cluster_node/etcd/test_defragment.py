"""Defragmentation of etcd: one member at a time, and the leader last."""

from typing import Any

import pytest

from cluster_node.etcd import defragment

MEMBERS = ["n1", "n2", "n3"]
LOG: list[str] = []


class Member:
    """A fake etcd member. At first, n1 is the leader."""

    leader, down = "n1", ""

    def __init__(self, _settings: object, node: str) -> None:
        self.node = node

    def is_leader(self) -> bool:
        return Member.leader == self.node

    def has_quorum(self) -> bool:
        return Member.down != self.node

    def size(self) -> int:
        return 1

    def log_in(self) -> None:
        """Every member accepts the login."""

    def call(self, path: str, *_: float, **fields: Any) -> dict[str, Any]:
        LOG.append(f"{self.node} {path.removeprefix('maintenance/')}")
        if path.endswith("leadership"):
            Member.leader = fields["targetID"]
        alarms = [{"memberID": "n2", "alarm": "NOSPACE"}] if fields.get("action") == "GET" else []
        return {
            "header": {"member_id": self.node, "revision": 7},
            "members": [{"ID": name} for name in MEMBERS],
            "alarms": alarms,
        }


@pytest.fixture(autouse=True)
def cluster(monkeypatch: pytest.MonkeyPatch) -> None:
    LOG.clear()
    Member.leader, Member.down = "n1", ""
    monkeypatch.setattr(defragment, "Client", Member)


def run_on(node: str, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Run the program on a node, and return the requests that change something."""
    settings = {"node": node, "addresses": dict.fromkeys(MEMBERS, "")}
    monkeypatch.setattr(defragment, "read_json", lambda _: settings)
    defragment.defragment()
    return [line for line in LOG if line.split()[1] in ("kv/compaction", "defragment", "transfer-leadership")]


def test_the_leader_is_last_and_transfers_its_leadership(monkeypatch: pytest.MonkeyPatch) -> None:
    """The followers are defragmented first. The leader then hands over its leadership and is defragmented.

    One member has the alarm NOSPACE, so old values are removed at the start, and the alarm is cleared at the end.
    """
    expected = ["n1 kv/compaction", "n2 defragment", "n3 defragment", "n1 transfer-leadership", "n1 defragment"]
    assert run_on("n1", monkeypatch) == expected
    assert LOG[-2:] == ["n1 alarm", "n1 alarm"]


def test_only_the_leader_acts(monkeypatch: pytest.MonkeyPatch) -> None:
    assert run_on("n2", monkeypatch) == []


def test_defragmentation_needs_all_other_members(monkeypatch: pytest.MonkeyPatch) -> None:
    Member.down = "n3"
    with pytest.raises(defragment.RefusedError, match="n3"):
        run_on("n1", monkeypatch)
    assert "n2 defragment" not in LOG
