"""`cluster node add --inventory` adds an inventory's new machines to the topology, and never removes a node."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.operations.rolling import changes
from cluster_cli.render.load import load

TOPOLOGY = """\
name: office
network: {subnet: 10.0.0.0/24}
ssh: {user: ops}
nodes:
  web1: {address: 10.0.0.1} # the first one
  old: {address: 10.0.0.9}
web: {shop: {nodes: [web1]}}
"""
INI = """\
[web]
web1 ansible_host=10.0.0.1
web2 ansible_host=10.0.0.2 ansible_port=2222
Web3 ansible_host=10.0.0.3 ansible_user=root
[web:vars]
ansible_user=ops
[db]
db1 ansible_host=10.0.0.4 ansible_ssh_common_args='-J me@bastion'
"""


@pytest.fixture
def office(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    (tmp_path / "hosts.ini").write_text(INI)
    return tmp_path


def add(folder: Path, *args: str, source: str = "hosts.ini") -> Result:
    argv = ["node", "add", *args, "--inventory", str(folder / source), "--no-apply", "-C", str(folder)]
    return CliRunner().invoke(cluster, argv, obj=Session())


def test_new_machines_are_added_and_none_is_removed(office: Path) -> None:
    result = add(office, "web", "--like", "web1")
    assert result.exit_code == 0, (result.output, result.exception)
    text, topology = (office / "topology.yml").read_text(), load(office / "topology.yml")
    assert "# the first one" in text
    assert topology.web["shop"].nodes == ("web1", "web2", "web3")
    assert topology.nodes["web2"].ssh.model_dump(exclude_none=True) == {"port": 2222}
    assert topology.nodes["web3"].ssh.model_dump(exclude_none=True) == {"user": "root"}
    result = add(office)
    assert "but kept in the topology: old" in result.output
    assert load(office / "topology.yml").nodes["db1"].ssh.jump == "me@bastion"
    assert "every machine" in add(office).output


def test_a_missing_or_empty_inventory_changes_nothing(office: Path) -> None:
    (office / "terraform.tfstate").write_text(json.dumps({"terraform_version": "1.9.0", "resources": []}))
    assert isinstance(add(office, source="terraform.tfstate").exception, ClusterError)
    assert add(office, source="nowhere").exit_code == 2
    assert (office / "topology.yml").read_text() == TOPOLOGY


def test_an_inventory_is_refused_for_a_lab(office: Path) -> None:
    (office / "topology.yml").write_text("name: office\nprovider: podman\nnodes: {web1: {}}\n")
    assert "a lab creates its own nodes" in str(add(office).exception)


def test_ssh_settings_that_the_inventory_lacks_are_copied_from_the_like_node(office: Path) -> None:
    (key := office / "key").touch(0o600)
    (office / "topology.yml").write_text(TOPOLOGY.replace("10.0.0.1}", f"10.0.0.1, ssh: {{key: {key}}}}}"))
    (office / "hosts.ini").write_text(
        "web2 ansible_host=10.0.0.2 ansible_user=deploy\nweb3 ansible_host=10.0.0.3\n"
    )
    assert add(office, "--like", "web1").exit_code == 0
    settings = {
        name: node.ssh.model_dump(exclude_none=True) for name, node in load(office / "topology.yml").nodes.items()
    }
    assert (settings["web2"], settings["web3"]) == ({"user": "deploy", "key": str(key)}, {"key": str(key)})


def test_a_repeated_command_applies_the_topology(office: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    assert add(office).exit_code == 0
    applied = []
    monkeypatch.setattr(changes, "apply_topology", lambda *call_args: applied.append(call_args))
    args = ["node", "add", "--inventory", str(office / "hosts.ini"), "-C", str(office), "-o", "json"]
    result = CliRunner().invoke(cluster, args, obj=Session())
    assert (result.exit_code, len(applied), json.loads(result.stdout)["nodes"]) == (0, 1, [])
