"""Tests of Spark: its servers answer, one master is active, and a job from each client has the right result."""

import json

import pytest
import sandbox
import units

PROGRAM = "python3 -IB /usr/local/lib/cluster/spark"
SERVERS = ("master", "worker", "history")
SUBMIT = "/usr/local/bin/spark-submit --conf spark.driver.defaultJavaOptions=-XX:TieredStopAtLevel=1"
JOB_SECONDS, CROWDED_OUT = 400, 75
# The master gives free room to older jobs first, and may do so only when this one arrives.
RUN_JOB = f"""
timeout {JOB_SECONDS} {SUBMIT} /usr/local/lib/cluster/spark-check.py 1 & job=$!
while sleep 2; kill -0 $job 2>/dev/null; do
  if {PROGRAM} crowded_out >/dev/null 2>&1; then kill $job; wait $job; exit {CROWDED_OUT}; fi
done
wait $job
"""

COLLECT = {
    "status": f"{PROGRAM} status",
    "secrets": "stat -c '%U %G %a' /etc/cluster/spark/*.conf",
    **{server: units.state(f"cluster-spark-{server}") for server in SERVERS},
    **{f"sandbox of {server}": sandbox.question(f"cluster-spark-{server}") for server in SERVERS},
}


def test_servers_run_and_start_at_boot(node, observed):
    for server in node.vars["spark_servers"]:
        assert observed[server].stdout.split() == ["active", "enabled"], server


def test_pages_answer_over_tls(observed):
    assert observed["status"].rc == 0, observed["status"].stderr
    state = json.loads(observed["status"].stdout)
    assert [server for server in SERVERS if server in state and not state[server]] == []


def test_one_master_is_active_and_has_this_worker(node, inventory, observed_on_all):
    masters = [host.name for host in inventory.group("spark") if "master" in host.vars["spark_servers"]]
    states = [json.loads(results["status"].stdout or "{}") for results in observed_on_all(masters)]
    active = [state for state in states if state.get("master") == "active"]
    assert len(active) == 1, dict(zip(masters, states, strict=True))
    if "worker" in node.vars["spark_servers"]:
        assert active[0]["workers"].get(node.name) == "alive"


def test_a_job_has_the_right_result(node, host):
    if not node.vars["spark_is_client"]:
        return
    if host.check_output(f"sudo {PROGRAM} room") == "0":
        pytest.skip("no worker has room for an executor")
    job = host.run("sudo sh -c %s", RUN_JOB)
    if job.rc == CROWDED_OUT:
        pytest.skip("other jobs have taken the room for an executor")
    assert job.stdout.split()[-1:] == ["500500"], (job.stdout + job.stderr)[-2000:]


def test_servers_are_sandboxed(node, observed):
    for server in node.vars["spark_servers"]:
        sandbox.check_exposure(observed[f"sandbox of {server}"], 3.5 if server == "worker" else 2.5)
    assert set(observed["secrets"].stdout.splitlines()) <= {"root spark 640"}
