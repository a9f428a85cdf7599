"""If all machines of a store are lost, `up` starts it empty only on request, and its hint restores the data."""

import re
from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.command import cluster

TOPOLOGY = """\
name: e2e-start-empty
provider: podman
network: {subnet: 10.89.249.0/24}
hardening: {enabled: false}
nodes: {n1: {}, n2: {}, n3: {}, bak1: {}}
databases:
  main: {nodes: [n1, n2, n3], schemas: [shop], settings: {innodb_buffer_pool_size: 128M}}
coordination:
  locks: {nodes: [n1, n2, n3], backup: true}
backup: {nodes: [bak1]}
"""
NODES, SECONDS = ("n1", "n2", "n3"), 900


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("start-empty"), TOPOLOGY, "--no-verify") as stack:
        yield stack


def test_an_empty_machine_needs_consent_and_the_hint_brings_the_data_back(lab: Stack) -> None:
    lab.on("n1", "mariadb -e 'CREATE TABLE shop.t (i INT PRIMARY KEY); INSERT INTO shop.t VALUES (1), (2), (3)'")
    done = cluster("backup", "run", "--full", "-C", lab.folder, timeout=SECONDS)
    assert done.code == 0, done
    for node in NODES:
        lab.lab.kill(node)
    lab.lab.remove(NODES, lambda *_: None)

    for options in (("--only", "base", "--yes"), ("--start-empty", "main")):
        refused = cluster("up", lab.folder, *options)
        assert (refused.code, "would start empty" in refused.err) == (6, True), refused
    assert lab.lab.exec("n1", ["test", "-e", "/var/lib/cluster/ledger.json"]).returncode == 1

    hint = cluster("up", lab.folder).err
    print(hint)
    up, *restores = (line.split() for line in re.findall(r"(?m)^ +cluster ([^(\n]*)", hint))
    assert [words[1] for words in restores] == ["main", "locks"]
    for words in ([*up, "--no-verify"], *([*restore, "--yes"] for restore in restores)):
        done = cluster(*words, "-C", lab.folder, timeout=SECONDS)
        assert done.code == 0, done
    assert lab.on("n1", "mariadb -Ne 'SELECT COUNT(*) FROM shop.t'").strip() == "3"
    again = cluster("up", lab.folder, "--only", "coordination", "--no-verify", timeout=SECONDS)
    assert (again.code, "starts empty" in again.err) == (0, False), again
