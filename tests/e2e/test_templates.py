"""A template passes its drills for a lost node, with its own objectives."""
# Variants: web lab zabbix pacemaker slurm ceph kubernetes spark hadoop log-search lvs drbd san

import pytest

from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE
from cluster_cli.render.load import parse
from cluster_cli.topology.templates import render_template
from tests.conformance.lab import client_options, victim
from tests.conformance.subject import node_losses

from .conftest import running_lab
from .support.data_tier import only_in_drills
from .support.drills import drill
from .support.variants import chosen

pytestmark = only_in_drills
IN_CONTAINERS = (
    "web",
    "lab",
    "zabbix",
    "pacemaker",
    "slurm",
    "ceph",
    "kubernetes",
    "spark",
    "hadoop",
    "log-search",
)
# With the firewall, their nodes would run in QEMU. Without KVM, that is too slow for any objective.
WITH_KERNELS = ("lvs", "drbd", "san")


@pytest.mark.parametrize("name", chosen({name: name for name in (*IN_CONTAINERS, *WITH_KERNELS)}))
def test_it_survives_the_loss_of_a_node(name, tmp_path, monkeypatch):
    monkeypatch.setenv(TEST_IMAGE_VARIABLE, "")
    text = render_template(name, f"t-{name}") + "firewall: {enabled: false}\n" * (name in WITH_KERNELS)
    topology = parse(text)
    losses = [it for it in node_losses(topology) if it.runs_by_default and it.target.kind != "backup"]
    assert losses
    with running_lab(tmp_path / name, text) as lab:
        for loss in losses:
            lab.settle(900)
            node = victim(loss.target, lab.status())
            done = drill(lab, loss.name, "--node", node, *client_options(topology, node))
            assert [(row["verdict"], row["reasons"]) for row in done.json["drills"]] == [("passed", [])], done
