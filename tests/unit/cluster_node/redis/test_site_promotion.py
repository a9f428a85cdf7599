"""Promoting a replica succeeds even if the requested failover is refused, provided the replica becomes primary.

This can happen because the Sentinels may start a failover on their own at the same time.
"""

from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import site_promotion

SETTINGS = SimpleNamespace(address="10.0.0.3")


def refusing_step(reason):
    def step(*_):
        raise RefusedError(reason)

    return step


def test_a_refusal_counts_only_if_the_server_does_not_become_the_primary(monkeypatch):
    monkeypatch.setattr(site_promotion, "query_server", lambda *_: SimpleNamespace(follows="10.0.0.1"))
    monkeypatch.setattr(site_promotion, "start_failover", refusing_step("NOGOODSLAVE"))
    monkeypatch.setattr(site_promotion, "wait_for_promotion", lambda *_: SETTINGS.address)
    site_promotion.promote(SETTINGS, "10.0.0.1")
    monkeypatch.setattr(site_promotion, "wait_for_promotion", refusing_step("not in time"))
    with pytest.raises(RefusedError, match="NOGOODSLAVE"):
        site_promotion.promote(SETTINGS, "10.0.0.1")
