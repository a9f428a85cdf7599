"""The output and exit code of `cluster adopt`."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from cluster_cli.commands.adopt import command
from cluster_cli.operations.adopt import adopt
from cluster_cli.operations.adopt.source import ReviewNote, SourceLine


@pytest.mark.parametrize(
    ("problems", "code", "following"),
    [((), 0, "next: cluster plan"), (("topology.yml:3:1: wrong",), 1, "next: correct the lines above")],
)
def test_the_exit_code_is_1_if_the_adopted_topology_is_invalid(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, problems: tuple[str, ...], code: int, following: str
) -> None:
    skipped = tuple(
        ReviewNote(SourceLine(node, "/etc/localtime", 0), "Asia/Tokyo", "why") for node in ("lb1", "lb2")
    )
    monkeypatch.setattr(adopt, "adopt", lambda *_: adopt.AdoptResult("name: office\n", skipped, problems))
    result = CliRunner().invoke(command, ["-C", str(tmp_path / "office"), "lb1"])
    assert result.exit_code == code
    assert "lb1, lb2:/etc/localtime: Asia/Tokyo\n    why" in result.output
    assert following in result.output
