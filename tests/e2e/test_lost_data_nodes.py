"""One line backs up a database, a share, a cache, etcd and a bucket. All outlive their nodes."""

# Needs: podman

import re
from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.command import Done, cluster
from .support.data_tier import only_in_drills
from .support.store_clients import CLIENTS

pytestmark = only_in_drills

DATA_NODES, SECONDS = ["n1", "n2", "n3"], 1800
TOPOLOGY = """\
name: e2e-lost-data
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.219.0/24}
hardening: {enabled: false}
nodes:
  n[1:3]: {disks: {a: {size: 2g}}, osd_disks: [/dev/disk/by-id/lab-a]}
  ops1: {}
load_balancers:
  edge: {nodes: [ops1]}
databases:
  main:
    nodes: [n1, n2]
    arbiter: n3
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
shares:
  uploads: {nodes: ["n[1:3]"], mount: {path: /srv/uploads, nodes: [ops1]}}
caches:
  sessions: {nodes: ["n[1:3]"], memory: 64m, accounts: {shop: {}}}
coordination:
  locks: {nodes: ["n[1:3]"], accounts: {shop: {prefixes: [/shop/]}}}
ceph:
  monitors: ["n[1:3]"]
  managers: [n1, n2]
  osds: ["n[1:3]"]
  s3: {nodes: [n2, n3], through: edge, accounts: {shop: {buckets: [pictures]}}}
backup: {nodes: [ops1]}
"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("lost-data", numbered=False), TOPOLOGY, "--no-verify") as stack:
        stack.on("ops1", "apt-get install -y --no-install-recommends python3-boto3", SECONDS)
        yield stack


def run(lab: Stack, *args: str, code: int = 0) -> Done:
    done = cluster(*args, "-C", lab.folder, timeout=SECONDS)
    print(f"cluster {' '.join(args)}: {done.seconds:.0f} s", flush=True)
    assert done.code == code, done
    return done


def test_every_store_returns_with_equal_checksums(lab: Stack) -> None:
    clients = {name: client(lab) for name, client in CLIENTS.items()}
    empty = {name: client.checksum() for name, client in clients.items()}
    for client in clients.values():
        client.fill()
    before = {name: client.checksum() for name, client in clients.items()}
    assert all(before[name] != empty[name] for name in clients)
    run(lab, "backup", "run")

    for node in DATA_NODES:
        lab.lab.kill(node)
    lab.lab.remove(DATA_NODES, lambda *_: None)
    hint = run(lab, "up", "--yes", code=6).err
    up, *restores = (line.split() for line in re.findall(r"(?m)^ +cluster ([^(\n]*)", hint))
    assert {words[1] for words in restores} >= set(clients), hint
    run(lab, *up, "--no-verify")  # the verification would leave a key in the cache for a minute
    assert {name: client.checksum() for name, client in clients.items()} == empty
    for words in restores:
        run(lab, *words, "--yes")

    assert {name: client.checksum() for name, client in clients.items()} == before
    lab.settle(SECONDS)
