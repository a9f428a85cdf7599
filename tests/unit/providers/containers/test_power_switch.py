"""The switch of a lab's controller reports a node as off only if the engine says so."""

import subprocess
from pathlib import Path

import pytest

from cluster_cli.providers.containers.controllers.processes import SWITCH


def switch(folder: Path, engine: str, *words: str) -> tuple[int, str]:
    (folder / "settings").write_text(f"engine() {{ {engine}; }}\ncontainer=lab-n1\nlab_label=lab\n")
    result = subprocess.run(["sh", SWITCH, "mark", *words], cwd=folder, capture_output=True, text=True)
    return result.returncode, result.stdout.strip()


@pytest.mark.parametrize(
    ("engine", "answer"),
    [
        ("echo running", (0, "power:1")),
        ("echo paused", (0, "power:1")),
        ("echo stopping", (0, "power:1")),
        ("echo exited", (0, "power:0")),
        ('[ "$1" = ps ] && echo lab-n11', (0, "power:0")),
        ('[ "$1" = ps ] && echo lab-n1', (1, "")),
        ("false", (1, "")),
    ],
    ids=["running", "paused", "stopping", "exited", "removed", "not inspectable", "engine down"],
)
def test_the_power_is_what_the_engine_knows(tmp_path: Path, engine: str, answer: tuple[int, str]) -> None:
    assert switch(tmp_path, engine, "get", "power") == answer


def test_a_frozen_node_is_thawed_only_after_the_kill(tmp_path: Path) -> None:
    engine = 'echo "$1" >>calls; grep -q unpause calls && echo exited || echo paused'
    assert switch(tmp_path, engine, "set", "power", "0")[0] == 0
    assert [line for line in (tmp_path / "calls").read_text().split() if line != "container"] == [
        "kill",
        "unpause",
    ]


def test_a_node_that_cannot_be_killed_is_a_failure(tmp_path: Path) -> None:
    assert switch(tmp_path, '[ "$1" != kill ] && echo running', "set", "power", "0")[0] != 0
