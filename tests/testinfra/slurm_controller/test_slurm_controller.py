"""Tests of a controller of Slurm: it answers, knows the compute nodes, records jobs, and guards its REST API."""

import json

import pytest
import units

from cluster_cli.nodes.collect import Program

# Prints the status codes of a request with a token, and of one without.
ASK_API = """
import http.client, ssl, subprocess, sys
def status(headers):
    context = ssl.create_default_context(cafile="/etc/cluster/certificates/ca.pem")
    connection = http.client.HTTPSConnection(sys.argv[1], timeout=30, context=context)
    connection.request("GET", "/slurm/v0.0.42/partitions", headers=headers)
    return connection.getresponse().status
token = subprocess.check_output(["scontrol", "token", "lifespan=60"], text=True).strip().partition("=")[2]
print(status({"X-SLURM-USER-TOKEN": token}), status({}))
"""

COLLECT = {
    "services": units.state("slurmctld", "slurmdbd"),
    "status": "python3 -IB /usr/local/lib/cluster/slurm status",
    "state": lambda node: f"findmnt --noheadings --output FSTYPE --target {node.vars['slurm_controller_state']}",
    "api": lambda node: Program(ASK_API, (rest,)) if (rest := node.vars["slurm_controller_rest"]) else "true",
}


@pytest.fixture
def status(observed):
    assert observed["status"].rc == 0, observed["status"].stderr
    return json.loads(observed["status"].stdout)


def test_services_run_and_start_at_boot(observed):
    words = observed["services"].stdout.split()
    assert (words.count("active"), words.count("enabled")) == (2, 2)


def test_this_controller_answers(status):
    assert status["controller"]


def test_it_knows_exactly_the_compute_nodes(node, status):
    assert sorted(status.get("nodes", ())) == sorted(node.vars["slurm_controller_nodes"])


def test_the_accounting_answers(status):
    assert status.get("accounting")


def test_the_state_is_on_the_share(observed):
    assert observed["state"].stdout.strip() == "fuse.glusterfs"


def test_the_rest_api_needs_a_token(node, observed):
    if not node.vars["slurm_controller_rest"]:
        pytest.skip("there is no REST API")
    assert observed["api"].stdout.split() == ["200", "401"], observed["api"].stderr
