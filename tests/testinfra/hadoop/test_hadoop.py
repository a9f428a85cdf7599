"""Tests of Hadoop: its servers work, one of each pair is active, and a client can write and read a file."""

import json

import pytest
import sandbox
import units

SERVERS = ("namenode", "zkfc", "journalnode", "datanode", "resourcemanager", "nodemanager")
HDFS = "sudo timeout 240 /usr/local/bin/hdfs"

COLLECT = {
    "status": "python3 -IB /usr/local/lib/cluster/hadoop status",
    **{server: units.state(f"cluster-hadoop-{server}") for server in SERVERS},
    **{f"{server} sandbox": sandbox.question(f"cluster-hadoop-{server}") for server in SERVERS},
}


def test_servers_run_confined_and_start_at_boot(node, observed):
    for server in node.vars["hadoop_servers"]:
        assert observed[server].stdout.split() == ["active", "enabled"], server
        if server == "nodemanager" and node.vars["hadoop_kerberos"].get("separates_jobs"):
            continue  # it starts jobs through a program that becomes root
        sandbox.check_exposure(observed[f"{server} sandbox"], 3.5 if server == "nodemanager" else 2.5)


def test_servers_answer(observed):
    assert observed["status"].rc == 0, observed["status"].stderr
    assert [server for server, state in json.loads(observed["status"].stdout).items() if state is None] == []


@pytest.mark.parametrize(("manager", "server"), [("namenode", "datanode"), ("resourcemanager", "nodemanager")])
def test_one_server_is_active_and_knows_this_node(node, observed_on_all, manager, server):
    if {manager, server} & {*node.vars["hadoop_servers"]}:
        managers = observed_on_all(node.vars["hadoop_nodes"][manager])
        states = [json.loads(results["status"].stdout or "{}") for results in managers]
        active = [state for state in states if state.get(manager) == "active"]
        assert len(active) == 1, f"{len(active)} {manager}s are active"
        if server in node.vars["hadoop_servers"]:
            assert active[0][f"{server}s"].get(node.name) in ("up", "decommissioned")


def test_a_client_reads_what_it_has_written(node, host):
    """Each command starts Java, so the nodes that run only servers leave this to the NameNodes and clients."""
    servers = node.vars["hadoop_servers"]
    if node.vars["hadoop_is_client"] and (not servers or "namenode" in servers):
        path = f"/tmp/cluster-verify-{node.name}"
        steps = (
            f"echo intact | {HDFS} dfs -put -d -f - {path}",
            f"{HDFS} dfs -cat {path}",
            f"{HDFS} dfs -rm -skipTrash {path}",
        )
        result = host.run(" && ".join(steps))
        assert (result.rc, result.stdout.split()[:1]) == (0, ["intact"]), result.stderr[-2000:]
