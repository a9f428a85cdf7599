"""Nodes that clients need are neither drained nor removed."""

from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations import nodes_in_use
from cluster_cli.operations.nodes_in_use import refuse_primaries, refuse_undrainable
from cluster_cli.render.load import parse
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/databases.yml").read_text())
CACHES = parse((ROOT / "tests/golden/inventories/caches.yml").read_text())


def refusal_message(monkeypatch: pytest.MonkeyPatch, node: str, *, removing: bool, **database: Any) -> str:
    """Try to remove or drain `node`. Return the error and its hint, or "" if there is no error.

    The keyword arguments in `database` set the state of the database `main`.
    """
    document = {"databases": {"main": {"primary": None, "writable": True} | database}, "caches": {}}
    monkeypatch.setattr(nodes_in_use, "gather", lambda *_: document)
    try:
        refuse_primaries(
            cast("Any", SimpleNamespace(topology=TOPOLOGY, inventory=None)), [node], removing=removing
        )
    except ClusterError as error:
        return f"{error.what}; {error.hint}"
    return ""


@pytest.mark.parametrize("removing", [True, False])
def test_a_node_that_accepts_writes_is_refused(monkeypatch: pytest.MonkeyPatch, removing: bool) -> None:
    message = refusal_message(monkeypatch, "db1", removing=removing, primary="db1")
    assert message == "db1 is the primary of main; switch to another primary first: cluster switchover main"
    assert not refusal_message(monkeypatch, "db2", removing=removing, primary="db1")
    assert not refusal_message(monkeypatch, "lb1", removing=removing, primary="db1")


def test_the_last_copy_is_not_removed(monkeypatch: pytest.MonkeyPatch) -> None:
    assert "may have the last copy of main" in refusal_message(monkeypatch, "db2", removing=True, writable=False)
    assert not refusal_message(monkeypatch, "db2", removing=False, writable=False)


def test_the_primary_of_a_cache_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    name, cache = next((name, item) for name, item in CACHES.caches.items() if item.engine != "memcached")
    rows = {item: {"primary": cache.nodes[0]} for item in CACHES.caches}
    monkeypatch.setattr(nodes_in_use, "gather", lambda *_: {"databases": {}, "caches": rows})
    workspace = cast("Any", SimpleNamespace(topology=CACHES, inventory=None))
    with pytest.raises(ClusterError, match=f"is the primary of {name}"):
        refuse_primaries(workspace, [cache.nodes[0]], removing=False)
    refuse_primaries(workspace, [cache.nodes[1]], removing=True)


def test_only_nodes_that_serve_requests_can_be_drained() -> None:
    topology = parse((ROOT / "inventories/lab/topology.yml").read_text())
    refuse_undrainable(topology, ["lb1", "web1"])
    with pytest.raises(ClusterError, match="ops1 cannot be drained"):
        refuse_undrainable(topology, ["web1", "ops1"])
