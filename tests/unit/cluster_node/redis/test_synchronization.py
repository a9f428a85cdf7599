"""The progress of a replica's copy."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import synchronization
from tests.unit.cluster_node.redis.test_state_files import C1, C2, SETTINGS

DOWN = {"loading": "0", "master_link_status": "down", "master_host": C2}
WAITING = {"slave0": f"ip={C1},port=6379,state=wait_bgsave", "current_save_keys_processed": "9"}


def progress(monkeypatch, own, primary):
    replies = {C1: SimpleNamespace(info=lambda _: own), C2: SimpleNamespace(info=lambda _: primary)}
    monkeypatch.setattr(synchronization, "Connection", lambda _login, address, *_: nullcontext(replies[address]))
    return synchronization.sync_progress(SETTINGS)


@pytest.mark.parametrize(
    ("own", "expected"),
    [
        ({"loading": "0"}, ""),
        (DOWN | {"master_link_status": "up"}, ""),
        (DOWN, "waiting for the primary to finish a snapshot: 9 keys"),
        (
            DOWN | {"master_sync_in_progress": "1", "master_sync_read_bytes": str(3 << 20)},
            "copying the data of the primary: 3.0 MiB",
        ),
        (DOWN | {"loading": "1", "loading_loaded_bytes": str(1 << 20)}, "loading the data: 1.0 MiB"),
    ],
)
def test_each_phase_reports_its_progress(monkeypatch, own, expected):
    assert progress(monkeypatch, own, WAITING) == expected


def test_a_replica_that_the_primary_does_not_serve_is_unhealthy(monkeypatch):
    with pytest.raises(RefusedError, match="not connected to its primary"):
        progress(monkeypatch, DOWN, {})
