"""Mitogen uses the open SSH connection of a node only where that is safe."""

import shlex

import pytest

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.inventory import Inventory
from cluster_cli.runs.mitogen_inventory import for_mitogen


def adapted(connected, options=""):
    variables = {
        "ansible_host": "127.0.0.1",
        "ansible_port": 22,
        "ansible_user": "admin",
        "ansible_become": True,
        "ansible_control_path_dir": "/run/my sockets",
        "ansible_ssh_common_args": f"-F /dev/null {options}",
    }
    return for_mitogen(Inventory("shop", (Host("web1", "", ("web",), variables),)), connected).host("web1")


def test_mitogen_uses_the_same_socket_as_the_run():
    host = adapted({"web1"})
    option = 'ControlPath="/run/my sockets/%C"'
    assert shlex.split(host.vars["ansible_ssh_args"]) == ["-o", "ControlMaster=no", "-o", option]
    assert option in ssh.argv(host)


def test_a_connection_is_shared_only_on_request():
    assert "ansible_ssh_args" not in adapted(()).vars


@pytest.mark.parametrize("setting", ["ProxyJump localhost", "ProxyCommand false", "UnknownSetting 1"])
def test_a_connection_that_might_use_a_proxy_is_not_shared(setting, tmp_path):
    (tmp_path / "config").write_text(setting)
    assert "ansible_ssh_args" not in adapted({"web1"}, f"-F {tmp_path}/config").vars
