"""A repeated command waits while db2 still receives its data, because the donor db1 does not count until then."""

from itertools import chain, repeat
from types import SimpleNamespace

import pytest

from cluster_cli.operations.rolling import running_copy
from cluster_cli.operations.upgrade import progress
from cluster_cli.operations.upgrade.activity import Activity
from tests.unit.operations.upgrade.three_tier import TOPOLOGY, document

COPYING = ("db1", "db2")


@pytest.fixture
def waited(tmp_path, monkeypatch):
    """Return a function that takes the unhealthy nodes at each look, and returns the seconds of the wait."""
    clock = SimpleNamespace(now=0)
    clock.monotonic, clock.sleep = lambda: clock.now, lambda seconds: setattr(clock, "now", clock.now + seconds)
    monkeypatch.setattr(running_copy, "time", clock)
    monkeypatch.setattr(running_copy, "report_wait", lambda *_: None)
    workspace = SimpleNamespace(
        topology=TOPOLOGY, inventory=None, host=lambda _: None, paths=SimpleNamespace(state=tmp_path)
    )

    def wait(*looks, moving=True, interrupted=True):
        unhealthy = chain(looks, repeat(looks[-1]))
        monkeypatch.setattr(running_copy, "gather", lambda *_: document(*next(unhealthy)))
        monkeypatch.setattr(Activity, "has_moved_data", lambda self: moving and "mariadb" in self.units)
        if interrupted:
            progress.mark_started(workspace, "db2")
        running_copy.wait_for_running_copy(workspace, "db2", replacing=True)
        return clock.now

    return wait


def test_a_long_copy_is_waited_for_until_the_donor_is_back(waited):
    assert waited(*[COPYING] * 30, ("db2",)) == 30 * running_copy.POLL_SECONDS


def test_the_wait_ends_if_no_data_moves(waited):
    assert waited(COPYING, moving=False) == running_copy.PATIENCE_SECONDS


def test_another_node_that_is_down_is_not_waited_for(waited):
    assert waited(("db1",)) == 0


def test_a_first_attempt_does_not_wait(waited):
    assert waited(COPYING, interrupted=False) == 0


def test_a_passing_backlog_is_waited_out(monkeypatch):
    backlogs = iter([2, 1, 0])
    group = SimpleNamespace(nodes=("n1",), needed=1, backlog=lambda status: status)
    monkeypatch.setattr(running_copy, "cluster_of", lambda _: SimpleNamespace(members=lambda: [group]))
    monkeypatch.setattr(running_copy, "gather", lambda *_: next(backlogs))
    monkeypatch.setattr(running_copy, "report_wait", lambda *_: None)
    monkeypatch.setattr(running_copy, "BACKLOG_POLL_SECONDS", 0)
    assert running_copy.status_in_sync(SimpleNamespace(topology=None, inventory=None), "n1") == 0
