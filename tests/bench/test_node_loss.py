"""Measure the first `up` of each kind of cluster, and how long its clients wait when a node loses power."""

import shutil
from pathlib import Path

import pytest

from tests.conformance.examples import FOLDER, Example, examples
from tests.conformance.lab import OBJECTIVES, Lab, victim
from tests.conformance.subject import node_losses
from tests.e2e.conftest import no_abandoned_labs, own_places, running_lab  # noqa: F401
from tests.figures import report
from tests.paths import ROOT

EXAMPLES = examples() | {"three_tier": Example(ROOT / "inventories/three-tier/topology.yml")}
TARGETS = {
    "three_tier": ["database/main"],
    "mysql": ["database/main"],
    "caches": ["cache/sessions"],
    "coordination": ["coordination/locks", "coordination/flags"],
    "shares": ["share/uploads"],
    "pacemaker": ["pacemaker/web"],
    "ceph": ["ceph/disks"],
    "kubernetes": ["kubernetes/control-plane"],
    "slurm": ["slurm/controllers"],
    "spark": ["spark/masters"],
    "hadoop": ["hadoop/namenodes"],
}


@pytest.mark.parametrize("name", TARGETS)
def test_a_node_loses_power(name: str, tmp_path: Path) -> None:
    example = EXAMPLES[name]
    drills = {drill.name: drill for drill in node_losses(example.topology)}
    shutil.copytree(FOLDER / "files", tmp_path / "files")
    with running_lab(tmp_path, example.path.read_text() + OBJECTIVES, "--only", "lab") as stack:
        lab = Lab(example, stack)
        report("first `up`", lab.run("up").seconds, "s")
        for target in TARGETS[name]:
            lab.settle()
            drill = drills[f"{target}/node-killed"]
            row = lab._drill(drill, victim(drill.target, stack.status()))  # `lose_node` would also run `up`
            assert (row["verdict"], row["reasons"], row["unmeasured"]) == ("passed", [], {}), row
            for client in row["clients"]:
                report(f"{target}: {client['name']}", client["outage"], "s")
