"""Tests for the services that a machine ran before `cluster` set it up.

`cluster down` starts these services again if it removes all nodes, but not if it removes only a single node.
"""

from collections.abc import Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.operations import down
from cluster_cli.render.stages import Stage
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import ConvergeResult
from tests.paths import ROOT


@pytest.mark.parametrize(("nodes", "restarted"), [([], True), (["lb1"], False)])
def test_removing_a_single_node_does_not_restart_its_previous_services(
    monkeypatch: pytest.MonkeyPatch, nodes: Sequence[str], restarted: bool
) -> None:
    playbooks: list[str] = []

    def converge(_: object, stages: Sequence[Stage], *__: object, **___: object) -> ConvergeResult:
        playbooks.extend((ROOT / "playbooks" / stage.playbook).read_text() for stage in stages)
        return ConvergeResult()

    monkeypatch.setattr(down, "converge", converge)
    monkeypatch.setattr(down, "deregister", lambda _: None)
    monkeypatch.setattr(down, "contact_all", lambda *_: [])
    monkeypatch.setattr(down.contact, "remove_authority", lambda _: None)
    workspace = SimpleNamespace(render=lambda: None, host=None)
    run: Any = SimpleNamespace(workspace=workspace, folder=SimpleNamespace(path=Path()), emit=None, redact=None)
    down.remove_from_machines(cast(Run, run), nodes)
    assert ["restart_previous: false" in text for text in playbooks] == [not restarted]
