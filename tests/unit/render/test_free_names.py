"""Nodes, operators and playbooks may have the name of any role or stage, so a new role breaks no topology."""

import json
import os
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.render.inventory_file import format_inventory
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.render.playbooks import with_playbooks
from cluster_cli.render.stages import ROLES, STAGES, selected_stages
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state.given_files import LocalFiles
from cluster_cli.runs.node_state.playbook_inputs import playbook_digests
from cluster_cli.runs.runner import ansible_environment
from cluster_cli.services.access.rules import SYSTEM_ACCOUNTS
from tests.paths import ROOT

NAMES = sorted(
    name for name in {*ROLES, *(stage.name for stage in STAGES), "ceph", "slurm", "zabbix"} if "_" not in name
)
SERVICES = {
    "web": {"shop": {"nodes": ["n1", "redis"]}},
    "caches": {"sessions": {"engine": "memcached", "nodes": ["web"]}},
}


def topology(**sections: Any) -> str:
    return json.dumps({"name": "shop", "provider": "podman", "nodes": {"n1": {}}, **sections})


def hosts_of_plays(inventory: Path) -> list[set[str]]:
    """Return the hosts that Ansible selects for each play of site.yml that applies roles."""
    args = ["ansible-playbook", "-i", inventory, "--list-hosts", ROOT / "playbooks/site.yml"]
    settings = ansible_environment(Path()) | {"ANSIBLE_INVENTORY_ENABLED": "cluster.core.topology,yaml"}
    process = subprocess.run(args, capture_output=True, text=True, timeout=300, env=os.environ | settings)
    assert process.returncode == 0, process.stderr
    assert "same name" not in process.stderr
    return [set(names.split()) for names in re.findall(r"hosts \(\d+\):\n((?: {6}.*\n)*)", process.stdout)][1:-1]


@pytest.mark.parametrize("source", ["inventory.json", "topology.yml"])
def test_each_play_selects_the_nodes_with_its_role_whatever_their_names(tmp_path: Path, source: str) -> None:
    """If this fails for a new role, write the `hosts` of its play as the other playbooks do."""
    (tmp_path / "topology.yml").write_text(topology(nodes={name: {} for name in ("n1", *NAMES)}, **SERVICES))
    inventory = Workspace.open(tmp_path).inventory
    (tmp_path / "inventory.json").write_text(format_inventory(inventory))
    selected = dict(zip(ROLES, hosts_of_plays(tmp_path / source), strict=True))
    assert selected == {role: {host.name for host in inventory.group(role)} for role in ROLES}
    assert (selected["web"], selected["redis"]) == ({"n1", "redis"}, set())


def test_the_playbooks_select_groups_named_after_roles_in_any_inventory(tmp_path: Path) -> None:
    (tmp_path / "own.json").write_text(json.dumps({role: {"hosts": {f"{role}1": None}} for role in ROLES}))
    assert hosts_of_plays(tmp_path / "own.json") == [{f"{role}1"} for role in ROLES]


def test_only_a_group_with_the_name_of_a_node_is_renamed(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(topology(nodes={"n1": {}, "redis": {}, "web": {}}, **SERVICES))
    groups = Workspace.open(tmp_path).inventory.ansible_groups()
    assert (groups["memcached"], groups["cluster_role_web"]) == (["web"], ["n1", "redis"])
    assert "web" not in groups


def test_an_operator_may_have_the_name_of_a_role_or_of_an_unused_server() -> None:
    names = {*NAMES, "valkey", "memcache", "gluster", "mysql"} - {"backup"}  # an account of every Debian system
    operators = {name: {"role": "read-only"} for name in names}
    assert set(parse(topology(access={"operators": operators})).access.operators) == names


def test_no_further_account_is_reserved() -> None:
    """A new server's account belongs in `Service.accounts`, which affects only topologies with that server."""
    assert len(SYSTEM_ACCOUNTS) == 29


def test_an_operator_cannot_share_the_account_of_a_server_in_use() -> None:
    access = {"operators": {"memcache": {"role": "read-only"}, "valkey": {"role": "read-only"}}}
    with pytest.raises(TopologyError, match='"memcache" is the account of a server .* `caches`') as raised:
        parse(topology(access=access, caches={"sessions": {"engine": "memcached", "nodes": ["n1"]}}))
    assert "valkey" not in str(raised.value)


def test_a_playbook_may_have_the_name_of_a_role_or_stage(tmp_path: Path) -> None:
    (tmp_path / "own.yml").write_text("- hosts: all\n")
    playbooks = {name: {"file": "own.yml"} for name in (*NAMES, "web-playbook")}
    (tmp_path / "topology.yml").write_text(topology(playbooks=playbooks))
    workspace = Workspace.open(tmp_path)
    own = {stage.name for stage in workspace.stages if stage.file}
    assert len(own) == len(playbooks)
    assert not own & {*ROLES, *(stage.name for stage in STAGES)}
    host = workspace.inventory.host("n1")
    assert set(with_playbooks(workspace.inventory, workspace.topology).host("n1").groups) == {*host.groups, *own}
    files = LocalFiles.from_topology(workspace.topology, workspace.paths.topology)
    assert set(playbook_digests(workspace, workspace.inventory, b"", files)["n1"]) == own
    for name in playbooks:
        assert [stage.alias for stage in selected_stages(set(), [name], workspace.stages)][0] == name
