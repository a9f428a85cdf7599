"""A node can be reached through several jump hosts, and with a key of their own."""

import shlex
import subprocess
from dataclasses import replace

import pytest

from cluster_cli.contract.connection import NO_PATHS, connection_vars
from cluster_cli.contract.jump_hosts import JumpHop, jump_hops
from cluster_cli.render.load import TopologyError, parse

TOPOLOGY = "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nnodes: {web1: {address: 10.0.0.1}}\nssh: "


def resolved(arguments: list[str]) -> dict[str, str]:
    """Return the settings that ssh takes from these arguments. It does not connect."""
    lines = subprocess.check_output(["ssh", "-G", "-F", "none", *arguments], text=True).splitlines()
    return dict(line.partition(" ")[::2] for line in lines)


def node_settings(ssh: str) -> dict[str, str]:
    access = replace(NO_PATHS, topology="/my 'shop'/topology.yml", known_hosts="/known_hosts")
    variables = connection_vars(parse(TOPOLOGY + ssh), access, "web1", "10.0.0.1")
    return resolved([*shlex.split(variables["ansible_ssh_common_args"]), "10.0.0.1"])


def test_a_chain_is_split_and_joined_again() -> None:
    chain = "ops@outer:2222,[2001:db8::1]:22,inner"
    assert jump_hops(chain) == [
        JumpHop("outer", "ops", "2222"),
        JumpHop("2001:db8::1", "", "22"),
        JumpHop("inner"),
    ]
    assert ",".join(map(str, jump_hops(chain))) == chain


def test_ssh_gets_the_whole_chain() -> None:
    assert node_settings('{jump: "ops@outer:2222,inner"}')["proxyjump"] == "ops@outer:2222,inner"


def test_each_jump_host_gets_the_jump_key_and_forwards_to_the_next() -> None:
    settings = node_settings('{jump: "ops@outer:2222,me@inner", jump_key: gate.pem}')
    for user, host, port in (("me", "inner", "22"), ("ops", "outer", "2222")):
        target = {"h": settings["hostname"], "p": settings["port"]}
        parts = settings["proxycommand"].split("%%")
        command = shlex.split(
            "%".join(part.replace("%h", target["h"]).replace("%p", target["p"]) for part in parts)
        )
        assert command[command.index("-i") + 1] == "/my 'shop'/gate.pem"
        assert command[command.index("-W") + 1] == f"[{target['h']}]:{target['p']}"
        settings = resolved(command[1:])
        assert (settings["user"], settings["hostname"], settings["port"]) == (user, host, port)
    assert "proxycommand" not in settings


@pytest.mark.parametrize("jump", ["a,", ",a", "a, b", "a,-oProxyCommand=b", "a,b,c,d,e,f"])
def test_a_malformed_chain_is_refused(jump: str) -> None:
    with pytest.raises(TopologyError):
        parse(f'{TOPOLOGY}{{jump: "{jump}"}}')
