"""The first `up` sets up independent services in parallel, and can be interrupted while it does so."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import journal, rundir
from cluster_cli.runs.leftovers import kill_leftovers

from .conftest import running_lab
from .support.command import cluster, start, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills  # each test needs nine new nodes, and takes about two minutes

NAMES = [f"{kind}{number}" for kind in ("db", "cache", "lock") for number in (1, 2, 3)]
NODES = "network: {subnet: 10.89.186.0/24}\nnodes:\n" + "".join(
    f"  {name}: {{address: 10.89.186.{number}}}\n" for number, name in enumerate(NAMES, 11)
)
SERVICES = """\
time: {servers: [lock1]}
databases:
  main: {nodes: [db1, db2, db3], schemas: [shop], settings: {innodb_buffer_pool_size: 128M}}
caches:
  sessions: {nodes: [cache1, cache2, cache3], memory: 64m}
coordination:
  locks: {nodes: [lock1, lock2, lock3]}
web:
  shop: {nodes: [cache1]}
"""
INDEPENDENT = {"coordination", "database", "caches"}


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Yield a cluster that describes new lab nodes as existing machines. A lab would need a core for each node."""
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))  # the nodes of each test have new host keys
    with running_lab(tmp_path / "lab", f"name: e2e-parallel\nprovider: podman\n{NODES}", "--only", "lab") as lab:
        login = f"ssh: {{user: admin, key: {lab.workspace.paths.operator_key}}}"
        (tmp_path / "topology.yml").write_text(f"name: parallel\n{login}\n{NODES}{SERVICES}")
        yield tmp_path


def overlapping_stages(state: Path) -> set[str]:
    """Return the stages of the latest run that ran at the same time as another stage."""
    running, overlapping, runs = set(), set(), list(rundir.newest_first(state))
    for record in journal.read(runs[0].journal) if runs else ():
        if record["type"] in ("StageStarted", "StageEnded"):
            running ^= {record["stage"]}
        if len(running) > 1:
            overlapping |= running
    return overlapping


def test_only_the_first_run_has_parallel_stages(folder: Path) -> None:
    state = Workspace.open(folder).paths.state
    first = cluster("up", folder, timeout=1200)
    assert first.code == 0, first
    assert overlapping_stages(state) == INDEPENDENT
    second = cluster("up", folder, "--full", "--no-verify", "-o", "json")
    assert (second.code, second.json["changed"]) == (0, 0), second
    assert not overlapping_stages(state)


def test_ctrl_c_stops_all_stages_and_the_next_up_succeeds(folder: Path) -> None:
    state = Workspace.open(folder).paths.state
    process = start("up", folder, "--plain")
    wait_for("the parallel stages to begin", lambda: overlapping_stages(state) == INDEPENDENT, 600, every=0.5)
    process.send_signal(signal.SIGINT)
    _, err = process.communicate(timeout=120)
    assert process.returncode == 130, err
    assert err.count("stopping after the current task") == 1
    assert "Set up web servers" not in err
    assert kill_leftovers(state) == []
    done = cluster("up", folder, timeout=1200)
    assert done.code == 0, done
