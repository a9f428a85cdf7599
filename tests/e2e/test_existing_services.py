"""Existing services on machines: `up` asks before it replaces them, and `down` restores them."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from .support import machines, snapshot
from .support.command import cluster
from .support.lean import DRILL
from .support.machines import Machines, install_command

SUBNET = "10.89.158.0/24"
MASTER_SOCKET = "/run/haproxy-master.sock"
TOPOLOGY = """
time: {servers: [edge]}
load_balancers:
  shop:
    nodes: [edge]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [app], port: 80, check: {path: /healthz}}}
web:
  shop: {nodes: [app]}
"""
HAPROXY = """
defaults
  mode http
  timeout connect 5s
  timeout client 5s
  timeout server 5s
frontend old
  bind :8080
  http-request return status 200 content-type text/plain string "old haproxy"
"""
SITE = "server { listen 80; location / { return 200 'old site'; } }\n"
MANUAL_SETUP = {
    # nginx uses the port of the cluster's haproxy, and haproxy has a configuration that the cluster replaces
    "edge": f"{install_command('haproxy nginx-light curl')} && rm /etc/nginx/sites-enabled/default"
    f" && cat > /etc/haproxy/haproxy.cfg <<'END'\n{HAPROXY}END\n"
    f"cat > /etc/nginx/conf.d/old.conf <<'END'\n{SITE}END\n"
    "systemctl restart haproxy nginx",
    "app": f"{install_command('nginx-light curl')} && rm /etc/nginx/sites-enabled/default"
    f" && cat > /etc/nginx/conf.d/old.conf <<'END'\n{SITE}END\n"
    "systemctl restart nginx && systemctl disable -q nginx",
}


@pytest.fixture(scope="module")
def used(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machines]:
    """Return machines with manually configured services.

    Both run Debian 13 in `make test`. In `make drill`, one runs Debian 12, for which a second image is built.
    """
    releases = {"edge": "bookworm" if DRILL else "trixie", "app": "trixie"}
    with machines.running("services-e2e", SUBNET, releases, tmp_path_factory.mktemp("key")) as hosts:
        for name, command in MANUAL_SETUP.items():
            done = hosts.run(name, command)
            assert done.returncode == 0, done
        yield hosts


def fetch_page(hosts: Machines, machine: str, port: int) -> str:
    """Return the page that a machine serves on a port."""
    return str(hosts.run(machine, f"curl -s --max-time 5 localhost:{port}").stdout)


def test_services_in_use_need_consent_and_are_restored(used: Machines, tmp_path: Path) -> None:
    """`up` needs consent to replace the services, and `down` lists everything that it did not restore."""
    (tmp_path / "topology.yml").write_text(yaml.safe_dump(used.topology()) + TOPOLOGY)
    before = {name: snapshot.take(used.engine, f"{used.name}-{name}") for name in used.addresses}

    refused = cluster("up", tmp_path, "-o", "json")
    assert refused.code == 6, refused
    for text in (
        "/etc/haproxy/haproxy.cfg (port 8080)",
        "nginx will be stopped",
        "/etc/nginx/conf.d/old.conf (port 80)",
    ):
        assert text in json.loads(refused.out)["error"]["why"]
    assert fetch_page(used, "edge", 80) == "old site"

    accepted = cluster("up", tmp_path, "--replace-services")
    assert accepted.code == 0, accepted
    assert "old" not in fetch_page(used, "edge", 80)
    rerun = cluster("up", tmp_path, "--only", "load_balancer", "--no-verify")
    assert rerun.code == 0, rerun
    check_access_to_master_socket(used, tmp_path)

    down = cluster("down", tmp_path, "--yes")
    assert down.code == 0, down
    assert (fetch_page(used, "edge", 8080), fetch_page(used, "edge", 80)) == ("old haproxy", "old site")
    assert fetch_page(used, "app", 80) == "old site"
    for name, old in before.items():
        new = snapshot.take(used.engine, f"{used.name}-{name}")
        unexplained = [line for line in snapshot.differences(old, new) if not is_listed(line, down.out)]
        assert not unexplained, "\n".join([name, *unexplained, down.out])


def check_access_to_master_socket(hosts: Machines, topology: Path) -> None:
    """Check that `verify` rejects haproxy's master socket only if other accounts can connect to it."""
    connect = f"runuser -u nobody -- socat /dev/null unix-connect:{MASTER_SOCKET}"
    for mode, is_open in (("757", True), ("755", False)):  # 755 is the mode after a reload
        assert hosts.run("edge", f"chmod {mode} {MASTER_SOCKET}").returncode == 0
        assert (hosts.run("edge", connect).returncode == 0) is is_open
        verified = cluster("verify", topology, "--role", "haproxy")
        assert verified.code == (5 if is_open else 0), verified


def is_listed(line: str, output: str) -> bool:
    """Return whether the output of `down` names the account or file in `line`, or a parent of the file."""
    kind, _, name = line[2:].partition(":")[0].partition(" ")
    if kind in ("account", "group"):
        return name in output
    return any(str(folder) in output for folder in (Path(name), *Path(name).parents) if str(folder) != "/")
