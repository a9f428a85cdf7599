"""The new connections that confirm a change of SSH or sudo."""

import shutil
import time

import pytest
from ansible_collections.cluster.core.plugins.plugin_utils import new_connections

ROUTES = {
    name: {"ssh": [], "proxy": proxy, "source": source}
    for name, proxy, source in [
        ("a", "proxyjump alias", "10.0.0.1"),
        ("b", "proxyjump alias", "10.0.0.1"),
        ("c", "proxycommand script %h", "10.9.9.9"),
        ("d", "proxycommand script %h", "10.9.9.9"),
    ]
}


@pytest.mark.parametrize(
    ("node", "address", "tested"), [("gate", "10.0.0.1", ["a", "b", "c"]), ("b", "10.0.0.3", ["c"])]
)
def test_all_nodes_behind_a_node_and_every_other_route_are_tested(node, address, tested):
    assert new_connections.nodes_to_test(node, [address], ROUTES) == tested


@pytest.mark.parametrize(
    "proxy", ["ProxyJump gate", "ProxyCommand ssh -F {} -W %h:%p gate", "ProxyCommand {ssh} -F {} -W %h:%p gate"]
)
def test_no_shared_connection_to_a_jump_host_is_used(tmp_path, proxy):
    """The jump host's own ProxyCommand only records that it ran, so nothing connects to a network."""
    config, log = tmp_path / "config", tmp_path / "log"
    config.write_text(
        f"Host node\n{proxy.format(config, ssh=shutil.which('ssh'))}\n"
        f"Host gate\nControlPath {tmp_path}/shared\nProxyCommand sh -c 'cat /proc/$PPID/cmdline >{log}'\n"
    )
    with new_connections.unshared_environment(tmp_path) as environment:
        ssh = ["ssh", "-F", str(config), "node"]
        settings, _ = new_connections.run(["ssh", "-G", *ssh[1:]], "true", environment)
        [setting] = [line for line in settings.splitlines() if line.startswith(("proxyjump", "proxycommand"))]
        new_connections.run(
            ["ssh", *new_connections.unshared_proxy_command(setting), *ssh[1:]], "true", environment
        )
    assert {"ControlPath=none", "gate"} <= set(log.read_text().split("\0"))


@pytest.mark.parametrize(
    ("error", "attempts"), [("a: Permission denied (publickey)", 1), ("Connection refused", 2)]
)
def test_only_a_login_that_was_not_refused_is_repeated(tmp_path, monkeypatch, error, attempts):
    monkeypatch.setattr(new_connections, "PAUSE_SECONDS", 0)
    ssh = tmp_path / "ssh"
    ssh.write_text(
        f'#!/bin/sh\necho >>"$0.log"; [ "$(wc -l <"$0.log")" = 2 ] || {{ echo "{error}" >&2; exit 255; }}'
    )
    ssh.chmod(0o755)
    _, problem = new_connections.log_in([str(ssh)], "true", {"PATH": "/usr/bin:/bin"}, time.monotonic() + 60)
    assert (problem, len((tmp_path / "ssh.log").read_text())) == (error if attempts == 1 else "", attempts)
