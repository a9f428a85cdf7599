"""What leaves the topology loses its access, and no user acts as another."""

from shlex import quote

import pytest

from tests.conformance.lab import Lab
from tests.conformance.subject import Subject

from .accounts import REMOVALS, edit
from .clients import HDFS

SPARK_JOB = """
from pyspark import SparkContext
SparkContext().textFile("hdfs:///tmp/text").map(str.upper).saveAsTextFile("hdfs:///tmp/by-spark")
"""


def test_a_namenode_with_kerberos_fails_over_and_loses_no_synced_byte(lab: Lab, subject: Subject) -> None:
    if subject.service.name != "hadoop":
        pytest.skip("only Hadoop")
    [drill] = (drill for drill in subject.own_drills if "namenodes" in drill.name)
    row = lab.lose_node(drill)
    assert (row["verdict"], row["reasons"], row["unmeasured"]) == ("passed", [], {}), row
    assert [client["lost"] for client in row["clients"] if client["name"] == "hdfs files"] == [0]


def test_an_account_that_is_removed_can_start_nothing_new(lab: Lab, subject: Subject) -> None:
    if subject.service.name not in REMOVALS or str(subject) == "engines-caches":
        pytest.skip("it has no accounts, or another example or group tests them")
    REMOVALS[subject.service.name](lab)


def test_spark_reads_and_writes_hdfs_with_kerberos(lab: Lab, subject: Subject) -> None:
    if subject.service.name != "hadoop":
        pytest.skip("only Hadoop")
    edit(lab, "nodes.n5", {"release": "trixie"})
    edit(lab, "spark", {"masters": ["n5"], "workers": ["n5"], "clients": ["n5"], "server_memory": "256m"})
    lab.run("up", "--no-verify")
    lab.stack.on("n3", f"echo word | {HDFS} -put -f - /tmp/text", 300)
    lab.stack.on("n5", f"cd /tmp; echo {quote(SPARK_JOB)} >job.py; /usr/local/bin/spark-submit job.py", 900)
    assert lab.stack.on("n3", f"{HDFS} -cat '/tmp/by-spark/part-*'", 300) == "WORD\n"
    assert lab.stack.on("n3", f"{HDFS} -stat %u /tmp/by-spark", 300) == "spark\n"
