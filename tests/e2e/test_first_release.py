"""The first release of `cluster` creates a cluster, and the current code takes it over.

The cluster must keep its data, secrets, certificates, backups and history. The first release is installed from
this repository's Git history, with the package versions that were locked then.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import Stack, remove_earlier_labs, remove_lab
from .support.client import Load
from .support.command import CLUSTER, Done, cluster
from .support.data_tier import only_in_drills
from .support.releases import install_release

pytestmark = only_in_drills

RELEASE = "a5a6f42"
ADDRESS = "10.89.213.100"
TOPOLOGY = """\
name: e2e-first
provider: podman
network: {subnet: 10.89.213.0/24}
nodes: {lb1: {}, lb2: {}, db1: {}, db2: {}, db3: {}, ops1: {}}
time: {servers: [lb1, lb2]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.213.100, prefer: lb1}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [lb1, lb2], port: 8080}}
web:
  shop: {nodes: [lb1, lb2], port: 8080}
databases:
  main:
    mode: MODE
    nodes: [db1, db2, db3]
    through: edge
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 128M}
backup: {nodes: [ops1], files: {notes: {nodes: [lb1], paths: [/etc/passwd]}}}
monitoring: {nodes: [ops1]}
logs: {nodes: [ops1]}
"""
FILL = "CREATE TABLE shop.orders (id INT PRIMARY KEY); INSERT INTO shop.orders SELECT seq FROM shop.seq_1_to_1000"
CLIENT = "mariadb --no-defaults --skip-ssl -BN"
MARK = "written-by-the-first-release"


@pytest.fixture(scope="module")
def first_release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the path of the first release's `cluster` command."""
    return install_release(RELEASE, tmp_path_factory.mktemp("first-release"))


@pytest.fixture(params=["galera", "replication"])
def old(request: pytest.FixtureRequest, first_release: Path, tmp_path: Path) -> Iterator[Stack]:
    """Return a lab of the first release, with rows, a log record and backups."""
    remove_earlier_labs()
    (tmp_path / "topology.yml").write_text(TOPOLOGY.replace("MODE", request.param))
    try:
        stack = Stack(tmp_path, run(tmp_path, "up --no-verify", first_release))
        stack.on("db1", f"{CLIENT} -e '{FILL}'; logger -t shop {MARK}")
        run(tmp_path, "backup run", first_release)
        yield stack
    finally:
        remove_lab(tmp_path)


def run(folder: Path, command: str, program: Path = CLUSTER) -> Done:
    """Run a command that must succeed."""
    done = cluster(*command.split(), "-C", folder, program=program, timeout=1500)
    assert done.code == 0, done
    return done


def sum_of_ids(stack: Stack, node: str, options: str = "") -> int:
    """Return the sum of the IDs in the test table on a node."""
    return int(stack.on(node, f"{CLIENT} {options} -e 'SELECT SUM(id) FROM shop.orders'"))


def main_processes(stack: Stack) -> list[str]:
    """Return the main processes of the load balancers and web servers. A restart would replace them."""
    return [stack.on(node, "systemctl show --property=MainPID haproxy nginx") for node in ("lb1", "lb2")]


def test_everything_that_the_first_release_stored_is_still_readable(
    old: Stack, first_release: Path, tmp_path: Path
) -> None:
    folder, commands = old.folder, ("secrets show database_main.shop", "certs authority")
    before = [run(folder, command, first_release).out for command in commands]
    machine_ids = {node: old.on(node, "cat /etc/machine-id") for node in old.workspace.topology.nodes}
    running = main_processes(old)
    for command in ("validate", "history --verify --nodes", "report", "backups"):
        run(folder, command)
    assert cluster("plan", folder, timeout=600).code == 3  # changes are pending
    with Load(ADDRESS, pause=0.2) as load:
        upgraded = run(folder, "up")
    print(f"up took {upgraded.seconds:.0f} s: {sum(load.good.values())} pages, failures: {load.bad}")
    assert main_processes(old) == running
    assert {node: old.on(node, "cat /etc/machine-id") for node in machine_ids} == machine_ids
    assert [run(folder, command).out for command in commands] == before
    assert [sum_of_ids(old, node) for node in ("db1", "db2", "db3")] == [500500] * 3
    assert run(folder, "up -o json").json["changed"] == 0
    assert MARK in run(folder, "logs --since -1h").out
    restored = run(folder, "restore main --to scratch -o json").json
    assert sum_of_ids(old, "ops1", f"--socket={restored['socket']}") == 500500
    run(folder, "restore main --discard")
    run(folder, f"restore notes --into {tmp_path / 'notes'}")
    assert list((tmp_path / "notes").rglob("passwd"))
    run(folder, f"restore cluster --into {tmp_path / 'own'}")
    assert (tmp_path / "own/topology.yml").read_text() == (folder / "topology.yml").read_text()
    for command in ("backup run", "backup verify main", "switchover main", "history --verify --nodes"):
        run(folder, command)
    old.settle()
