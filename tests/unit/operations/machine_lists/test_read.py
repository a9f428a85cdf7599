"""Lists of machines are read from Ansible inventories and Terraform state files."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.machine_lists import read
from cluster_cli.operations.machine_lists.machine import ListedMachine, ssh_config

INI = """
[web]
web[1:2] ansible_host="10.0.0.{{ inventory_hostname[-1] }}"
[balancers]
lb1 ansible_host=10.0.1.11 ansible_port=2222 ansible_ssh_private_key_file=~/.ssh/lb
[all:vars]
ansible_user=ops
ansible_ssh_common_args=-o "ProxyJump=me@bastion"
"""
HOSTS = {"web": {"hosts": ["web1"]}, "_meta": {"hostvars": {"web1": {"ansible_host": "10.0.0.1"}}}}


def read_machine_list(path: Path, selectors: Sequence[str] = ()) -> list[ListedMachine]:
    return read.read_machine_list(path, selectors, pytest.fail)


def test_an_inventory_with_ranges_groups_and_templates_is_read(tmp_path: Path) -> None:
    (path := tmp_path / "hosts").write_text(INI)
    common: dict[str, Any] = {"user": "ops", "jump": "me@bastion"}
    assert read_machine_list(path) == [
        ListedMachine("web1", "10.0.0.1", groups=("web",), **common),
        ListedMachine("web2", "10.0.0.2", groups=("web",), **common),
        ListedMachine("lb1", "10.0.1.11", port=2222, key="~/.ssh/lb", groups=("balancers",), **common),
    ]
    assert [machine.name for machine in read_machine_list(path, ["balancers", "web2"])] == ["web2", "lb1"]
    with pytest.raises(ClusterError, match="no machine or group db"):
        read_machine_list(path, ["db"])


def test_a_dynamic_inventory_is_read(tmp_path: Path) -> None:
    (path := tmp_path / "hosts.sh").write_text(f"#!/bin/sh\necho '{json.dumps(HOSTS)}'\n")
    path.chmod(0o755)
    assert read_machine_list(path) == [ListedMachine("web1", "10.0.0.1", groups=("web",))]


def test_a_terraform_state_is_read(tmp_path: Path) -> None:
    rows = [
        ("aws_instance", {"private_ip": "10.0.0.5", "public_ip": "198.51.100.5", "tags": {"Name": "db"}}),
        ("google_compute_instance", {"name": "web", "network_interface": [{"network_ip": "10.0.0.6"}]}),
        ("aws_vpc", {"id": "vpc-1"}),
    ]
    resources = [
        {"mode": "managed", "type": kind, "name": "main", "instances": [{"attributes": attributes}]}
        for kind, attributes in rows
    ]
    (path := tmp_path / "terraform.tfstate").write_text(
        json.dumps({"version": 4, "terraform_version": "1.9.0", "resources": resources})
    )
    assert read_machine_list(path) == [
        ListedMachine("db", "198.51.100.5", "10.0.0.5", groups=("main",)),
        ListedMachine("web", "10.0.0.6", "10.0.0.6", groups=("main",)),
    ]


def test_ssh_uses_the_settings_of_the_list() -> None:
    text = ssh_config([ListedMachine("lb1", "10.0.1.11", user="ops", port=2222, key="~/a b", jump="bastion")])
    assert text.startswith(
        'Host lb1\n  HostName 10.0.1.11\n  User ops\n  Port 2222\n  IdentityFile "~/a b"\n  ProxyJump bastion\n'
    )


def test_ssh_uses_the_key_of_the_jump_hosts() -> None:
    text = ssh_config([ListedMachine("lb1", "10.0.1.11", jump="ops@outer,inner:2222", jump_key="/gate.pem")])
    assert all(f'Host {host}\n  IdentityFile "/gate.pem"\n' in text for host in ("outer", "inner"))


def write_state(path: Path, *instances: dict[str, Any], encoding: str = "utf-8") -> Path:
    resources = [{"mode": "managed", "type": "aws_instance", "name": "main", "instances": instances}]
    path.write_text(json.dumps({"terraform_version": "1.9.0", "resources": resources}), encoding=encoding)
    return path


def instance(name: str, address: str, **fields: Any) -> dict[str, Any]:
    return {"attributes": {"private_ip": address, "tags": {"Name": name}}, **fields}


def test_instances_with_the_same_name_are_numbered(tmp_path: Path) -> None:
    rows = [instance(name, f"10.0.0.{i + 1}", index_key=i) for i, name in enumerate(["web", "web", "db"])]
    path = write_state(tmp_path / "state", *rows)
    assert [(machine.name, machine.host) for machine in read_machine_list(path)] == [
        ("web-0", "10.0.0.1"),
        ("web-1", "10.0.0.2"),
        ("db", "10.0.0.3"),
    ]
    assert [machine.name for machine in read_machine_list(path, ["web"])] == ["web-0", "web-1"]


def test_duplicate_names_without_an_index_are_refused(tmp_path: Path) -> None:
    rows = [instance(name, f"10.0.0.{i + 1}") for i, name in enumerate(["web", "Web", "db"])]
    path = write_state(tmp_path / "state", *rows)
    with pytest.raises(ClusterError, match="several machines named web"):
        read_machine_list(path)
    assert len(read_machine_list(path, ["db"])) == 1


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_state_that_powershell_saved_is_read(tmp_path: Path, encoding: str) -> None:
    path = write_state(tmp_path / "state", instance("web", "10.0.0.1"), encoding=encoding)
    assert [machine.name for machine in read_machine_list(path)] == ["web"]


def test_variables_without_a_value_are_ignored(tmp_path: Path) -> None:
    (path := tmp_path / "hosts.yml").write_text(
        "all:\n  hosts:\n    web1:\n      ansible_host: 10.0.0.1\n      ansible_user:\n      ansible_port:\n"
    )
    assert read_machine_list(path) == [ListedMachine("web1", "10.0.0.1")]
