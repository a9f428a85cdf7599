"""Slurm under its own clients: MPI, limits, GPUs, the REST API, logins, losses of power, and changes of nodes."""

import hashlib
import json
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.figures import report_outage

from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill
from .support.slurm import USER, Hpc, slurm_lab

pytestmark = only_in_drills

MORE = """networks:
  compute: {subnet: 10.89.21.0/24, nodes: [compute1, compute2]}
monitoring: {nodes: [login], interval: 20s}
"""
MPI_SUM = """
import socket
from mpi4py import MPI
world = MPI.COMM_WORLD
total = world.allreduce(sum(range(world.rank, 1_000_000, world.size)))
hosts = world.gather(socket.gethostname())
world.Bcast(bytearray(20_000_000))
if world.rank == 0:
    print(total, *sorted(set(hosts)))
"""
OPEN_GPUS = "for n in 0 1; do head -c1 /dev/nvidia$n >/dev/null 2>&1 && echo open || echo denied; done"
HASH_JOB = '#!/bin/sh\nsleep 5\nprintf "$1" | sha256sum >"$1.out"\n'
JOBS, WINDOW_SECONDS = 100, 10


@pytest.fixture(scope="module")
def hpc(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hpc]:
    with slurm_lab(tmp_path_factory.mktemp("hpc"), "hpc", MORE) as lab:
        yield lab


def firing(hpc: Hpc) -> str:
    return json.dumps(hpc.stack.status()["alerts"])


def test_a_second_up_changes_nothing(hpc: Hpc) -> None:
    assert hpc.run("up", "--full", "--no-verify", "-o", "json").json["changed"] == 0


def test_an_mpi_program_is_right_across_two_nodes_and_uses_the_compute_network(hpc: Hpc) -> None:
    def traffic() -> int:
        """Count both directions, because either node can have the rank that sends."""
        rows = json.loads(hpc.stack.on("compute2", "ip -json -stats address show to 10.89.21.0/24"))
        name = next(row["ifname"] for row in rows if row.get("addr_info"))
        return sum(map(int, hpc.stack.on("compute2", f"cat /sys/class/net/{name}/statistics/[rt]x_bytes").split()))

    before = traffic()
    hpc.as_user(f"cat >sum.py <<'END'\n{MPI_SUM}\nEND")
    assert hpc.as_user("srun -N2 -n2 python3 sum.py").split() == ["499999500000", "compute1", "compute2"]
    assert traffic() - before > 20_000_000


def test_a_job_that_exceeds_its_memory_is_ended(hpc: Hpc) -> None:
    program = "python3 -c 'data = b\"x\" * (400 << 20)'"
    greedy, honest = hpc.submit("--mem=100", program), hpc.submit("--mem=600", program)
    hpc.wait_for_job(greedy, "OUT_OF_MEMORY")
    hpc.wait_for_job(honest, "COMPLETED")


def test_a_job_gets_only_its_processors(hpc: Hpc) -> None:
    assert hpc.as_user("srun -c1 sh -c 'taskset -c 0-1023 nproc'").strip() == "1"


def test_gpus_are_found_and_a_job_opens_only_its_own(hpc: Hpc) -> None:
    hpc.set_gpus("compute2", {}, {})
    hpc.run("up", "--full", "--only", "slurm")
    assert hpc.stack.on("compute2", OPEN_GPUS).split() == ["open", "open"]
    assert hpc.as_user(f"srun -w compute2 sh -c '{OPEN_GPUS}'").split() == ["denied", "denied"]
    first = hpc.submit("--gres=gpu:1", "sleep 600")
    hpc.wait_for_job(first, "RUNNING")
    assert hpc.as_user(f"srun --gres=gpu:1 sh -c '{OPEN_GPUS}'").split() == ["denied", "open"]
    gpus = hpc.node("compute2")["gpus"]
    assert [(gpu["fault"], gpu["memory_mib"], gpu["job"]) for gpu in gpus] == [
        ("", 81559, int(first)),
        ("", 81559, None),
    ]
    print(hpc.run("status").out)
    assert "gres/gpu=1" in hpc.as_user(f"scancel {first}; sacct -nPX --jobs {first} --format AllocTRES")


