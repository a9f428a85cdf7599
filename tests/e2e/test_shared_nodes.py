"""Services whose default ports collide run on the same nodes."""
# Needs: micromamba

import json

from .conftest import running_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills
HEAD = "name: e2e-shared\nprovider: podman\nlab: {release: trixie}\nnetwork: {subnet: 10.89.142.0/24}\n"
SEARCH = """\
nodes: {"n[1:3]": {}}
databases: {main: {mode: replication, nodes: [n1, n2]}}
backup: {nodes: [n3]}
logs: {nodes: [n2], search: {nodes: [n1], memory: 384m, port: 9250}}
"""
WEB = "web: {shop: {nodes: [n1]}}\n"
KUBERNETES = """\
nodes: {"n[1:3]": {}}
kubernetes: {version: 1.33.4, control_plane: [n1], control_plane_runs_pods: true, through: edge}
load_balancers: {edge: {nodes: [n2]}}
coordination: {locks: {nodes: ["n[1:3]"], port: 12379}}
backup: {nodes: [n1]}
"""
SPARK = """\
nodes: {"n[1:3]": {disks: {a: {size: 2g}}, osd_disks: [/dev/disk/by-id/lab-a]}}
ceph: {monitors: ["n[1:3]"], osds: ["n[1:3]"]}
spark: {masters: [n1], workers: [n2], clients: [n2], server_memory: 256m, worker_cores: 1, worker_memory: 1g}
"""
JOB = "from pyspark import SparkContext; print(SparkContext().parallelize(range(100), 2).sum())"


def run(lab, *args):
    done = cluster(*args, "-C", lab.folder, timeout=1800)
    assert done.code == 0, done
    return done


def test_opensearch_runs_beside_a_database_and_a_web_server(tmp_path):
    with running_lab(tmp_path, HEAD + SEARCH) as lab:
        (lab.folder / "topology.yml").write_text(HEAD + SEARCH + WEB)
        run(lab, "up")
        run(lab, "backup", "run", "main")
        lab.on("n1", "logger beside")
        wait_for("the record", lambda: "beside" in run(lab, "logs", "--word", "beside").out, 120, every=3)
        count = "python3 -IB /usr/local/lib/cluster/opensearch status"
        wait_for("records in the index", lambda: json.loads(lab.on("n1", count))["records"], 120, every=3)


def test_etcd_runs_beside_kubernetes_and_keeps_its_port(tmp_path):
    with running_lab(tmp_path, HEAD + KUBERNETES) as lab:
        for name in ("locks", "kubernetes"):
            run(lab, "backup", "run", name)
            run(lab, "backup", "verify", name)
        run(lab, "restore", "locks", "--to", "cluster", "--yes")
        lab.settle(300)
        (lab.folder / "topology.yml").write_text(HEAD + KUBERNETES.replace("12379", "22379"))
        done = cluster("up", lab.folder, "--yes", "--accept-loss", "all", timeout=600)
        assert done.code != 0, done
        assert "keep 12379" in done.err, done


def test_spark_runs_a_job_beside_ceph(tmp_path):
    with running_lab(tmp_path, HEAD + SPARK) as lab:
        lab.on("n2", f"useradd -m -G spark analyst; echo '{JOB}' > /tmp/job.py")
        script = "cd /tmp; runuser -u analyst -- /usr/local/bin/spark-submit job.py"
        assert "4950" in lab.on("n2", script, 600).split()
