"""No job of Slurm ends, and no job's mail is dropped, without a word."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import running_lab
from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.slurm import Hpc

pytestmark = only_in_drills

TOPOLOGY = """\
name: e2e-slurm-jobs
provider: podman
network: {subnet: 10.89.177.0/24}
nodes:
  n[1:2]: {release: trixie}
  s[1:3]: {}
hardening: {enabled: false}
load_balancers:
  edge: {nodes: [s3]}
databases:
  main:
    nodes: [s1, s2]
    arbiter: s3
    through: edge
    schemas: [slurm]
    accounts: {slurm: {schemas: [slurm], rights: owner}}
shares:
  files: {nodes: [s1, s2, s3], mount: {path: /srv/files, nodes: [n1]}}
slurm:
  controllers: [n1]
  partitions: {main: {nodes: [n1, n2]}}
  state: files
  accounting: {database: main}
  users: {researcher: {uid: 20001}}
"""
MAIL = "  mail: {server: localhost, port: 2525, tls: false, sender: slurm@example.com}\n"


@pytest.fixture(scope="module")
def hpc(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hpc]:
    with running_lab(tmp_path_factory.mktemp("slurm-jobs"), TOPOLOGY, "--no-verify") as stack:
        yield Hpc(stack, client="n2")


def test_mail_is_refused_without_a_server_and_waits_for_one_that_is_away(hpc: Hpc) -> None:
    assert "this cluster sends no mail" in hpc.as_user("! sbatch --mail-type=END --wrap true 2>&1")
    held = hpc.submit("--hold", "true")
    hpc.as_user(f"! scontrol update JobId={held} MailType=END && scontrol update JobId={held} Name=other")
    hpc.as_user(f"scancel {held}")
    hpc.edit("  state: files\n", f"  state: files\n{MAIL}")
    hpc.run("up", "--only", "slurm", "--no-verify")
    job = hpc.submit("--mail-type=END", "true")
    log = "journalctl -u cluster-slurm-mail"
    wait_for("a failed attempt", lambda: "the mail of jobs waits" in hpc.stack.on("n1", log), 300, every=2)
    hpc.put("n1", "/run/mail_server.py", (Path(__file__).parent / "support/mail_server.py").read_text())
    hpc.stack.on("n1", "systemd-run -u mailbox python3 /run/mail_server.py 2525")
    inbox = "journalctl -u mailbox -o cat"
    wait_for("the mail", lambda: f"Subject: Slurm Job_id={job}" in hpc.stack.on("n1", inbox), 300, every=2)
    assert "<researcher@example.com>" in hpc.stack.on("n1", inbox)


def test_the_jobs_of_a_changed_partition_are_named_and_end_only_with_consent(hpc: Hpc) -> None:
    running, pending = hpc.submit("-w n2", "sleep 3000"), hpc.submit("--hold", "true")
    hpc.wait_for_job(running, "RUNNING")
    whole, split = "{main: {nodes: [n1, n2]}}", "{main: {nodes: [n1]}, other: {nodes: [n2]}}"
    hpc.edit(whole, split)
    assert f"loses nodes, which would end 1 job: {running} " in hpc.run("up", "--yes", code=6).err
    hpc.edit(split, whole.replace("main", "batch"))
    named = " ".join(hpc.run("plan", "--only", "slurm", code=3).out.split())
    assert "slurm.partitions.main: is removed or renamed, which would end 2 jobs" in named
    assert f"{running} (researcher)" in named
    assert f"{pending} (researcher)" in named
    hpc.run("up", "--yes", code=6)
    assert sorted(hpc.as_user("squeue -h -o %T").split()) == ["PENDING", "RUNNING"]
    hpc.edit(MAIL, "")
    hpc.run("up", "--only", "slurm", "--no-verify", "--accept-loss", "slurm.partitions.main")
    assert hpc.as_user("srun -p batch -N2 hostname | sort").split() == ["n1", "n2"]
    hpc.stack.on("n1", "! systemctl is-active cluster-slurm-mail.timer")


def test_munge_can_be_installed_again(hpc: Hpc) -> None:
    hpc.stack.on("n2", "apt-get install --reinstall --yes munge", 300)
    assert hpc.run("up", "--full", "--only", "slurm", "-o", "json").json["changed"] == 0
