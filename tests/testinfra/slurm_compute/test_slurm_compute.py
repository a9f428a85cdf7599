"""Tests of a compute node: Slurm knows its partitions, and a job runs on it within a cgroup of its own."""

import json

import pytest
import units

# A busy node is not asked to run a job, because that would have to wait.
JOB = """
[ "$(sinfo --all --noheader --Node --nodes={0} --format=%t | sort -u)" = idle ] || exit 77
srun --nodelist={0} --partition={1} --job-name=cluster-verify --immediate=40 --mem=32 --time=1 --chdir=/ \
  cat /proc/self/cgroup
"""

COLLECT = {
    "slurmd": units.state("slurmd"),
    "known": lambda node: f"scontrol --json show node {node.vars['slurm_compute_node']}",
    "job": lambda node: JOB.format(node.vars["slurm_compute_node"], node.vars["slurm_compute_partitions"][0]),
}


@pytest.fixture
def known(observed):
    assert observed["known"].rc == 0, observed["known"].stderr
    return json.loads(observed["known"].stdout)["nodes"][0]


def test_slurmd_runs_and_starts_at_boot(observed):
    assert {"active", "enabled"} <= set(observed["slurmd"].stdout.split())


def test_the_node_is_in_its_partitions(node, known):
    assert sorted(known["partitions"]) == sorted(node.vars["slurm_compute_partitions"])


def test_the_node_gets_jobs_unless_it_is_drained(node, known):
    if node.vars["slurm_compute_drained"]:
        assert "DRAIN" in known["state"]
    elif "DRAIN" in known["state"] and not known["reason"].startswith("cluster: "):
        pytest.skip(f"it was drained in Slurm: {known['reason']}")
    else:
        assert not {"DRAIN", "DOWN", "NOT_RESPONDING"} & set(known["state"]), known["reason"]


def test_a_job_runs_in_its_own_cgroup(observed):
    if observed["job"].rc == 77 or "Unable to allocate resources" in observed["job"].stderr:
        pytest.skip("the node is busy or drained")
    assert observed["job"].rc == 0, observed["job"].stderr
    assert "/job_" in observed["job"].stdout
