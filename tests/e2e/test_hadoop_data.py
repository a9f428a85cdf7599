"""The files of HDFS survive new directories, a mistake, the loss of their blocks, and the loss of all nodes."""

# Needs: mvn

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

TOPOLOGY = """\
name: e2e-hadoop-data
provider: podman
network: {subnet: 10.89.203.0/24}
nodes:
  n[1:3]: {}
  vault: {}
hardening: {enabled: false}
coordination:
  keeper: {engine: zookeeper, nodes: [n1, n2, n3], memory: 128m, accounts: {hadoop: {prefixes: [/hadoop/]}}}
backup: {nodes: [vault]}
hadoop:
  namenodes: [n1, n2]
  journalnodes: [n1, n2, n3]
  datanodes: [n2, n3]
  coordination: keeper
  replication: 2
  namenode_memory: 256m
  server_memory: 256m
"""
SECONDS, NODES, CLIENT = 1800, ["n1", "n2", "n3"], Path(__file__).parent / "support/Files.java"
BLOCKS = "/var/lib/cluster-hadoop/blocks"


def files(hadoop: Stack, step: str) -> list[str]:
    """Run a step of the client, and return its description of all files."""
    hadoop.on("n3", f"cat > /tmp/{CLIENT.name} <<'END'\n{CLIENT.read_text()}END")
    java = "/usr/local/lib/cluster/hadoop-java -Dfile.encoding=UTF-8"
    return hadoop.on("n3", f"{java} /tmp/{CLIENT.name} {step}", SECONDS).splitlines()


@pytest.fixture(scope="module")
def hadoop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("hadoop-data"), TOPOLOGY, "--no-verify") as stack:
        yield stack


@pytest.fixture(scope="module")
def written(hadoop: Stack) -> list[str]:
    described = files(hadoop, "write")
    assert len(described) == 10
    return described


def run(hadoop: Stack, *args: str, code: int = 0) -> Done:
    done = cluster(*args, "-C", hadoop.folder, timeout=SECONDS)
    print(f"cluster {' '.join(args)}: exit {done.code} after {done.seconds:.0f} s", flush=True)
    assert done.code == code, done
    return done


def test_the_blocks_move_to_new_directories(hadoop: Stack, written: list[str]) -> None:
    (hadoop.folder / "topology.yml").write_text(f"{TOPOLOGY}  directories: [/srv/a/hdfs, /srv/b/hdfs]\n")
    assert f"of blocks from {BLOCKS} to" in " ".join(run(hadoop, "plan", "--only", "hadoop", code=3).out.split())
    run(hadoop, "up", "--only", "hadoop", "--no-verify")
    assert files(hadoop, "describe") == written
    assert hadoop.on("n3", f"find {BLOCKS} -name 'blk_*'") == ""


def test_a_restore_takes_back_a_mistake_and_can_be_undone(hadoop: Stack, written: list[str]) -> None:
    run(hadoop, "backup", "run", "hdfs")
    run(hadoop, "backup", "verify", "hdfs")
    assert hadoop.on("n3", "/usr/local/bin/hdfs dfs -ls /.snapshot 2>/dev/null; true", SECONDS) == ""
    changed = files(hadoop, "change")
    assert changed != written
    run(hadoop, "restore", "hdfs", "--to", "cluster", "--yes")
    assert files(hadoop, "describe") == written
    run(hadoop, "restore", "hdfs", "--undo", "--yes")
    assert files(hadoop, "describe") == changed
    run(hadoop, "restore", "hdfs", "--delete-previous", "--yes")
    assert files(hadoop, "write") == written


def test_all_files_return_after_the_loss_of_all_nodes(hadoop: Stack, written: list[str]) -> None:
    run(hadoop, "backup", "run", "hdfs")
    for node in NODES:
        hadoop.lab.kill(node)
    hadoop.lab.remove(NODES, lambda *_: None)
    start, restore = re.findall(r"(?m)^ +cluster ([^(\n]*)", run(hadoop, "up", "--yes", code=6).err)
    run(hadoop, *start.split(), "--yes", "--no-verify")
    run(hadoop, "backup", "run", "hdfs")  # as a timer may do, before anybody restores
    run(hadoop, *restore.split(), "--yes")
    assert files(hadoop, "describe") == written
    hadoop.settle(SECONDS)
    run(hadoop, "restore", "hdfs", "--delete-previous", "--yes")


def test_files_whose_blocks_are_lost_are_written_again(hadoop: Stack, written: list[str]) -> None:
    run(hadoop, "backup", "run", "hdfs")
    for node in ("n2", "n3"):
        unit, folders = "cluster-hadoop-datanode", f"{BLOCKS}/current /srv/*/hdfs/current"
        hadoop.on(node, f"systemctl stop {unit} && rm -rf {folders} && systemctl start {unit}", SECONDS)
    for node in ("n2", "n3"):
        check = "python3 -IB /usr/local/lib/cluster/hadoop healthy datanode; true"
        wait_for("the empty DataNode", lambda: "{}" in hadoop.on(node, check), SECONDS, every=2)  # noqa: B023
    assert hadoop.status()["hadoop"]["hdfs"]["missing_blocks"]
    run(hadoop, "restore", "hdfs", "--to", "cluster", "--yes")
    assert files(hadoop, "describe") == written
    run(hadoop, "restore", "hdfs", "--delete-previous", "--yes")
