"""Tests for deleting lab nodes that are no longer in the topology."""

import json
from contextlib import nullcontext
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.operations import apply, removed_nodes
from cluster_cli.operations.removed_nodes import refuse_data_loss
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT
from tests.unit.fake_caller import FakeCaller
from tests.unit.providers.fake import VIRTUAL_MACHINES, Hypervisor


@pytest.mark.parametrize(
    ("options", "answers", "removed"),
    [
        ({"may_delete": True}, [], ["web4"]),
        ({}, ["yes"], ["web4"]),
        ({}, ["no"], []),
        ({}, [], []),
        ({"nodes": ["web1"]}, ["yes"], []),  # a run on some nodes does not ask
    ],
)
def test_nothing_is_removed_without_consent(
    hypervisor: Hypervisor, caller: FakeCaller, options: Any, answers: list[str], removed: list[str]
) -> None:
    """If nodes are kept, the message suggests --remove-nodes."""
    hypervisor.states["web4"] = "running"
    caller.answers += answers
    assert apply.nodes_to_remove(Workspace.open(ROOT / "inventories/lab"), apply.Request(**options)) == removed
    assert ("--remove-nodes" in caller.text) is (not removed)


def test_nodes_are_not_removed_while_the_database_is_not_writable() -> None:
    """A node is not removed if the remaining nodes of its database do not accept writes."""
    refuse_data_loss(["db3"], {"main": {"writable": True}})
    with pytest.raises(ClusterError, match="db3: not removed"):
        refuse_data_loss(["db3"], {"main": {"writable": False}})


HAS_BACKUPS = json.dumps({"databases": {"main": {"copies": {"good": {"at": 1}}}}})
TESTED, UNTESTED = ({"copies": {"at": "2026-12-01"}, "proof": {"at": at}} for at in ("2026-12-01", None))


@pytest.mark.parametrize(
    ("answer", "other", "refused"),
    [
        (Outcome(0, HAS_BACKUPS, ""), UNTESTED, True),
        (Outcome(0, HAS_BACKUPS, ""), TESTED, False),
        (Outcome(0, removed_nodes.NO_BACKUPS, ""), UNTESTED, False),
        (Outcome(125, "", "it is not running"), UNTESTED, True),
    ],
)
def test_the_only_tested_backups_are_not_removed(
    monkeypatch: pytest.MonkeyPatch, hypervisor: Hypervisor, answer: Outcome, other: Any, refused: bool
) -> None:
    """The backup node bak2 has replaced bak1 in the topology.

    bak1 is removed only if bak2's backups have passed a restore test, or if bak1 is known to have no backups.
    """
    hypervisor.states, hypervisor.answer = {"bak1": "running"}, answer
    document = {"databases": {}, "backups": {"main": {"bak2": other}}, "nodes": {"bak2": {"reachable": True}}}
    monkeypatch.setattr(removed_nodes, "gather", lambda *_: document)
    workspace = SimpleNamespace(topology=SimpleNamespace(traits=VIRTUAL_MACHINES), render=lambda: None)
    run = cast("Any", SimpleNamespace(workspace=workspace, stage=lambda *_: nullcontext()))
    with pytest.raises(ClusterError, match="bak1 cannot be removed now") if refused else nullcontext():
        removed_nodes.remove(run, ["bak1"])
    assert ("bak1" in hypervisor.states) is refused
