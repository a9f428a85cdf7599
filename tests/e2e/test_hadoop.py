"""Hadoop under its own clients: losses of power under a writer, a word count, node changes and a restore."""

# Needs: mvn

import hashlib
import os
import re
import socket
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_cli.topology import templates
from tests.figures import report_outage

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

SECONDS, WRITER = 900, Path(__file__).parent / "support/SyncedWriter.java"
HDFS, KERBEROS = "/usr/local/bin/hdfs", ("  kerberos: {enabled: false}\n", "  kerberos: {users: [analyst]}\n")
WORDS = [f"word{number * number % 97}" for number in range(5000)]
WORD_COUNT = {  # Hadoop has the mapper and the reducer, so the job needs no jar
    "mapred.mapper.new-api": "true",
    "mapred.reducer.new-api": "true",
    "mapreduce.job.map.class": "org.apache.hadoop.mapreduce.lib.map.TokenCounterMapper",
    "mapreduce.job.reduce.class": "org.apache.hadoop.mapreduce.lib.reduce.IntSumReducer",
    "mapreduce.job.output.key.class": "org.apache.hadoop.io.Text",
    "mapreduce.job.output.value.class": "org.apache.hadoop.io.IntWritable",
    "mapreduce.input.fileinputformat.inputdir": "/tmp/words",
    "mapreduce.output.fileoutputformat.outputdir": "/tmp/counts",
}
SPARK_JOB = """
from pyspark.sql import SparkSession, functions
spark = SparkSession.builder.getOrCreate()
words = spark.read.text("hdfs:///tmp/text").select(functions.explode(functions.split("value", " ")))
words.groupBy("col").count().write.mode("overwrite").csv("hdfs:///tmp/by-spark", sep=" ")
"""


def topology() -> str:
    """Return the template, with objectives for drills. It lacks Kerberos at first, for the word count."""
    text = re.sub("subnet: .*", "subnet: 10.89.15.0/24", templates.render_template("hadoop", "e2e-hadoop"))
    return text.replace(*KERBEROS[::-1]) + "slo: {outage: 5m, failed_requests: 100, lost_writes: 0}\n"


@pytest.fixture(scope="module")
def hadoop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("hadoop"), topology()) as stack:
        yield stack


def run(hadoop: Stack, *args: str) -> Done:
    done = cluster(*args, "-C", hadoop.folder, "-o", "json", timeout=2 * SECONDS)
    assert done.code == 0, done
    return done


def hdfs(hadoop: Stack, arguments: str) -> str:
    return hadoop.on("login", f"{HDFS} {arguments}", SECONDS)


def active(hadoop: Stack, server: str) -> str:
    [node] = [node for node, state in hadoop.status()["hadoop"]["servers"][server].items() if state == "active"]
    return str(node)


def places(hadoop: Stack, path: str) -> list[list[str]]:
    """Return the racks of the copies of each block of a file. Each worker has its own rack."""
    lines = hdfs(hadoop, f"fsck {path} -openforwrite -files -blocks -racks; true").splitlines()
    return [re.findall(r"/(north|south|west)/", line) for line in lines if re.match(r"\d+\. BP-", line)]


def test_a_word_count_gives_the_known_result_although_the_resourcemanager_is_lost(hadoop: Stack) -> None:
    rows = "".join(f"<property><name>{key}</name><value>{it}</value></property>" for key, it in WORD_COUNT.items())
    hadoop.on("login", f"echo '<configuration>{rows}</configuration>' > /tmp/job.xml")
    hdfs(hadoop, "dfs -rm -r -f /tmp/words /tmp/counts")
    hadoop.on("login", f"echo {' '.join(WORDS)} | {HDFS} dfs -put - /tmp/words", SECONDS)
    hadoop.on("login", "/usr/local/bin/mapred job -submit /tmp/job.xml", SECONDS)
    hadoop.on(lost := active(hadoop, "resourcemanager"), "systemctl kill -s KILL cluster-hadoop-resourcemanager")

    def has_ended() -> bool:
        return "_SUCCESS" in hdfs(hadoop, "dfs -ls /tmp/counts; true")

    wait_for(f"the job to end without the ResourceManager of {lost}", has_ended, SECONDS, every=10)
    counts = dict(line.split() for line in hdfs(hadoop, "dfs -cat '/tmp/counts/part-*'").splitlines())
    assert counts == {word: str(number) for word, number in Counter(WORDS).items()}


