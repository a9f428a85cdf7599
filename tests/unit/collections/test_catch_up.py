"""A wait lasts as long as the node makes progress."""

from itertools import chain, cycle
from types import SimpleNamespace

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils import catch_up


@pytest.mark.parametrize(
    ("texts", "stalled", "shown"),
    [
        (chain(map(str, range(1000)), [""]), False, 1000),
        (cycle(["1 MiB"]), True, 1),
        (cycle(["1 MiB", "2 MiB"]), True, 2),
    ],
    ids=["advancing", "stuck", "starting over"],
)
def test_only_new_progress_extends_the_wait(monkeypatch, texts, stalled, shown):
    pauses, reports = [], []
    monkeypatch.setattr(catch_up, "time", SimpleNamespace(monotonic=lambda: sum(pauses), sleep=pauses.append))
    monkeypatch.setattr(catch_up, "report_progress", lambda _node, text: reports.append(text))
    assert bool(catch_up.follow_progress("c1", lambda: next(texts), 60)) == stalled
    assert len(reports) == shown
