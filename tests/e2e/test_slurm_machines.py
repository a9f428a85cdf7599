"""Slurm on existing machines with cgroup v2, whose stand-in GPUs get a stand-in driver, with a reboot."""

import shlex
from collections.abc import Iterator

import pytest
import yaml

from .conftest import Stack, lab_folder, running_lab
from .support.data_tier import only_in_drills
from .support.slurm import STAND_IN, Hpc

pytestmark = only_in_drills

COMPUTE = ["gpu1", "gpu2"]
COMMON = {"network": {"subnet": "10.89.173.0/24"}, "firewall": {"enabled": False}}
SERVERS, GUESTS = {"address": "10.89.173.11"}, {"address": "10.89.173.21"}
SERVICES = {
    "system": {"release": "trixie"},
    "load_balancers": {"edge": {"nodes": ["m1", "m2"], "virtual_ips": [{"address": "10.89.173.100"}]}},
    "databases": {
        "main": {
            "nodes": ["m1", "m2"],
            "arbiter": "m3",
            "through": "edge",
            "schemas": ["slurm"],
            "accounts": {"slurm": {"schemas": ["slurm"], "rights": "owner"}},
        }
    },
    "shares": {"state": {"nodes": ["m[1:3]"], "mount": {"path": "/srv/slurm", "nodes": ["m1"]}}},
    "slurm": {
        "controllers": ["m1"],
        "partitions": {"main": {"nodes": COMPUTE}},
        "state": "state",
        "accounting": {"database": "main"},
        "users": {"researcher": {"uid": 20001}},
        "config": "DefMemPerCPU=64\nMessageTimeout=60",
    },
}
# Shows a card on the PCI bus, until the next boot.
CARD = """
bus=/sys/bus; [ -d $bus/pci ] && bus=$bus/pci; mount -t tmpfs none $bus
mkdir -p /sys/bus/pci/devices/0 && cd /sys/bus/pci/devices/0 && echo 0x10de >vendor && echo 0x030200 >class
"""
# Adds a repository with the driver's packages. Their nvidia-smi works only after the next boot.
REPOSITORY = f"""
set -e; umask 022; mkdir -p /srv/driver && cd /srv/driver
mkdir -p nvidia-smi/usr/bin nvidia-smi/usr/lib/tmpfiles.d
printf %s {shlex.quote(STAND_IN.read_text())} >nvidia-smi/usr/bin/nvidia-smi
chmod 755 nvidia-smi/usr/bin/nvidia-smi
printf '%s\\n' 'c! /dev/nvidia0 0666 - - - 1:7' \
  'f! /etc/stand-in-gpus.json 0644 - - - [{{"minor":0,"uuid":"GPU-0"}}]' >nvidia-smi/usr/lib/tmpfiles.d/gpus.conf
for name in libcuda1 linux-headers-amd64 nvidia-kernel-dkms nvidia-smi; do
  mkdir -p $name/DEBIAN
  printf 'Package: %s\\nVersion: 999\\nArchitecture: all\\nMaintainer: tests\\nDescription: stand-in\\n' $name \
    >$name/DEBIAN/control
  dpkg-deb --build $name $name.deb >/dev/null
  cat $name/DEBIAN/control
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' $name.deb \
    $(stat -c %s $name.deb) $(sha256sum $name.deb | cut -c1-64)
done >Packages
echo 'deb [trusted=yes] file:/srv/driver ./' >/etc/apt/sources.list.d/driver.list; apt-get update -qq
"""


@pytest.fixture(scope="module")
def hpc(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hpc]:
    """The machines are lab nodes. The compute nodes have their own kernel."""
    folder = lab_folder(tmp_path_factory.mktemp("hpc-machines"))
    nodes = {"m[1:3]": SERVERS, "gpu[1:2]": GUESTS | {"kernel": "own"}}
    hosts = {**COMMON, "name": "hpc-hosts", "provider": "podman", "lab": {"release": "trixie"}, "nodes": nodes}
    with running_lab(tmp_path_factory.mktemp("hpc-hosts"), yaml.safe_dump(hosts), "--only", "lab") as machines:
        ssh = {"user": "admin", "key": str(machines.workspace.paths.operator_key)}
        own = {"name": "hpc-machines", "ssh": ssh, "nodes": nodes | {"gpu[1:2]": GUESTS}}
        folder.mkdir(exist_ok=True)
        (folder / "topology.yml").write_text(yaml.safe_dump({**COMMON, **own, **SERVICES}))
        stack = Stack(folder, machines.first)
        stack.lab = machines.lab
        yield Hpc(stack, "m1")


