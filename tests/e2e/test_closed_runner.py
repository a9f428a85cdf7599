"""A database is backed up and restored at a site that only its runner reaches, and that has no package source."""

# Needs: podman

import socket

import pytest
import yaml

from .support import runner_sites
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills
NODES = ["db1", "db2", "vault"]
SERVICES = {
    "system": {"release": "trixie", "bundle": "software.tar"},
    "hardening": {"enabled": False},
    "databases": {
        "main": {
            "nodes": ["db1", "db2"],
            "arbiter": "vault",
            "schemas": ["shop"],
            "settings": {"innodb_buffer_pool_size": "64M"},
        }
    },
    "backup": {"nodes": ["vault"]},
}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("closed-runner")


@pytest.fixture(scope="module")
def site(folder):
    with runner_sites.running("e2e-closed-runner", "10.89.137.0/24", folder, NODES) as running:
        for machine in (*NODES, "run1"):
            assert (
                running.machines.run(machine, "ip route del default && rm -rf /var/lib/apt/lists/*").returncode
                == 0
            )
        (folder / "topology.yml").write_text(yaml.safe_dump(running.topology() | SERVICES))
        yield running


def run(folder, command):
    done = cluster(*command.split(), "-C", folder, "-o", "json", timeout=1800)
    assert done.code == 0, done
    return done.json


def sql(site, statement):
    done = site.machines.run("db1", f"mariadb -N shop -e '{statement}'")
    assert done.returncode == 0, done
    return done.stdout.split()


def test_the_site_is_set_up_from_a_bundle(site, folder):
    with pytest.raises(OSError, match="timed out"):
        socket.create_connection((site.machines.addresses["db1"], 22), timeout=2)
    run(folder, "bundle")
    run(folder, "up")
    assert [site.machines.run(machine, "ip route show default").stdout for machine in (*NODES, "run1")] == [""] * 4


def test_a_backup_is_made_and_restored(site, folder):
    sql(site, "CREATE TABLE orders (id INT PRIMARY KEY); INSERT INTO orders VALUES (1)")
    backup = run(folder, "backup run main --full")["runs"][0]["result"]["id"]
    run(folder, "backup verify main")
    sql(site, "UPDATE orders SET id = 2")
    run(folder, f"restore main --backup {backup} --to cluster --yes")
    assert sql(site, "SELECT id FROM orders") == ["1"]
    run(folder, "restore main --undo --yes")
    assert sql(site, "SELECT id FROM orders") == ["2"]


def test_certificates_are_listed_and_renewed(site, folder):
    serial = "openssl x509 -noout -serial -in $(ls /etc/cluster/certificates/*/cert.pem | head -n 1)"
    before = site.machines.run("db1", serial).stdout
    run(folder, "certs renew --force")
    assert before != site.machines.run("db1", serial).stdout != ""
    assert "db1" in str(run(folder, "certs"))
