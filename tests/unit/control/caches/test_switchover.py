"""An impossible switchover of a cache is refused with a reason."""

from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.caches.live import LiveCache
from cluster_cli.control.caches.switchover import make_plan
from cluster_cli.topology.caches import Cache


def refusal(monkeypatch: pytest.MonkeyPatch, to: str | None, **states: str | None) -> str:
    """Return the error of a switchover while the nodes have `states`."""
    primary = next((node for node, state in states.items() if state == "primary"), None)
    document: dict[str, Any] = {
        "primary": primary,
        "sites": {},
        "nodes": {node: {"state": row} for node, row in states.items()},
    }
    monkeypatch.setattr(LiveCache, "state", lambda _: document)
    live = LiveCache("sessions", Cache.model_construct(nodes=tuple(states)), None)  # type: ignore[arg-type]
    with pytest.raises(ClusterError) as raised:
        make_plan(live, to)
    return str(raised.value.what)


def test_the_new_primary_must_be_a_connected_replica(monkeypatch: pytest.MonkeyPatch) -> None:
    assert refusal(monkeypatch, None, c1="primary", c2=None) == "no other node can accept writes now"
    assert refusal(monkeypatch, "c2", c1="primary", c2="disconnected") == "c2 cannot accept writes now"
    assert refusal(monkeypatch, None, c1="replica", c2="replica") == "no other node can accept writes now"


def test_the_current_primary_and_nodes_outside_the_cache_are_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    assert refusal(monkeypatch, "c1", c1="primary", c2="replica") == "c1 already accepts writes"
    assert refusal(monkeypatch, "web1", c1="primary", c2="replica") == "web1 is not a node of cache sessions"
