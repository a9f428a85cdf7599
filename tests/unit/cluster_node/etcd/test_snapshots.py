"""A restore raises the revision only if all members can do so."""

import pytest

from cluster_node.etcd import snapshots


@pytest.mark.parametrize(
    ("usage", "mixed", "bumps"),
    [("--bump-revision uint", "", True), ("--bump-revision uint", "1", False), ("--data-dir", "", False)],
)
def test_revisions_move_forward_where_etcd_can_do_that(monkeypatch, usage, mixed, bumps):
    options = []
    data = {"addresses": {"n1": "10.0.0.1"}, "node": "n1", "cluster": "locks", "revision": 7}
    monkeypatch.setenv("CLUSTER_MIXED_VERSIONS", mixed)
    monkeypatch.setattr(snapshots, "read_json", lambda _: data)
    monkeypatch.setattr(snapshots, "command_output", lambda *_: usage)
    monkeypatch.setattr(snapshots, "restore", lambda *args: options.extend(args))
    snapshots.restore_snapshot("/from", "/to")
    assert ("--mark-compacted" in options) == any(x.startswith("--bump-revision=") for x in options) == bumps