@pytest.mark.parametrize(
    ("fault", "reason"),
    [({"lost": True}, "GPU 1: missing"), ({"ecc.errors.uncorrected.volatile.total": "2"}, "2 uncorrected")],
)
def test_a_sick_gpu_drains_its_node_until_it_is_well(hpc: Hpc, fault: dict[str, object], reason: str) -> None:
    hpc.set_gpus("compute2", {}, fault)
    hpc.wait_for_node("compute2", "drained", reason)
    wait_for("the alert", lambda: "SlurmGpuFault" in firing(hpc), 300, every=3)
    hpc.run("up", "--full", "--only", "slurm", "--no-verify")
    assert len(hpc.node("compute2")["gpus"]) == 2
    hpc.set_gpus("compute2", {}, {})
    hpc.wait_for_node("compute2", "idle")
    hpc.stack.settle(300)


def test_a_failed_check_drains_a_node_and_an_administrators_drain_stays(hpc: Hpc) -> None:
    hpc.edit(
        "  health_interval: 5s\n", "  health_interval: 5s\n  health_checks: {scratch: '! cat /run/sick >&2'}\n"
    )
    hpc.run("up", "--no-verify")
    hpc.stack.on("ctl1", "scontrol update NodeName=compute2 State=DRAIN Reason='new fan'")
    hpc.put("compute1", "/run/sick", "the disk is gone")
    hpc.wait_for_node("compute1", "drained", "scratch: the disk is gone")
    assert "compute1 gets no jobs: cluster: scratch: the disk is gone" in hpc.stack.status()["problems"]
    hpc.stack.on("compute1", "rm /run/sick")
    hpc.wait_for_node("compute1", "idle")
    assert hpc.node("compute2")["reason"] == "new fan"
    hpc.stack.on("ctl1", "scontrol update NodeName=compute2 State=RESUME")
    hpc.edit("  health_checks: {scratch: '! cat /run/sick >&2'}\n", "")


def test_the_rest_api_runs_a_job_with_a_token_and_refuses_without(hpc: Hpc, tmp_path: Path) -> None:
    (tmp_path / "ca.pem").write_text(hpc.stack.on("ctl1", "cat /etc/cluster/certificates/ca.pem"))
    address = hpc.stack.workspace.topology.load_balancers["edge"].virtual_ips[0].address
    job = {"script": "#!/bin/sh\nid -un >rest.txt", "current_working_directory": f"/srv/home/{USER}"}
    curl = [
        *("curl", "-sS", "--noproxy", "*", "--cacert", tmp_path / "ca.pem", "--write-out", "\n%{http_code}"),
        *("--json", json.dumps({"job": job | {"environment": ["PATH=/usr/bin"]}})),
        f"https://{address}:6821/slurm/v0.0.42/job/submit",
    ]
    assert subprocess.check_output(curl, text=True, timeout=60).endswith("\n401")
    token = hpc.as_user("scontrol token").strip().partition("=")[2]
    reply = subprocess.check_output([*curl, "-H", f"X-SLURM-USER-TOKEN: {token}"], text=True, timeout=60)
    hpc.wait_for_job(str(json.loads(reply.rpartition("\n")[0])["job_id"]), "COMPLETED")
    assert hpc.as_user("cat rest.txt") == f"{USER}\n"


