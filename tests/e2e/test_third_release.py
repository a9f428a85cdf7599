"""The release 06aeaa77 creates a cluster. `up` brings the safe defaults under clients, and loses nothing."""

import time

import pymysql
import pytest

from cluster_node.redis.connection import Login

from .conftest import Stack, remove_earlier_labs, remove_lab
from .support.cache_writers import Writers
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.releases import install_release
from .support.takeover import WRITE_FILES, Rows, run

pytestmark = only_in_drills

RELEASE = "06aeaa77"
ADDRESS = "10.89.156.100"
TOPOLOGY = """\
name: e2e-third
provider: podman
network: {subnet: 10.89.156.0/24}
nodes: {lb1: {}, db1: {}, db2: {}, db3: {}, bak1: {}}
load_balancers:
  edge: {nodes: [lb1, bak1], virtual_ips: [{address: 10.89.156.100}]}
databases:
  main:
    nodes: [db1, db2, db3]
    through: edge
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 128M}
caches:
  sessions: {nodes: [db1, db2, db3], through: edge, memory: 64m, accounts: {shop: {}}, backup: true}
coordination:
  locks: {nodes: [db1, db2, db3]}
shares:
  uploads:
    nodes: [db1, db2, db3]
    mount: {path: /srv/uploads, nodes: [lb1]}
backup: {nodes: [bak1], files: {notes: {nodes: [lb1], paths: [/srv/notes]}}}
"""
STORED = ("secrets show database_main.shop", "secrets show cache_sessions.shop", "certs authority")


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    return install_release(RELEASE, tmp_path_factory.mktemp("third-release"))


@pytest.fixture(scope="module")
def old(release, tmp_path_factory):
    folder = tmp_path_factory.mktemp("lab")
    remove_earlier_labs()
    (folder / "topology.yml").write_text(TOPOLOGY)
    try:
        yield Stack(folder, run(folder, "up --no-verify", release))
    finally:
        remove_lab(folder)


@pytest.fixture(scope="module")
def stored(old, release):
    return [run(old.folder, command, release).out for command in STORED]


@pytest.fixture(scope="module")
def rows(old, stored):
    (old.folder / "root.pem").write_text(stored[2])
    return Rows(ADDRESS, stored[0].strip(), old.folder / "root.pem")


@pytest.fixture(scope="module")
def before():
    """The rows in the backups of the old release, and a moment after those backups."""
    return {}


def test_its_nodes_refuse_a_checkout_without_secrets(old, tmp_path):
    secrets = old.folder / "secrets.yml"
    secrets.rename(tmp_path / "secrets.yml")
    try:
        done = cluster("up", old.folder, "--yes")
        assert done.code != 0, done
        assert "secrets.yml" in done.err, done
        assert not secrets.exists()
    finally:
        (tmp_path / "secrets.yml").replace(secrets)


def test_up_loses_no_write(old, release, stored, rows, before):
    old.on("lb1", "mkdir /srv/notes && echo old >/srv/notes/note")
    old.on("lb1", WRITE_FILES)
    login = Login(str(old.folder / "root.pem"), "shop", [stored[1].strip()])
    with rows, Writers(ADDRESS, 6379, login, pause=1) as keys:
        wait_for("the first rows", lambda: rows.acknowledged, 60)
        before["rows"] = set(rows.acknowledged)
        wait_for("a backup", lambda: cluster("backup", "run", "-C", old.folder, program=release).code == 0, 300)
        before["moment"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 2))
        run(old.folder, "up --accept-loss shares")
        keys.wait_for_writes(50)
    old.on("lb1", "systemctl stop writer")
    assert len(rows.acknowledged) > len(before["rows"])
    assert rows.acknowledged <= rows.execute("SELECT id FROM orders")
    assert keys.lost() == []
    files = old.on("lb1", "cat /var/tmp/written")
    assert files
    assert old.on("lb1", "cd /srv/uploads && xargs cat </var/tmp/written") == files
    assert [run(old.folder, command).out for command in STORED] == stored
    assert run(old.folder, "up --no-verify -o json").json["changed"] == 0


def test_its_backups_restore(old, before):
    socket = run(old.folder, f"restore main --to scratch --at {before['moment']} -o json").json["socket"]
    query = f"mariadb --no-defaults --skip-ssl -BN --socket={socket} -e 'SELECT id FROM shop.orders'"
    assert before["rows"] <= set(map(int, old.on("bak1", query).split()))
    run(old.folder, "restore main --discard")
    old.on("lb1", "echo damaged >/srv/notes/note")
    files = run(old.folder, "backup list -o json").json["nodes"]["bak1"]["files"]
    for name in ("notes", "sessions"):
        oldest = min(files[name], key=lambda backup: backup["time"])
        assert oldest["time"][:19] <= before["moment"]
        run(old.folder, f"restore {name} --backup {oldest['id']} --to cluster --yes")
    assert old.on("lb1", "cat /srv/notes/note") == "old\n"
    old.settle(180)


def test_it_has_the_new_defaults(old, rows):
    runs = run(old.folder, "backup run -o json").json["runs"]
    assert {"main", "sessions", "locks", "uploads", "notes"} <= {row["database"] for row in runs}
    for node in ("db1", "db2", "db3"):
        assert old.on(node, "find /var/lib -name '*.aof' -size +0").strip(), node
    with pytest.raises(pymysql.MySQLError):
        rows.execute("CREATE TABLE local (id INT) ENGINE=MyISAM")
    path = old.folder / "topology.yml"
    path.write_text(TOPOLOGY.replace("locks:", "other:"))
    try:
        assert (done := cluster("up", old.folder, "--yes")).code == 6, done
    finally:
        path.write_text(TOPOLOGY)
