"""`cluster lab` acts only on a lab that exists."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from cluster_cli.commands.main import Session, cluster
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.lab import Lab


@pytest.mark.parametrize("verb", ["stop", "start"])
@pytest.mark.parametrize(("provider", "message"), [("existing", "is not a lab"), ("podman", "has no nodes")])
def test_real_machines_and_missing_labs_are_refused(
    verb: str, provider: str, message: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(Engine, "detect", lambda _name: None)
    monkeypatch.setattr(Lab, "states", lambda _lab: {})
    nodes = "network: {subnet: 10.0.0.0/24}\nnodes: {web1: {address: 10.0.0.11}}\n"
    (tmp_path / "topology.yml").write_text(f"name: shop\nprovider: {provider}\n{nodes}")
    assert message in str(CliRunner().invoke(cluster, ["lab", verb, str(tmp_path)], obj=Session()).exception)