def test_a_user_logs_in_only_on_the_login_node_and_only_while_listed(hpc: Hpc, tmp_path: Path) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", tmp_path / "key"], check=True)
    key = (tmp_path / "key.pub").read_text().strip()

    def logs_in(node: str) -> bool:
        options = (
            "BatchMode=yes",
            "StrictHostKeyChecking=no",
            "UserKnownHostsFile=/dev/null",
            "IdentitiesOnly=yes",
        )
        target = f"visitor@{hpc.stack.workspace.host(node).address}"
        argv = [
            "ssh",
            "-F",
            "none",
            *(f"-o{option}" for option in options),
            "-i",
            tmp_path / "key",
            target,
            "sinfo",
        ]
        return subprocess.run(argv, capture_output=True, timeout=60, check=False).returncode == 0

    line = f"    visitor: {{uid: 20002, keys: ['{key}']}}\n"
    hpc.edit("  users:\n", f"  users:\n{line}")
    hpc.run("up", "--no-verify")
    hpc.stack.on("login", f"runuser --login visitor -c 'mkdir -p .ssh && echo {key} >.ssh/authorized_keys'")
    assert (logs_in("login"), logs_in("compute1")) == (True, False)
    hpc.edit("uid: 20002", "uid: 20003")
    assert "the user visitor has the ID 20002" in hpc.run("up", code=1).err
    hpc.edit(line.replace("20002", "20003"), "")
    hpc.run("up", "--no-verify")
    assert not logs_in("login")
    assert key in hpc.stack.on("compute1", "cat /srv/home/visitor/.ssh/authorized_keys")


def test_bench_measures_nodes_and_links_and_marks_a_slow_node(hpc: Hpc) -> None:
    hpc.stack.settle(300)
    done = cluster_bench(hpc)
    assert [(row["node"], row["error"]) for row in done["nodes"]] == [("compute1", ""), ("compute2", "")]
    (link,) = done["links"]
    assert min(link["latency_us"], link["mb_per_second"], *(row["gflops"] for row in done["nodes"])) > 0
    # With this kernel of OpenBLAS, a node computes like one with a much older processor.
    hpc.put("compute2", "/usr/local/bin/hpcc", "#!/bin/sh\nOPENBLAS_CORETYPE=Prescott exec /usr/bin/hpcc\n", "755")
    try:
        for _ in range(3):  # other work on this machine can slow the healthy node just as much
            done = cluster_bench(hpc)
            if done["nodes"][1]["slow"]:
                break
    finally:
        hpc.stack.on("compute2", "rm /usr/local/bin/hpcc")
    assert ([row["slow"] for row in done["nodes"]], done["passed"]) == ([False, True], False)


def cluster_bench(hpc: Hpc) -> dict:  # type: ignore[type-arg]
    done = cluster("bench", "slurm", "-C", hpc.stack.folder, "-o", "json", timeout=1800)
    assert done.out, done
    print(done.out)
    return done.json


def test_no_job_is_lost_when_the_controller_and_then_a_compute_node_lose_power(hpc: Hpc) -> None:
    hpc.stack.settle(300)
    name = f"loss-{time.time_ns()}"
    hpc.as_user(f"mkdir {name} && cat >{name}/job <<'END'\n{HASH_JOB}END")
    submit = f"sbatch --parsable --requeue -J {name} -o /dev/null job $n"
    jobs = hpc.as_user(f"cd {name} && for n in $(seq {JOBS}); do {submit} || exit; done").split()
    time.sleep(WINDOW_SECONDS)  # the promise covers only jobs of this age

    def states() -> list[str]:
        return hpc.as_user(f"squeue -h -n {name} -o %T:%N").split()

    assert {"PENDING:", "RUNNING:compute1"} <= set(states())
    assert hpc.stack.status()["slurm"]["active"] == "ctl1"
    hpc.stack.lab.kill("ctl1")
    began = time.monotonic()
    hpc.as_user("until timeout 4 sbatch -o /dev/null --wrap true; do :; done")
    report_outage("Slurm's controller loses power: time until a job is accepted", time.monotonic() - began, aim=15)
    wait_for("a job on compute1", lambda: "RUNNING:compute1" in states(), 300, every=1)
    hpc.stack.lab.kill("compute1")
    wait_for("an empty queue", lambda: not states(), 1200, every=5)

    def records() -> dict[str, str]:
        text = hpc.as_user(f"sacct -nPX --jobs {','.join(jobs)} --format JobID,State || true")
        return dict(line.split("|") for line in text.splitlines())

    wait_for("the accounting", lambda: records() == dict.fromkeys(jobs, "COMPLETED"), 300, every=5)
    results = hpc.as_user(f"cd {name} && for n in $(seq {JOBS}); do cut -c1-64 $n.out; done").split()
    assert results == [hashlib.sha256(str(number).encode()).hexdigest() for number in range(1, JOBS + 1)]
    history = hpc.as_user(f"sacct -nPX --duplicates --jobs {','.join(jobs)} --format State").split()
    assert "NODE_FAIL" in history
    hpc.run("up")
    hpc.stack.settle(400)
    assert hpc.run("up", "--full", "--no-verify", "-o", "json").json["changed"] == 0


