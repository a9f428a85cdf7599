"""A file system is made once, and only on a resource that is new on both nodes."""

import json
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.drbd import create

ROW = {
    **{"name": "data", "minor": 0, "port": 7788, "disk": "/dev/sdb", "disk_id": "c1", "filesystem": "ext4"},
    "peer": {"name": "n2", "address": "192.0.2.12"},
}


class Node:
    """Stands in for DRBD on one node. `commands` has those that would change something."""

    def __init__(self) -> None:
        self.state = {"disk": "Inconsistent", "peer_disk": "Inconsistent", "replication": "Established"}
        self.state |= {"role": "Secondary", "peer_role": "Secondary"}
        self.generation, self.managed, self.interrupt_after = create.JUST_CREATED, False, 0
        self.signatures: dict[str, list[list[str]]] = {"/dev/sdb": [], "/dev/drbd0": []}
        self.commands: list[str] = []

    def run(self, *words: str) -> str:
        self.commands.append(words[0])
        if words[0] == "new-current-uuid":
            self.generation, self.state = "a0", self.state | {"disk": "UpToDate", "peer_disk": "UpToDate"}
        elif words[0] in ("primary", "secondary"):
            self.state["role"] = words[0].title()
        elif words[0] == "mkfs.ext4":
            self.signatures["/dev/drbd0"] = [["ext4", "1"]]
        if len(self.commands) == self.interrupt_after:
            raise KeyboardInterrupt
        return ""


@pytest.fixture
def node(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Node:
    node = Node()
    replacements: dict[str, Any] = {
        **dict.fromkeys(("run", "drbdadm", "command_output"), node.run),
        "running": lambda: {"data": node.state},
        "generation": lambda _: node.generation,
        "is_managed": lambda _: node.managed,
        "describe_disk": lambda path: {"signatures": node.signatures[path], "obstacle": ""},
        "FOLDER": str(tmp_path),
        "CONNECT_SECONDS": 0,
    }
    for name, value in replacements.items():
        monkeypatch.setattr(create, name, value)
    return node


def format_all() -> list[str]:
    return list(create.format_all(json.dumps([ROW]))["actions"])


@pytest.mark.parametrize("commands", range(8))
def test_an_interrupted_run_is_continued(node: Node, commands: int, tmp_path: Path) -> None:
    node.interrupt_after = commands
    with suppress(KeyboardInterrupt):
        format_all()
    format_all()
    assert (node.commands.count("mkfs.ext4"), node.state["role"]) == (1, "Secondary")
    assert (format_all(), list(tmp_path.iterdir())) == ([], [])


@pytest.mark.parametrize(
    ("generation", "state"),
    [
        (create.JUST_CREATED, {"peer_disk": "UpToDate", "replication": "WFBitMapT"}),  # a replaced node
        ("a0", {}),  # an incomplete copy
        ("a0", {"disk": "UpToDate", "peer_disk": "UpToDate"}),  # the file system has lost its signature
    ],
)
def test_a_resource_that_has_had_data_is_left_alone(node: Node, generation: str, state: dict[str, str]) -> None:
    node.generation, node.state = generation, node.state | state
    assert (format_all(), node.commands) == ([], [])


def test_an_empty_copy_does_not_decide_without_the_other_node(node: Node) -> None:
    node.state["peer_disk"] = "DUnknown"
    with pytest.raises(RefusedError, match="does not connect to n2"):
        format_all()
    assert node.commands == []


def test_a_resource_in_use_does_not_come_back_empty(node: Node) -> None:
    node.managed = True
    with pytest.raises(RefusedError, match="both copies of data are empty"):
        format_all()
    assert node.commands == []


@pytest.mark.parametrize("signature", [["xfs", "1"], ["gpt", ""], ["drbd", "c2"]])
def test_a_disk_with_another_signature_is_not_written(node: Node, signature: list[str]) -> None:
    node.signatures["/dev/sdb"] = [signature]
    with pytest.raises(RefusedError, match=f"has {signature[0]} on it"):
        list(create.attach(ROW))
    assert node.commands == []


def test_an_own_disk_keeps_its_metadata(node: Node) -> None:
    node.signatures["/dev/sdb"] = [["ext4", "1"], ["drbd", "c1"]]
    assert list(create.attach(ROW)) == []
    assert "drbdmeta" not in node.commands
