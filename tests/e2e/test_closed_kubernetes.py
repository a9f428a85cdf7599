"""Kubernetes without a route out: its template comes up from a bundle, and a change is rehearsed on a twin."""

# Needs: micromamba

import json
import re

from cluster_cli.topology.templates import render_template

from .support.closed_site import closed_site
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills
NAME, SUBNET = "e2e-closed-kube", "10.89.133.0/24"
TEMPLATE = re.sub(r"\d+\.\d+\.\d+\.(?=0/24|100)", SUBNET[:-4], render_template("kubernetes", NAME))
SMALL = """\
name: e2e-rehearsed-kube
provider: podman
lab: {release: trixie}
hardening: {enabled: false}
nodes: {n1: {}, n2: {}}
load_balancers: {edge: {nodes: [n2]}}
kubernetes: {version: 1.33.4, through: edge, control_plane: [n1], workers: {n2: {}}}
"""


def test_the_template_comes_up_from_a_bundle(tmp_path):
    (tmp_path / "topology.yml").write_text(topology := TEMPLATE + "system: {bundle: software.tar}\n")
    built = cluster("bundle", tmp_path, timeout=1800)
    assert built.code == 0, built
    with closed_site(tmp_path, NAME) as site:
        site.up(topology)
        assert [route["dst"] for route in json.loads(site.run("ip -json -4 route show"))] == [SUBNET]
        assert site.up(topology, "--no-verify")["changed"] == 0


def test_a_change_is_rehearsed(tmp_path):
    (tmp_path / "old.yml").write_text(SMALL)
    (tmp_path / "topology.yml").write_text(SMALL.replace("{n2: {}}", "{n2: {labels: {example.com/disk: ssd}}}"))
    options = ("--before", tmp_path / "old.yml", "--subnet", "10.89.135.0/24", "-o", "json")
    done = cluster("rehearse", tmp_path, *options, timeout=1800)
    assert (done.code, done.json["change"]) == (0, "reproduced"), done
    assert min(client["requests"] for client in done.json["clients"]) > 0
