"""The user's playbooks run at their configured position among the stages (the steps of `cluster up`)."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.playbooks import all_stages, with_playbooks
from cluster_cli.render.stages import STAGES, selected_stages
from tests.connections import ACCESS

TOPOLOGY = parse("""\
name: shop
provider: podman
nodes: {web1: {}, web2: {}}
web: {shop: {nodes: [web1]}}
playbooks:
  last: {file: last.yml}
  app: {file: ansible/app.yml, after: web, nodes: [web1]}
  users: {file: /opt/users.yml, before: web}
  more: {file: more.yml, after: web}
""")
ALL_STAGES = all_stages(TOPOLOGY, Path("/shop/topology.yml"))


def test_playbooks_run_where_the_topology_says() -> None:
    names = [stage.name for stage in ALL_STAGES]
    assert names[names.index("users") :][:4] == ["users", "web", "app", "more"]
    assert names[-1] == "last"
    assert [stage for stage in ALL_STAGES if stage.file is None] == list(STAGES)
    files = {stage.name: str(stage.file) for stage in ALL_STAGES if stage.file}
    assert (files["app"], files["users"]) == ("/shop/ansible/app.yml", "/opt/users.yml")


def test_playbooks_run_only_on_their_nodes() -> None:
    inventory = with_playbooks(render(TOPOLOGY, ACCESS), TOPOLOGY)
    assert [host.name for host in inventory.group("app")] == ["web1"]
    assert [host.name for host in inventory.group("users")] == ["web1", "web2"]
    assert "app" not in inventory.groups()  # Ansible does not see these roles


def test_a_playbook_can_be_selected() -> None:
    assert [stage.name for stage in selected_stages({"web"}, ["app"], ALL_STAGES)] == ["app"]
    with pytest.raises(ClusterError, match='there is no stage "apps"'):
        selected_stages({"web"}, ["apps"], ALL_STAGES)