@pytest.mark.parametrize("name", ["controllers/node-killed", "controllers/process-killed", "compute/node-killed"])
def test_a_drill_passes(hpc: Hpc, name: str) -> None:
    hpc.stack.settle(400)
    assert_drills_passed(drill(hpc.stack, f"slurm/{name}", "--seconds", "40"))


def test_the_accounting_is_dumped_before_a_conversion(hpc: Hpc) -> None:
    hpc.stack.settle(400)
    dumps = "/var/lib/cluster-slurm-dumps"
    hpc.stack.on("ctl1", f'systemctl restart slurmdbd && test -z "$(ls {dumps})"', 120)
    hpc.stack.on("ctl1", "mariadb slurm -e 'UPDATE convert_version_table SET version = version - 1'")
    hpc.stack.on("ctl1", "systemctl restart slurmdbd", 300)
    assert "cluster-verify" in hpc.stack.on("ctl1", f"cat {dumps}/*.sql")
    wait_for(
        "the conversion", lambda: "No conversion" in hpc.stack.on("ctl1", "slurmdbd -u || true"), 120, every=2
    )
    hpc.stack.on("ctl1", f"rm {dumps}/*.sql")


def test_a_drain_waits_for_a_running_job(hpc: Hpc) -> None:
    hpc.stack.settle(400)
    job = hpc.submit("-w compute1", "sleep 75")
    hpc.wait_for_job(job, "RUNNING")
    assert f"waiting for the end of job {job}" in hpc.run("node", "drain", "compute1").err
    assert hpc.node("compute1")["state"] == "drained"
    hpc.wait_for_job(job, "COMPLETED")
    hpc.run("node", "undrain", "compute1")
    assert hpc.node("compute1")["state"] == "idle"


def test_a_node_changes_its_partitions_while_its_job_runs(hpc: Hpc) -> None:
    job = hpc.submit("-w compute2", "sleep 900")
    hpc.wait_for_job(job, "RUNNING")
    line = "    gpu: {nodes: [compute2], max_time: 2h}\n"
    hpc.edit("  state: state\n", f"{line}  state: state\n")
    hpc.run("up")
    assert hpc.as_user("srun -p gpu hostname; sinfo -h -p gpu -o %l").split() == ["compute2", "2:00:00"]
    hpc.edit(line, "")
    hpc.run("up")
    assert hpc.recorded(job) == "RUNNING"
    hpc.as_user(f"scancel {job}")


def test_a_line_that_slurm_rejects_changes_no_node(hpc: Hpc) -> None:
    hpc.edit("    DefMemPerCPU=128\n", "    DefMemPerCPU=128\n    NoSuchKey=1\n")
    assert "NoSuchKey" in hpc.run("up", code=1).err
    hpc.edit("    NoSuchKey=1\n", "")
    assert hpc.as_user("srun -N2 hostname | sort").split() == ["compute1", "compute2"]


def test_a_compute_node_is_added_and_removed_after_its_job(hpc: Hpc) -> None:
    hpc.stack.settle(400)
    hpc.run("node", "add", "compute3", "--like", "compute1")
    job = hpc.submit("-w compute3", "sleep 60")
    hpc.wait_for_job(job, "RUNNING")
    hpc.run("node", "remove", "compute3", "--yes")
    assert hpc.recorded(job) == "COMPLETED"
    assert hpc.as_user("sinfo -h -N -o %N").split() == ["compute1", "compute2"]


def test_the_first_controller_is_replaced_and_the_queue_stays(hpc: Hpc) -> None:
    hpc.stack.settle(400)
    job = hpc.submit("--hold", "true")
    hpc.run("node", "replace", "ctl1", "--yes")
    hpc.as_user(f"scontrol release {job}")
    hpc.wait_for_job(job, "COMPLETED")
