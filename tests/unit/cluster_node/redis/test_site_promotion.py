"""Promoting a replica succeeds even if the requested failover is refused, provided the replica becomes primary.

This can happen because the Sentinels may start a failover on their own at the same time.
"""

from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import site_promotion, switchover

SETTINGS = SimpleNamespace(address="10.0.0.3", port=6379, site=["10.0.0.3", "10.0.0.4"])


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


def test_a_promotion_continues_if_a_sentinel_acts_before_the_others_notice_the_priority(monkeypatch):
    server, commands = SimpleNamespace(follows="10.0.0.1"), []

    def call_server(_settings, *command):
        commands.append(command)
        if command[-2:] == ("replica-priority", switchover.PREFERRED_PRIORITY):
            server.follows = ""

    for module in (site_promotion, switchover):
        monkeypatch.setattr(module, "query_server", lambda *_: server)
        monkeypatch.setattr(module, "call_server", call_server)
    monkeypatch.setattr(switchover, "sentinels_know_priority", lambda *_: False)
    monkeypatch.setattr(site_promotion, "has_lease_expired", lambda _: True)
    site_promotion.take_over(SETTINGS)
    assert commands[-1] == ("10.0.0.4", "REPLICAOF", "10.0.0.3", 6379)
