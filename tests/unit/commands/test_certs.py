"""`cluster certs authority` prints a warning if it has just created the CA."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session


def test_only_a_new_authority_gets_a_warning(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    (tmp_path / "topology.yml").write_text(
        "name: shop\nprovider: podman\nnodes: {a: {}}\nmonitoring: {nodes: [a]}\n"
    )
    args = ["certs", "authority", "-C", str(tmp_path)]
    first, second = (CliRunner().invoke(cluster, args, obj=Session()) for _ in range(2))
    assert first.stdout.startswith("-----BEGIN CERTIFICATE-----")
    assert first.stdout == second.stdout
    assert "this CA is new" in first.stderr
    assert "warning" not in second.stderr
