"""A newly covered store is measured, and refused if it would not fit."""

import json
import os
import sys
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.services.backup import room
from cluster_node.backup_files import sizes
from tests.unit.cluster_node.backup.folder_objects import FolderStore
from tests.unit.render.test_stores import topology

GIB = 1 << 30


def outputs(free: int, covered: tuple[str, ...] = ()) -> dict[str, Any]:
    node = {"covered": covered, "sizes": {"uploads": [2 * GIB, sizes.COUNTED]}, "free": None}
    return {"n1": node, "n2": node, "bak1": {"covered": [], "sizes": {}, "free": free}}


def test_a_share_counts_once_and_only_while_it_is_new() -> None:
    [note] = room.notes(topology(), outputs(3 * GIB))
    assert "uploads adds 2" in note
    room.check_room(topology(), outputs(3 * GIB), {})
    room.check_room(topology(), outputs(GIB, ("uploads",)), {})
    with pytest.raises(ClusterError, match="would not fit") as refusal:
        room.check_room(topology(), outputs(GIB), {})
    assert refusal.value.where == "bak1"


def test_a_node_measures_files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: Any) -> None:
    for name in ("kept", "excluded"):
        (tmp_path / name).write_bytes(os.urandom(1_000_000))
    [argument] = room.arguments(topology(f"mine: {{nodes: [n3], paths: [{tmp_path}], exclude: [excl*]}}"), "n3")
    monkeypatch.setattr(sys, "argv", ["sizes", argument])
    sizes.main()
    size, way = json.loads(capsys.readouterr().out)["sizes"]["mine"]
    assert (size // 1_000_000, way) == (1, sizes.COUNTED)


def test_a_node_measures_objects(tmp_path: Path) -> None:
    FolderStore(str(tmp_path)).put("key", "12345")
    script = f"import sys\nsys.path[:] = {sys.path!r}\nfrom {FolderStore.__module__} import main\nmain()"
    assert sizes.measure({"script": script, "arguments": [str(tmp_path)]}, 120) == (5, sizes.COUNTED)
    assert sizes.measure({"script": script, "arguments": ["/missing"]}, 120) == (0, sizes.UNKNOWN)
