"""Machines from an inventory script and a Terraform state become a cluster. A second control machine takes over.

The tests depend on each other, and must run in the order of this file.
"""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from .support import machines
from .support.client import Load
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.machines import Machines
from .support.removed import search_command
from .test_drains import slow_get

pytestmark = only_in_drills

ADDRESS = "10.89.212.100"
SERVICES = """
load_balancers:
  edge:
    nodes: [one, two]
    virtual_ips: [{address: 10.89.212.100, prefer: one}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [one, two], port: 8080}}
web:
  shop: {nodes: [one, two], port: 8080}
"""


@dataclass(frozen=True)
class Site:
    """Machines, and the directory of their cluster."""

    machines: Machines
    folder: Path


def run_ok(*args: str | Path, env: dict[str, str] | None = None) -> Done:
    """Run a command that must succeed."""
    done = cluster(*args, env=env, timeout=1200)
    assert done.code == 0, done
    return done


def assert_converged(folder: Path, env: dict[str, str] | None = None) -> None:
    """Check that `cluster up` changes nothing."""
    rerun = run_ok("up", folder, "--no-verify", "-o", "json", env=env)
    assert rerun.json["changed"] == 0, rerun


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """Return a cluster of two machines from an inventory script. A third machine is unused."""
    root, releases = tmp_path_factory.mktemp("listed"), dict.fromkeys(("one", "two", "three"), "trixie")
    with machines.running("e2e-listed", "10.89.212.0/24", releases, root / "key") as servers:
        login = {"ansible_user": machines.USER, "ansible_ssh_private_key_file": str(servers.key)}
        hosts = {name: {"ansible_host": servers.addresses[name], **login} for name in ("one", "two")}
        inventory = json.dumps({"edge": {"hosts": list(hosts)}, "_meta": {"hostvars": hosts}})
        (script := root / "hosts.sh").write_text(f"#!/bin/sh\necho '{inventory}'\n")
        script.chmod(0o755)
        run_ok("init", folder := root / "e2e-listed", "--inventory", script)
        with (folder / "topology.yml").open("a") as topology:
            topology.write(SERVICES)
        run_ok("up", folder)
        yield Site(servers, folder)


def test_a_node_moves_to_another_machine_and_back(site: Site) -> None:
    """The node `two` moves to the unused machine `three` and back, and no request fails."""
    with Load(ADDRESS, pause=0.2) as load:
        for new, old in (("three", "two"), ("two", "three")):
            run_ok("node", "replace", "two", "--address", site.machines.addresses[new], "-C", site.folder, "--yes")
            assert site.machines.run(new, "pgrep haproxy").stdout
            assert not site.machines.run(old, "pgrep 'haproxy|keepalived|nginx'").stdout
    print(f"replaced: {sum(load.good.values())} pages, {len(load.bad)} failed")
    assert not load.bad
    assert_converged(site.folder)


def test_a_machine_from_a_terraform_state_is_added(site: Site, tmp_path: Path) -> None:
    instances = [
        {"attributes": {"name": name, "network_interface": [{"addresses": [address]}]}}
        for name, address in site.machines.addresses.items()
    ]
    resource = {"mode": "managed", "type": "libvirt_domain", "name": "edge", "instances": instances}
    state = tmp_path / "terraform.tfstate"
    state.write_text(json.dumps({"version": 4, "terraform_version": "1.9.0", "resources": [resource]}))
    with Load(ADDRESS, pause=0.2) as load:
        run_ok("node", "add", "--inventory", state, "--like", "two", "-C", site.folder, "--yes")
        wait_for("the new node to serve requests", lambda: load.good["three"], 30)
    print(f"added: {sum(load.good.values())} pages, {len(load.bad)} failed")
    assert not load.bad
    assert_converged(site.folder)


def test_a_change_that_fails_its_health_check_is_undone(site: Site) -> None:
    def configurations() -> list[str]:
        return [site.machines.run(name, "cat /etc/haproxy/haproxy.cfg").stdout for name in site.machines.addresses]

    path, before = site.folder / "topology.yml", configurations()
    text = path.read_text()
    path.write_text(text.replace("port: 8080}}", "port: 8081}}"))
    with Load(ADDRESS, pause=0.2) as load:
        failed = cluster("up", site.folder)
    path.write_text(text)
    print(f"{failed.err}\nundone: {sum(load.good.values())} pages, {len(load.bad)} failed")
    assert failed.code == 1, failed
    assert "was undone, and haproxy is healthy" in failed.err
    assert configurations() == before
    assert not load.bad
    run_ok("up", site.folder)


def test_a_new_control_machine_needs_no_backup_node(site: Site, tmp_path: Path) -> None:
    run_ok("backup", "keys", "--print", "--write", sheet := tmp_path / "sheet", "-C", site.folder)
    other_env = {name: str(tmp_path / name) for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME")}
    source = ("--from", f"{machines.USER}@{site.machines.addresses['two']}", "--ssh-key", site.machines.key)
    run_ok("init", folder := tmp_path / "fetched", *source, "--recovery-sheet", sheet, env=other_env)
    assert (folder / "topology.yml").read_text() == (site.folder / "topology.yml").read_text()
    assert run_ok("status", folder, "-o", "json", env=other_env).json["healthy"]
    assert_converged(folder, other_env)


def test_removing_the_holder_of_the_virtual_ip_fails_no_request(site: Site) -> None:
    with Load(ADDRESS, get=slow_get, pause=0.01) as load:
        run_ok("node", "remove", "one", "-C", site.folder, "--yes")
    print(f"removed: {sum(load.good.values())} pages, {len(load.bad)} failed")
    assert not load.bad
    assert not site.machines.run("one", "pgrep 'haproxy|keepalived|nginx'").stdout
    assert not site.machines.run("one", "ls -A /etc/cluster /var/lib/cluster; nft list tables").stdout
    traces = {
        name: site.machines.run(name, search_command([site.machines.addresses["one"]])).stdout
        for name in ("two", "three")
    }
    assert not any(traces.values()), traces
    assert_converged(site.folder)


def test_the_removed_machine_is_added_again_from_a_static_inventory(site: Site, tmp_path: Path) -> None:
    (inventory := tmp_path / "hosts.ini").write_text(
        f"[edge]\none ansible_host={site.machines.addresses['one']}\n"
    )
    with Load(ADDRESS, pause=0.2) as load:
        run_ok("node", "add", "--inventory", inventory, "--like", "two", "-C", site.folder, "--yes")
        wait_for("the new node to serve requests", lambda: load.good["one"], 30)
    print(f"added again: {sum(load.good.values())} pages, {len(load.bad)} failed")
    assert not load.bad
    assert_converged(site.folder)
