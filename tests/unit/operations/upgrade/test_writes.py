"""An upgrade moves the primary of a database or cache to another node, as `cluster switchover` does."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.control.caches import switchover as cache
from cluster_cli.control.database import switchover
from cluster_cli.operations.upgrade.writes import switch_over_primaries
from cluster_cli.render.load import parse
from tests.unit.operations.status_document import status_document

TOPOLOGY = parse("""
name: shop
provider: podman
nodes: {a: {}, b: {}, c: {}}
databases: {main: {nodes: [a, b, c]}}
caches: {sessions: {nodes: [a, b, c]}}
""")


def test_each_service_moves_its_own_writes(monkeypatch: pytest.MonkeyPatch) -> None:
    moved: list[tuple[object, str]] = []
    for module in (cache, switchover):
        monkeypatch.setattr(module, "make_plan", lambda live, **_: live.name)
        monkeypatch.setattr(module, "carry_out", lambda _, plan, mover=module: moved.append((mover, plan)))
    run: Any = SimpleNamespace(workspace=SimpleNamespace(topology=TOPOLOGY), emit=None)
    for node in TOPOLOGY.nodes:
        switch_over_primaries(run, "move", status_document(TOPOLOGY), node)
    assert moved == [(switchover, "main"), (cache, "sessions")]