def test_it_gets_kerberos_with_consent_and_keeps_its_files_and_owners(hadoop: Stack) -> None:
    hadoop.on("login", f"echo old | HADOOP_USER_NAME=analyst {HDFS} dfs -put - /tmp/old", SECONDS)
    path = hadoop.folder / "topology.yml"
    path.write_text(path.read_text().replace(*KERBEROS))
    assert "--accept-loss hadoop.kerberos" in cluster("up", hadoop.folder, "--yes", timeout=SECONDS).err
    run(hadoop, "up", "--accept-loss", "hadoop.kerberos")
    assert (hdfs(hadoop, "dfs -cat /tmp/old"), hdfs(hadoop, "dfs -stat %u /tmp/old")) == ("old\n", "analyst\n")


def test_no_synced_byte_is_lost_with_the_active_namenode_and_a_datanode(hadoop: Stack) -> None:
    def synced() -> list[str]:
        return hadoop.on("login", "cat /tmp/synced").split()

    def wait_for_new_blocks() -> None:
        goal = len(synced()) + 80
        wait_for("the writer to fill further blocks", lambda: len(synced()) > goal, SECONDS, every=1)

    hadoop.settle(SECONDS)
    hadoop.on(
        "login", f"rm -f /tmp/stop; : > /tmp/synced; cat > /tmp/{WRITER.name} <<'END'\n{WRITER.read_text()}END"
    )
    writer = f"/usr/local/lib/cluster/hadoop-java /tmp/{WRITER.name} /tmp/ledger /tmp/stop"
    hadoop.on("login", f"systemd-run -p StandardOutput=file:/tmp/synced -p StandardError=journal {writer}")
    lost = []
    try:
        wait_for_new_blocks()
        lost.append(active(hadoop, "namenode"))
        hadoop.lab.kill(lost[0])
        wait_for_new_blocks()
        rack = places(hadoop, "/tmp/ledger")[-1][0]
        lost.append({"north": "worker1", "south": "worker2", "west": "worker3"}[rack])
        hadoop.lab.kill(lost[1])
        wait_for_new_blocks()
        hadoop.on("login", "touch /tmp/stop")
        wait_for("the writer to close the file", lambda: synced()[-1] == "closed", SECONDS, every=1)
        expected = "".join(f"{number} " * 10000 + "\n" for number in synced()[:-1])
        found = hdfs(hadoop, "dfs -cat /tmp/ledger | sha256sum").split()[0]
        assert found == hashlib.sha256(expected.encode()).hexdigest()
        others = {"north", "south", "west"} - {rack}

        def is_restored() -> bool:
            return {frozenset(racks) for racks in places(hadoop, "/tmp/ledger")} == {frozenset(others)}

        wait_for("each block to have copies on both other DataNodes", is_restored, SECONDS, every=10)
    finally:
        hadoop.on("login", "touch /tmp/stop")
        for node in lost:
            hadoop.lab.start(node)


def test_the_nodes_rejoin_by_themselves_and_up_changes_nothing(hadoop: Stack) -> None:
    hadoop.settle(SECONDS)
    assert run(hadoop, "up", "--full", "--no-verify").json["changed"] == 0


def test_ports_are_closed_to_all_but_the_named_nodes(hadoop: Stack) -> None:
    master, worker = (hadoop.workspace.host(node).address for node in ("master1", "worker1"))
    for address, port in ((master, 8020), (master, 9870), (master, 8088), (worker, 9866)):
        with pytest.raises(TimeoutError):
            socket.create_connection((address, port), timeout=2)
    for port, code in ((8020, "0"), (8485, "124")):
        assert hadoop.on("worker2", f"timeout 3 bash -c ': </dev/tcp/{master}/{port}'; echo $?").strip() == code


@pytest.mark.parametrize("turn", [1, 2, 3])
def test_the_other_namenode_takes_over(hadoop: Stack, turn: int) -> None:
    hadoop.settle(SECONDS)
    done = drill(hadoop, "hadoop/namenodes/node-killed", "--seconds", "40")
    assert_drills_passed(done)
    [client] = [row for row in done.json["drills"][0]["clients"] if row["name"] == "hdfs files"]
    name = f"the active NameNode loses power ({turn}, load {os.getloadavg()[0]:.0f}): time without writes"
    report_outage(name, client["outage"], aim=20)


