"""A runner that was set up with other secrets is not set up again unasked."""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.operations.runners import setup
from cluster_cli.operations.runners.site import Site
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace

TOPOLOGY = """
name: shop
network: {subnet: 10.0.0.0/24}
ssh: {key: key}
nodes: {n1: {address: 10.0.0.11}}
runners: {run1: {address: 10.0.0.5}}
"""


@pytest.fixture
def workspace(tmp_path, monkeypatch):
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    monkeypatch.setattr(Site, "_set_up", lambda *_: None)
    return Workspace(parse(TOPOLOGY), ClusterPaths(tmp_path / "topology.yml", "shop"))


def install_key(monkeypatch, key: bytes) -> None:
    monkeypatch.setattr(setup, "run_script", lambda *_: key)


def test_no_secrets_file_is_written_for_a_runner_that_has_keys(workspace, monkeypatch):
    install_key(monkeypatch, b"a key")
    with pytest.raises(ClusterError, match="secrets.yml is missing"):
        Site.of(workspace)
    assert not workspace.paths.secrets.exists()


def test_only_a_new_runner_or_one_with_the_same_key_is_set_up_unasked(workspace, monkeypatch):
    install_key(monkeypatch, b"")
    site = Site.of(workspace)
    assert site.set_up(["run1"]) == {}
    install_key(monkeypatch, site.credentials.verification_key)
    assert site.set_up(["run1"]) == {}
    install_key(monkeypatch, b"another key")
    with pytest.raises(ClusterError, match="--new-keys"):
        site.set_up(["run1"])
    assert Site.of(workspace, new_keys=True).set_up(["run1"]) == {}