def on_machine(hpc: Hpc, node: str, command: str, seconds: float = 120) -> str:
    """Run a command as root. For a node with its own kernel, `Stack.on` only reaches its container."""
    result = hpc.stack.lab.exec(node, ["sh", "-c", command], timeout=seconds)
    assert result.returncode == 0, result
    return str(result.stdout)


def test_a_machine_of_another_cluster_is_refused_and_plan_changes_nothing(hpc: Hpc) -> None:
    hpc.stack.on("m1", "mkdir -p /etc/slurm; echo ClusterName=theirs >/etc/slurm/slurm.conf")
    assert "m1 belongs to another cluster" in hpc.run("up", "--yes", code=1).err
    hpc.stack.on("m1", "rm -r /etc/slurm")
    assert "create the user researcher" in hpc.run("plan", code=3).out
    hpc.stack.on("m1", "test ! -e /etc/slurm && ! id researcher")


def test_cgroup_v2_ends_a_job_that_exceeds_its_memory(hpc: Hpc) -> None:
    hpc.run("up", "--yes")
    assert hpc.stack.on("m1", "srun -D / cat /proc/self/cgroup", 300).startswith("0::/system.slice/")
    submit = 'sbatch --parsable -D / -o /dev/null --mem=50 --wrap "python3 -c \'b\\"x\\" * (200 << 20)\'"'
    hpc.wait_for_job(hpc.stack.on("m1", submit).strip(), "OUT_OF_MEMORY")


def test_the_driver_needs_consent_and_a_repository(hpc: Hpc) -> None:
    for node in COMPUTE:
        on_machine(hpc, node, CARD)
    assert "set `slurm.gpu_driver: true`" in hpc.run("up", "--full", "--only", "slurm").err
    hpc.edit("  controllers:", "  gpu_driver: true\n  controllers:")
    assert "non-free" in hpc.run("up", "--only", "slurm", code=1).err


def test_the_nodes_reboot_one_at_a_time_after_their_jobs_and_then_offer_their_gpus(hpc: Hpc) -> None:
    for node in COMPUTE:
        on_machine(hpc, node, REPOSITORY, 600)
    job = hpc.stack.on("m1", "sbatch --parsable -D / -o /dev/null --no-requeue -w gpu1 --wrap 'sleep 240'").strip()
    hpc.run("up", "--only", "slurm")
    assert hpc.recorded(job) == "COMPLETED"
    # Each node's last entry before its reboot, and the moment at which it accepted logins again.
    times = "journalctl -q -o short-unix"
    ends = f"{times} -b -1 | tail -1 | cut -d. -f1; {times} -b -u ssh | head -1 | cut -d. -f1"
    first, second = sorted([*map(int, on_machine(hpc, node, ends).split())] for node in COMPUTE)
    assert first[1] < second[0]
    opens = "sh -c 'head -c1 /dev/nvidia0 >/dev/null 2>&1 && echo open || echo denied'"
    assert hpc.stack.on("m1", f"srun -D / -N2 --gres=gpu:1 {opens}", 300).split() == ["open", "open"]
    assert hpc.stack.on("m1", f"srun -D / -N2 {opens}", 300).split() == ["denied", "denied"]
    assert hpc.run("up", "--full", "--no-verify", "-o", "json").json["changed"] == 0


def test_down_removes_slurm_and_a_later_up_finds_the_queue_again(hpc: Hpc) -> None:
    job = hpc.stack.on("m1", "sbatch --parsable --hold -D / -o /dev/null --wrap true").strip()
    hpc.run("down", "--yes")
    for node in ("m1", *COMPUTE):
        assert on_machine(hpc, node, "pgrep -l 'slurm(d|ctld|dbd)|munge'; true") == ""
    hpc.run("up", "--yes")
    hpc.stack.on("m1", f"scontrol release {job}")
    hpc.wait_for_job(job, "COMPLETED")
