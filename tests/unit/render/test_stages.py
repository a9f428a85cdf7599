"""The playbooks match the list of stages. A stage is a step of `cluster up` that runs one playbook."""

import pytest
import yaml

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.stages import STAGES, selected_stages, stages_for
from cluster_cli.runs.ansible_events import stage_for_play
from tests.paths import ROOT

PLAYBOOKS = ROOT / "playbooks"


def test_site_imports_the_stages_in_order() -> None:
    site = yaml.safe_load((PLAYBOOKS / "site.yml").read_text())
    expected = ["identity.yml", *(stage.playbook for stage in STAGES), "identity.yml"]
    assert [entry["ansible.builtin.import_playbook"] for entry in site] == expected


def test_every_play_is_recognised_and_applies_the_roles_of_its_stage() -> None:
    for stage in STAGES:
        plays = yaml.safe_load((PLAYBOOKS / stage.playbook).read_text())
        roles = [role["role"] if isinstance(role, dict) else role for play in plays for role in play["roles"]]
        assert tuple(roles) == stage.roles
        for play in plays:
            assert stage_for_play(play["name"]) == stage, play["name"]
            assert "tasks" not in play


def test_only_stages_with_nodes_are_run() -> None:
    assert [stage.name for stage in stages_for({"base", "web"})] == ["base", "web"]
    assert [stage.name for stage in stages_for({"base", "web"}, only=("web", "ntp"))] == ["web"]


def test_a_stage_that_no_node_needs_is_refused() -> None:
    """If the topology has no `time:`, `--only ntp` is a usage error, and the hint lists the valid stages."""
    with pytest.raises(ClusterError) as raised:
        selected_stages({"base", "web"}, ("ntp",))
    assert raised.value.code == Exit.USAGE
    assert "ntp" in raised.value.what
    assert raised.value.hint.endswith("base, web")


def test_the_lab_stage_can_be_selected_alone() -> None:
    """`--only lab` creates the nodes and runs no other stage."""
    assert selected_stages({"base", "web"}, ("lab",)) == ()