def test_new_settings_restart_all_servers_and_keep_the_files(hadoop: Stack) -> None:
    hadoop.settle(SECONDS)
    hadoop.on("login", f"echo kept | {HDFS} dfs -put -f - /tmp/kept", SECONDS)
    path = hadoop.folder / "topology.yml"
    # Without this setting, the surplus copies of the earlier tests would hold up the next one for an hour.
    setting = "dfs.namenode.startup.delay.block.deletion.sec: 0"
    path.write_text(path.read_text().replace("  settings:\n", f"  settings:\n    {setting}\n"))
    run(hadoop, "up", "--no-verify")
    assert hdfs(hadoop, "dfs -cat /tmp/kept") == "kept\n"
    for node in ("master1", "master2", "login"):  # no server has crashed for want of a majority
        assert "FATAL" not in hadoop.on(node, "journalctl -b -u cluster-hadoop-namenode")


def test_a_datanode_is_decommissioned_before_it_is_removed(hadoop: Stack) -> None:
    hadoop.settle(SECONDS)
    options = "-D dfs.replication=1 -D dfs.blocksize=1m"  # a DataNode stores the first copy on itself
    hadoop.on("worker3", f"seq 500000 | {HDFS} dfs {options} -put -f - /tmp/single", SECONDS)
    assert {tuple(racks) for racks in places(hadoop, "/tmp/single")} == {("west",)}
    path = hadoop.folder / "topology.yml"
    text = path.read_text()
    path.write_text(text.replace('datanodes: ["worker[1:3]"]', 'datanodes: ["worker[1:2]"]'))
    refused = cluster("up", hadoop.folder, "--yes", timeout=SECONDS)
    path.write_text(text)
    assert refused.code != 0
    assert "worker3 has left `hadoop.datanodes`, but was not decommissioned" in refused.err
    run(hadoop, "node", "remove", "worker3", "--yes")
    assert hdfs(hadoop, "dfs -cat /tmp/single").split() == [str(number) for number in range(1, 500001)]
    hadoop.settle(SECONDS)


def test_spark_reads_and_writes_hdfs(hadoop: Stack) -> None:
    path = hadoop.folder / "topology.yml"
    text = path.read_text()
    if "analyst" not in text:  # a node that only the section `spark` names
        section = "spark: {masters: [analyst], workers: [analyst], clients: [analyst], server_memory: 256m}\n"
        node = "  analyst: {release: trixie}"
        path.write_text(text.replace("\n\nbackup:", f"\n{node}\n\nbackup:") + section)
    run(hadoop, "up", "--no-verify")
    hadoop.on("login", f"echo {' '.join(WORDS)} | {HDFS} dfs -put -f - /tmp/text", SECONDS)
    hadoop.on("analyst", f"cat > /tmp/job.py <<'END'\n{SPARK_JOB}END")
    hadoop.on("analyst", "cd /tmp && /usr/local/bin/spark-submit job.py", SECONDS)
    counts = dict(line.split() for line in hdfs(hadoop, "dfs -cat '/tmp/by-spark/part-*'").splitlines())
    assert counts == {word: str(number) for word, number in Counter(WORDS).items()}


def test_lost_metadata_is_restored_and_never_formatted(hadoop: Stack) -> None:
    hadoop.settle(SECONDS)
    hadoop.on("login", f"echo saved | {HDFS} dfs -put -f - /saved", SECONDS)
    run(hadoop, "backup", "run", "hadoop")
    units = "'cluster-hadoop-zkfc*' 'cluster-hadoop-namenode*' cluster-hadoop-journalnode"
    for command in (f"systemctl stop {units}", "rm -r /var/lib/cluster-hadoop/metadata"):
        for node in ("master1", "master2", "login"):
            hadoop.on(node, command, SECONDS)
    refused = cluster("up", hadoop.folder, "--only", "hadoop", "--full", timeout=SECONDS)
    assert refused.code != 0
    assert "Nothing was formatted" in " ".join((refused.err + refused.out).split())
    run(hadoop, "restore", "hadoop", "--to", "cluster", "--yes")
    run(hadoop, "up")
    assert hdfs(hadoop, "dfs -cat /saved") == "saved\n"
