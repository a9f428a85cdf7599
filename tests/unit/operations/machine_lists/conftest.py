"""Fixtures that import a list of machines with `cluster init`."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.topology import schema
from cluster_cli.topology.syntax import read


@dataclass(frozen=True)
class Imported:
    """The result of `cluster init --inventory`: its messages, and the topology that it wrote."""

    notes: str
    text: str

    @property
    def nodes(self) -> Any:
        return read(self.text)[0].plain["nodes"]


Import = Callable[..., Imported]


@pytest.fixture
def imported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Import:
    """Return a function that writes a list to the current directory, and imports it. It raises ClusterError."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(schema, "schema", dict)  # building the schema for editors would take most of the time

    def run(content: str | bytes | None, name: str = "hosts") -> Imported:
        if content is not None:
            Path(name).write_bytes(content.encode() if isinstance(content, str) else content)
        args = ["init", "shop", "--force", "--inventory", name]
        result = CliRunner().invoke(cluster, args, obj=Session(), catch_exceptions=False)
        return Imported(result.stderr, Path("shop/topology.yml").read_text())

    return run
