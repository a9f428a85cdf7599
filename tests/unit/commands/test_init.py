"""`cluster init` replaces a topology file completely or not at all, and saves the old text in another file."""

import resource
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.commands.init import write_topology
from cluster_cli.runs.lock import held

OLD = "name: shop\nnodes: {a: {address: 192.0.2.1}}\n"


@pytest.fixture(autouse=True)
def state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)  # full_disk would truncate .pyc files


@pytest.fixture
def topology(tmp_path: Path) -> Path:
    path = tmp_path / "shop/topology.yml"
    path.parent.mkdir()
    path.write_text(OLD)
    return path


@contextmanager
def full_disk() -> Iterator[None]:
    """Limit the size of every written file to 60 bytes."""
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (60, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))


def test_a_failed_write_keeps_the_old_topology(topology: Path) -> None:
    with full_disk(), pytest.raises(ClusterError, match="cannot be written"):
        write_topology(topology.parent, OLD * 100)
    assert topology.read_text() == OLD
    assert not list(topology.parent.glob(".topology*"))


def test_a_failed_write_leaves_no_new_topology(tmp_path: Path) -> None:
    with full_disk(), pytest.raises(ClusterError, match="cannot be written"):
        write_topology(tmp_path / "new", OLD * 100)
    assert list((tmp_path / "new").iterdir()) == []


def test_every_replaced_topology_is_kept(topology: Path, capsys: pytest.CaptureFixture[str]) -> None:
    write_topology(topology.parent, "second")
    assert "topology.yml.before" in capsys.readouterr().err
    write_topology(topology.parent, "third")
    write_topology(topology.parent, "third")
    kept = sorted(topology.parent.glob("topology.yml.before*"))
    assert [path.read_text() for path in kept] == [OLD, "second"]


def test_a_topology_is_not_replaced_during_a_run(topology: Path) -> None:
    with held(ClusterPaths(topology, "shop").lock, "up"), pytest.raises(ClusterError) as caught:
        write_topology(topology.parent, "second")
    assert caught.value.code == Exit.LOCKED
    assert topology.read_text() == OLD
