"""A job's changes reach the control machine, and only the files that belong to the cluster."""

import base64
from pathlib import Path

import pytest

from cluster_cli.base.paths import ClusterPaths
from cluster_cli.operations.runners.changes import Watch, append_history, apply
from cluster_cli.runs.history import chain
from cluster_cli.runs.history.chain_check import broken_links
from cluster_cli.security.secrets.store import Secrets


@pytest.fixture
def paths(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> ClusterPaths:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    (tmp_path / "topology.yml").write_text("old")
    return ClusterPaths(tmp_path / "topology.yml", "shop")


def test_each_change_is_reported_once_and_can_be_applied(paths: ClusterPaths) -> None:
    watch = Watch(paths, [str(paths.topology)])
    paths.known_hosts.write_text("key")
    paths.lock.write_text("")
    paths.topology.write_text("newer")
    Secrets.open(paths.secrets, "shop").ensure("ordered", lambda: "value")
    changes = list(watch.changes(with_runs=True))
    assert (len(changes), list(watch.changes(with_runs=True))) == (3, [])

    paths.known_hosts.unlink()
    paths.secrets.unlink()
    paths.topology.write_text("old")
    Secrets.open(paths.secrets, "shop").ensure("local", lambda: "kept")
    for change in changes:
        apply(change, paths, [str(paths.topology)])
    assert (paths.known_hosts.read_text(), paths.topology.read_text()) == ("key", "newer")
    assert Secrets.open(paths.secrets, "shop").names() == ["local", "ordered"]


def test_an_edit_on_the_control_machine_is_kept(paths: ClusterPaths) -> None:
    watch = Watch(paths, [str(paths.topology)])
    paths.topology.write_text("by the job")
    [change] = watch.changes(with_runs=True)
    paths.topology.write_text("by the user")
    apply(change, paths, [str(paths.topology)])
    assert paths.topology.read_text() == "by the user"
    assert paths.topology.with_name("topology.yml.from-runner").read_text() == "by the job"


def test_other_files_are_not_written(paths: ClusterPaths, tmp_path: Path) -> None:
    for path in (tmp_path / "other", paths.state / "../../../other"):
        apply({"path": str(path), "content": base64.b64encode(b"x").decode(), "before": ""}, paths, [])
    assert not (tmp_path / "other").exists()


def test_records_stay_as_they_are_unless_the_history_has_grown(tmp_path: Path) -> None:
    remote, same, grown = (tmp_path / name for name in ("remote", "same", "grown"))
    for kind in ("started", "ended"):
        chain.append_record(remote, kind, {"run": "job"})
    chain.append_record(grown, "started", {"run": "local"})
    lines = remote.read_text().splitlines()
    for path in (same, same, grown):
        append_history(path, lines)
    assert same.read_bytes() == remote.read_bytes()
    assert (len(chain.read_lines(grown)), list(broken_links(chain.read_lines(grown)))) == (3, [])
