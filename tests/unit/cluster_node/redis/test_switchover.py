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
