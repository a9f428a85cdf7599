"""Servers that listen only on loopback: `plan` names them, `up` asks or refuses, and `down` restores them."""

import json
from pathlib import Path

import yaml

from .support import machines
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.machines import install_command

pytestmark = only_in_drills

SUBNET = "10.89.236.0/24"
CACHES = """
caches:
  sessions: {nodes: [n1, n2, n3], memory: 64m}
  pages: {engine: memcached, nodes: [n1]}
"""
ETCD = "coordination: {locks: {engine: etcd, nodes: [n1, n2, n3]}}\n"
MANUAL_SETUP = {
    "n1": install_command("memcached"),
    "n2": f"{install_command('redis-server')} && redis-cli set job waiting && redis-cli save",
    "n3": install_command("etcd-server"),
}


def test_servers_on_loopback_are_named_before_the_first_change(tmp_path: Path) -> None:
    with machines.running("adopt-servers", SUBNET, dict.fromkeys(MANUAL_SETUP, "bookworm"), tmp_path) as hosts:
        for name, command in MANUAL_SETUP.items():
            assert (done := hosts.run(name, command)).returncode == 0, done
        topology = yaml.safe_dump(hosts.topology()) + CACHES
        (tmp_path / "topology.yml").write_text(topology + ETCD)

        plan = cluster("plan", tmp_path, "--only", "caches", "--only", "coordination", "-o", "json")
        named = {(item["node"], item["service"], item["refused"]) for item in json.loads(plan.out)["replaced"]}
        assert named == {("n1", "memcached", False), ("n2", "redis-server", False), ("n3", "etcd", True)}, plan
        assert (refused := cluster("up", tmp_path, "--replace-services")).code == 6, refused

        (tmp_path / "topology.yml").write_text(topology)
        assert (asked := cluster("up", tmp_path)).code == 6, asked
        assert all(hosts.run(name, "test -e /var/lib/cluster/ledger.json").returncode for name in MANUAL_SETUP)

        assert (accepted := cluster("up", tmp_path, "--replace-services")).code == 0, accepted
        assert hosts.run("n2", "systemctl is-active redis-server").returncode != 0
        for name in MANUAL_SETUP:  # as on a node that was set up before `up` asked about these servers
            hosts.run(name, "sed -i 's/\"caches /\"old /' /var/lib/cluster/accepted.json")
        assert (again := cluster("up", tmp_path, "--no-verify")).code == 0, again

        assert (down := cluster("down", tmp_path, "--yes")).code == 0, down
        assert hosts.run("n2", "redis-cli get job").stdout.strip() == "waiting"
