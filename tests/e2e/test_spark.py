"""Spark under `spark-submit`: a job that loses its master and a worker, closed doors, and changes of nodes."""

import json
import re
import socket
import ssl
from collections.abc import Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPSConnection
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.topology import templates
from tests.figures import report, report_outage

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

JOB, COUNT, SECONDS = Path(__file__).parent / "support/spark_job.py", 200_000, 900
SUMS = [[rest, sum(number * number for number in range(rest, COUNT, 101))] for rest in range(101)]
MASTERS, WORKERS = ("master1", "master2"), ("worker1", "worker2")
GATE = "/var/lib/cluster-spark/worker/gate"
QUICK = " ".join(f"-c spark.{part}.defaultJavaOptions=-XX:TieredStopAtLevel=1" for part in ("driver", "executor"))
SMALL = f"--total-executor-cores 2 {QUICK}"  # one executor on each worker
SUBMIT = f"cd /tmp && runuser -u {{user}} -- /usr/local/bin/spark-submit {SMALL} {{options}} job.py"


@pytest.fixture(scope="module")
def spark(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return a lab of the template, with one user who may submit jobs and one who may not."""
    text = templates.render_template("spark", "spk")
    text = re.sub("subnet: .*", "subnet: 10.89.10.0/24", text)
    text += "slo: {outage: 5m, failed_requests: 100, lost_writes: 0}\n"
    with running_lab(tmp_path_factory.mktemp("spark"), text) as stack:
        stack.on("login", "id analyst || { useradd -m -G spark analyst && useradd -m guest; }")
        stack.on("login", f"cat > /tmp/job.py <<'END'\n{JOB.read_text()}END\nchmod 644 /tmp/job.py")
        yield stack


def run(spark: Stack, *args: str) -> Done:
    done = cluster(*args, "-C", spark.folder, "-o", "json", timeout=SECONDS)
    assert done.code == 0, done
    return done


def submit(spark: Stack, gate: str = "") -> Any:
    """Run the job as a user, and return its result."""
    return json.loads(spark.on("login", f"{SUBMIT.format(user='analyst', options='')} {COUNT} {gate}", SECONDS))


def refusal(spark: Stack, user: str = "analyst", options: str = "") -> str:
    """Return the output of a submission that must fail."""
    return spark.on("login", f"! ({SUBMIT.format(user=user, options=options)} 10) 2>&1", SECONDS)


@contextmanager
def job_in_progress(spark: Stack) -> Iterator["Future[Any]"]:
    """Start the job, and hold it after its shuffle, while both workers have tasks and data of it."""

    def has_reached(node: str) -> bool:
        assert not job.done(), job.result()
        return bool(spark.on(node, f"ls {GATE}.reached 2>/dev/null; true"))

    spark.settle(SECONDS)
    for node in WORKERS:
        spark.on(node, f"rm -f {GATE} {GATE}.reached")
    with ThreadPoolExecutor() as pool:
        job = pool.submit(submit, spark, GATE)
        try:
            wait_for("tasks on both workers", lambda: all(map(has_reached, WORKERS)), SECONDS, every=1)
            yield job
        finally:
            for node in WORKERS:
                spark.peek.run(node, ["touch", GATE])


def page(spark: Stack, node: str, port: int, path: str) -> Any:
    """Return a JSON page, as an operator's machine gets it."""
    context = ssl.create_default_context(cadata=spark.on(node, "cat /etc/cluster/certificates/ca.pem"))
    with closing(HTTPSConnection(spark.workspace.host(node).address, port, timeout=60, context=context)) as link:
        link.request("GET", path)
        return json.load(link.getresponse())


def active_masters(spark: Stack, nodes: Iterable[str]) -> list[str]:
    return [node for node in nodes if page(spark, node, 7480, "/json/")["status"] == "ALIVE"]


def test_a_user_runs_a_job_and_finds_it_in_the_history(spark: Stack) -> None:
    def is_listed() -> bool:
        rows = page(spark, "login", 18480, "/api/v1/applications?status=completed")
        return ("squares", "analyst") in [(row["name"], row["attempts"][0]["sparkUser"]) for row in rows]

    assert submit(spark) == SUMS
    wait_for("the history server to list the job", is_listed, 180, every=2)


def test_a_job_needs_the_secret_and_encryption(spark: Stack) -> None:
    assert "members of the group spark" in refusal(spark, user="guest")
    assert "Authentication failed" in refusal(spark, options="-c spark.authenticate.secret=wrong")
    assert "Unknown challenge message" in refusal(spark, options="-c spark.network.crypto.enabled=false")


def test_ports_are_closed_to_those_who_do_not_need_them(spark: Stack) -> None:
    master = spark.workspace.host("master1").address
    assert page(spark, "master1", 7480, "/json/")["status"] in ("ALIVE", "STANDBY")
    with pytest.raises(TimeoutError):
        socket.create_connection((master, 7077), timeout=3)
    for port, code in ((7077, "0"), (7080, "124"), (7480, "124")):
        assert spark.on("worker1", f"timeout 3 bash -c ': </dev/tcp/{master}/{port}'; echo $?").strip() == code
    assert spark.on("master1", "ss -Hltn sport = :6066") == ""


def test_a_job_is_right_although_the_active_master_and_a_worker_lose_power(spark: Stack) -> None:
    secret = cluster("secrets", "show", "spark_secret", "-C", spark.folder).out.strip()
    with job_in_progress(spark) as job:
        assert not [node for node in ("login", *WORKERS) if secret in spark.on(node, "ps -eww -o args")]
        lost = [*active_masters(spark, MASTERS), "worker1"]
        assert len(lost) == 2
        for node in lost:
            spark.lab.kill(node)
        assert not job.done()
    try:
        assert job.result() == SUMS
        print(f"the job has the right result without {' and '.join(lost)}", flush=True)
        wait_for("the other master", lambda: active_masters(spark, {*MASTERS} - {*lost}), SECONDS, every=1)
    finally:
        for node in lost:
            spark.lab.start(node)
    spark.settle(SECONDS)
    assert run(spark, "up", "--no-verify").json["changed"] == 0


def test_workers_return_after_all_servers_were_lost_at_once(spark: Stack) -> None:
    """The masters come back with the workers' previous processes in their state."""
    spark.settle(SECONDS)
    for node in (*MASTERS, *WORKERS):
        spark.on(node, "systemctl kill --signal=KILL cluster-spark-master cluster-spark-worker; true")
    wait_for("the masters to be away", lambda: not spark.status()["spark"]["active"], 60)
    spark.settle(SECONDS)


@pytest.mark.parametrize("turn", [1, 2, 3])
def test_the_other_master_takes_over(spark: Stack, turn: int) -> None:
    spark.settle(SECONDS)
    done = drill(spark, "spark/masters/node-killed", "--seconds", "30")
    assert_drills_passed(done)
    outages = {row["name"]: row["outage"] for row in done.json["drills"][0]["clients"]}
    report_outage(f"Spark's active master loses power ({turn}): no active master", outages["spark master"], aim=20)
    report(f"Spark's active master loses power ({turn}): a running application waits", outages["spark jobs"], "s")


def test_a_worker_is_drained_under_a_job(spark: Stack) -> None:
    with job_in_progress(spark) as job, ThreadPoolExecutor() as pool:
        draining = pool.submit(run, spark, "node", "drain", "worker2", "--yes")
        wait_for("worker2 to stop", lambda: "deactivating" in worker_state(spark, "worker2"), SECONDS, every=1)
        for node in WORKERS:
            spark.on(node, f"touch {GATE}")
        draining.result()
    assert job.result() == SUMS
    assert spark.status()["spark"]["workers"] == {"worker1": "alive", "worker2": "drained"}
    assert worker_state(spark, "worker2") == "inactive"
    run(spark, "node", "undrain", "worker2", "--yes")
    assert spark.status()["spark"]["workers"] == dict.fromkeys(WORKERS, "alive")


def worker_state(spark: Stack, node: str) -> str:
    return spark.on(node, "systemctl is-active cluster-spark-worker; true").strip()


def test_a_worker_is_added_and_another_is_removed_under_a_job(spark: Stack) -> None:
    with job_in_progress(spark) as job:
        run(spark, "node", "add", "worker3", "--like", "worker1", "--yes")
        spark.on("worker3", f"touch {GATE}")
        run(spark, "node", "remove", "worker1", "--yes")
    assert job.result() == SUMS
    assert spark.status()["spark"]["workers"] == {"worker2": "alive", "worker3": "alive"}
    assert run(spark, "up").json["changed"] == 0
