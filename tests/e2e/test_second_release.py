"""The release f0f4b4e creates a cluster. The current code takes it over while clients write, and loses nothing."""

import time

import pytest
import yaml

from cluster_node.redis.connection import Login

from .conftest import Stack, remove_earlier_labs, remove_lab
from .support import machines
from .support.cache_writers import Writers
from .support.client import Load
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.releases import install_release
from .support.takeover import WRITE_FILES, Rows, run

pytestmark = only_in_drills

RELEASE = "f0f4b4e"
ADDRESS = "10.89.56.100"
TOPOLOGY = """\
name: e2e-second
provider: podman
network: {subnet: 10.89.56.0/24}
nodes: {lb1: {}, lb2: {}, db1: {}, db2: {}, db3: {}, ops1: {}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.56.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [lb1, lb2], port: 8080}}
web:
  shop: {nodes: [lb1, lb2], port: 8080}
databases:
  main:
    nodes: [db1, db2, db3]
    through: edge
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 128M}
caches:
  sessions: {nodes: [db1, db2, db3], through: edge, memory: 64m, accounts: {shop: {}}, backup: true}
shares:
  uploads:
    nodes: [db1, db2, db3]
    mount: {path: /srv/uploads, nodes: [lb1]}
    nfs: {through: edge, networks: [10.89.56.0/24]}
backup: {nodes: [ops1], files: {files: {nodes: [lb1], paths: [/srv/uploads]}}}
monitoring: {nodes: [ops1]}
"""
SERVICES = """
web: {shop: {nodes: [n1]}}
caches:
  sessions: {nodes: [n1, n2, n3], memory: 64m}
  pages: {engine: memcached, nodes: [n1]}
coordination: {locks: {nodes: [n1, n2, n3]}}
"""
EXPORT_IDS = "grep -rhi export_id /etc/ganesha /etc/cluster --include='*.conf' | tr -d ' '"


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    return install_release(RELEASE, tmp_path_factory.mktemp("second-release"))


@pytest.fixture
def old(release, tmp_path):
    remove_earlier_labs()
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    try:
        yield Stack(tmp_path, run(tmp_path, "up --no-verify", release))
    finally:
        remove_lab(tmp_path)


def test_a_lab_is_taken_over_while_clients_write(old, release, tmp_path):
    folder, authority = old.folder, tmp_path / "root.pem"
    commands = ("secrets show database_main.shop", "secrets show cache_sessions.shop", "certs authority")
    stored = [run(folder, command, release).out for command in commands]
    authority.write_text(stored[2])
    export_ids = old.on("db1", EXPORT_IDS)
    old.on("lb1", WRITE_FILES)
    with (
        Rows(ADDRESS, stored[0].strip(), authority) as rows,
        Writers(ADDRESS, 6379, Login(str(authority), "shop", [stored[1].strip()]), pause=1) as keys,
    ):
        run(folder, "backup run", release)
        backed_up, moment = (
            set(rows.acknowledged),
            time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 2)),
        )
        old.settle(180)  # the new program finds no fault in what the old one made
        assert (plan := cluster("plan", folder, timeout=900)).code == 3, plan  # changes are pending
        with Load(ADDRESS, pause=0.2) as load:
            upgraded = run(folder, "up --accept-loss shares")
        keys.wait_for_writes(50)
    old.on("lb1", "systemctl stop writer")
    files = old.on("lb1", "cat /var/tmp/written")
    print(
        f"up took {upgraded.seconds:.0f} s: {sum(load.good.values())} pages, failures: {load.bad}; "
        f"{len(rows.acknowledged)} rows, {len(keys.acknowledged)} keys, {len(files.split())} files"
    )
    assert len(rows.acknowledged) > len(backed_up) > 0
    assert rows.acknowledged <= rows.execute("SELECT id FROM orders")
    assert keys.lost() == []
    assert files
    assert old.on("lb1", "cd /srv/uploads && xargs cat </var/tmp/written") == files
    assert old.on("db1", EXPORT_IDS) == export_ids
    assert [run(folder, command).out for command in commands] == stored
    assert run(folder, "up -o json").json["changed"] == 0
    socket = run(folder, f"restore main --to scratch --at {moment} -o json").json["socket"]
    query = f"mariadb --no-defaults --skip-ssl -BN --socket={socket} -e 'SELECT id FROM shop.orders'"
    assert backed_up <= set(map(int, old.on("ops1", query).split()))
    run(folder, "restore main --discard")
    run(folder, f"restore files --into {tmp_path / 'files'}")
    assert [path.read_text() for path in (tmp_path / "files").rglob("uploads/1")] == ["1\n"]
    for command in ("backup verify sessions", "backup run", "history --verify --nodes"):
        run(folder, command)
    old.settle(180)


def test_existing_machines_are_taken_over_and_only_the_new_login_needs_consent(release, tmp_path):
    remove_earlier_labs()
    releases = dict.fromkeys(("n1", "n2", "n3"), "bookworm")
    with machines.running("e2e-second-machines", "10.89.57.0/24", releases, tmp_path) as hosts:
        (tmp_path / "topology.yml").write_text(yaml.safe_dump(hosts.topology()) + SERVICES)
        run(tmp_path, "up --no-verify", release)
        run(tmp_path, "up --accept-loss caches.pages")
        assert run(tmp_path, "up -o json").json["changed"] == 0
