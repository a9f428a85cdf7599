"""A switchover waits until every replica that Sentinel might promote has all writes."""

from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import switchover


@pytest.mark.parametrize("offsets", [{"a": 7, "b": 6}, {"a": 7}], ids=["behind", "no answer"])
def test_a_replica_that_may_lack_writes_prevents_the_switchover(offsets, monkeypatch):
    servers = {node: SimpleNamespace(offset=offset) for node, offset in offsets.items()}
    monkeypatch.setattr(switchover, "query_all", lambda *_: servers)
    monkeypatch.setattr(switchover, "CATCH_UP_SECONDS", 0)
    with pytest.raises(RefusedError, match="has not received all writes"):
        switchover.wait_for_offset(None, 7, {"a": "10.0.0.1", "b": "10.0.0.2"})
    servers["b"] = SimpleNamespace(offset=7)
    switchover.wait_for_offset(None, 7, {"a": "10.0.0.1", "b": "10.0.0.2"})


def test_a_switchover_waits_until_the_sentinels_know_that_a_replica_has_synchronized(monkeypatch):
    replies = [[{"a": 100}, {"a": 0}], [{"a": 100}, {"a": 100}]]
    monkeypatch.setattr(switchover, "known_priorities", lambda _: replies.pop(0))
    switchover.wait_until_promotable(SimpleNamespace(is_at_own_site=lambda _: True), {"c1": "a"})
    assert not replies


def test_a_primary_stops_only_when_the_sentinels_name_its_successor(monkeypatch):
    replies = ["old", "new"]
    monkeypatch.setattr(switchover, "query_server", lambda *_: SimpleNamespace(replicas=1))
    monkeypatch.setattr(switchover, "switch_over", lambda _: "new")
    monkeypatch.setattr(switchover, "primary", lambda _: replies.pop(0))
    for name in ("delete_links", "save_for_other_engine"):
        monkeypatch.setattr(switchover, name, lambda _: None)
    switchover.hand_over(SimpleNamespace(address="old"))
    assert not replies
