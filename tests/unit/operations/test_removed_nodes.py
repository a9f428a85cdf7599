"""Tests for deleting lab nodes that are no longer in the topology."""

import json
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.show import removed_nodes as asking
from cluster_cli.operations import removed_nodes
from cluster_cli.operations.removed_nodes import refuse_data_loss
from cluster_cli.providers.containers.command import ProcessResult

WORKSPACE = cast("Any", SimpleNamespace())


@pytest.mark.parametrize(("agreed", "removed"), [(True, ["web3"]), (False, [])])
def test_nothing_is_removed_without_consent(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], agreed: bool, removed: list[str]
) -> None:
    """A run without a terminal removes nodes only with --remove-nodes. Otherwise, it suggests that option."""
    monkeypatch.setattr(asking, "removed_nodes", lambda _: ["web3"])
    assert asking.nodes_to_remove(WORKSPACE, Path("shop"), agreed=agreed, may_ask=True) == removed
    assert ("cluster up shop --remove-nodes" in capsys.readouterr().err) is not agreed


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
        (ProcessResult((), 0, HAS_BACKUPS, ""), UNTESTED, True),
        (ProcessResult((), 0, HAS_BACKUPS, ""), TESTED, False),
        (ProcessResult((), 0, removed_nodes.NO_BACKUPS, ""), UNTESTED, False),
        (ProcessResult((), 125, "", "it is not running"), UNTESTED, True),
    ],
)
def test_the_only_tested_backups_are_not_removed(
    monkeypatch: pytest.MonkeyPatch, answer: ProcessResult, other: Any, refused: bool
) -> None:
    """The backup node bak2 has replaced bak1 in the topology.

    bak1 is removed only if bak2's backups have passed a restore test, or if bak1 is known to have no backups.
    """
    removed: list[str] = []
    lab = SimpleNamespace(exec=lambda *_: answer, remove=lambda names, _: removed.extend(names))
    document = {"databases": {}, "backups": {"main": {"bak2": other}}, "nodes": {"bak2": {"reachable": True}}}
    monkeypatch.setattr(removed_nodes, "open_lab", lambda _: lab)
    monkeypatch.setattr(removed_nodes, "gather", lambda *_: document)
    workspace = SimpleNamespace(topology=None, render=lambda: None)
    run = cast("Any", SimpleNamespace(workspace=workspace, stage=lambda *_: nullcontext()))
    with pytest.raises(ClusterError, match="bak1 cannot be removed now") if refused else nullcontext():
        removed_nodes.remove(run, ["bak1"])
    assert removed == ([] if refused else ["bak1"])
