"""A SAN on nodes with their own kernel: lost paths, reboots, sbd with Pacemaker, and reservations without it."""

import json
import os
import re
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from shlex import quote
from typing import Any

import pytest
import yaml

from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE
from cluster_cli.services.pacemaker.fence_devices import MPATHPERSIST
from cluster_cli.services.san.luns import TARGET_UNIT
from cluster_cli.services.san.status import QUERY as PATHS
from cluster_cli.topology.san import reservation_key
from tests.figures import report, report_outage

from .conftest import KEPT_LABS_DIR, Stack, lab_folder, remove_earlier_labs, remove_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills
PORTALS, FILES, PAGES = ("10.89.163.13", "10.89.162.13"), "/srv/files", "/var/www/html"
TOPOLOGY = f"""
name: san-e2e
provider: podman
network: {{subnet: 10.89.162.0/24}}
networks: {{storage: {{subnet: 10.89.163.0/24}}}}
firewall: {{enabled: false}}
nodes:
  n[1:2]: {{}}
  t1:
    disks: {{luns: {{size: 512m}}}}
    mounts: {{/var/lib/cluster-san: {{disk: /dev/disk/by-id/lab-luns}}}}
  q1: {{}}
san:
  target: {{node: t1}}
  luns:
    files: {{size: 128m, mount: {{node: n1, directory: {FILES}}}}}
    web: {{size: 128m}}
    sbd: {{size: 8m}}
pacemaker:
  nodes: [n1, n2]
  quorum_device: q1
  token: 10s
  fencing:
    sbd: {{disks: [/dev/mapper/san-sbd], timeout: 45s}}
    scsi: true
    levels: [[sbd], [scsi]]
  groups:
    web:
      filesystem: {{lun: web, directory: {PAGES}}}
      address: 10.89.162.100
slo: {{outage: 10m, failed_requests: 100, lost_writes: 0}}
"""
SECONDS = 2400  # without KVM, the nodes are slow
WEB = "/dev/mapper/san-web"
WRITER = """
import os, sys, time
file, count, longest = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_TRUNC), 0, 0.0
while not os.path.exists("/run/stop"):
    start = time.monotonic()
    os.write(file, b"%d\\n" % count)
    os.fsync(file)
    count, longest = count + 1, max(longest, time.monotonic() - start)
    time.sleep(0.1)
print(count, round(longest, 1))
"""
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"


def run(lab: Stack, *words: str, code: int = 0) -> Done:
    """Run a command. The extended image would only make the guests' disks larger."""
    done = cluster(*words, "-C", lab.folder, env={TEST_IMAGE_VARIABLE: ""}, timeout=SECONDS)
    assert done.code == code, done
    return done


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Yield the nodes, without any service."""
    folder = lab_folder(tmp_path_factory.mktemp("san") / "san")
    remove_earlier_labs()
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(TOPOLOGY)
    try:
        first = cluster("up", folder, "--only", "lab", env={TEST_IMAGE_VARIABLE: ""}, timeout=SECONDS)
        assert first.code == 0, first
        yield Stack(folder, first)
    finally:
        if not KEPT_LABS_DIR:
            remove_lab(folder)


def on(lab: Stack, node: str, command: str) -> str:
    result = lab.lab.exec(node, ["sh", "-ec", command], timeout=300)
    assert result.returncode == 0, result
    return result.stdout.strip()


def succeeds(lab: Stack, node: str, command: str) -> bool:
    return lab.lab.exec(node, ["sh", "-ec", command], timeout=300).returncode == 0


def active_and_other(lab: Stack) -> tuple[str, str]:
    """Wait for a healthy cluster, and return the node that runs the group and the other member."""
    seen: list[Any] = []

    def is_healthy() -> bool:
        seen.append(lab.status())
        return bool(seen[-1]["healthy"])

    wait_for("a healthy status", is_healthy, 600, every=10)
    return ("n1", "n2") if seen[-1]["resource_groups"]["web"]["primary"] == "n1" else ("n2", "n1")


def write(path: str) -> str:
    """Return the command that writes a file's name into it, and syncs it."""
    return f"printf {path} >{path}; sync {path} $(dirname {path})"


def stall(lab: Stack, name: str, fault: Callable[[], object]) -> float:
    """Cause a fault during synced writes of n1, of which none may fail or be lost. Return their longest wait."""
    file = f"{FILES}/{name}"
    on(lab, "n1", f"rm -f /run/stop /run/writer; python3 -c {quote(WRITER)} {file} >/run/writer 2>&1 &")
    wait_for("the first write", lambda: succeeds(lab, "n1", f"test -s {file}"), 60, every=1)
    fault()
    wait_for("all paths", lambda: all(len(up) == 2 for up in json.loads(on(lab, "n1", PATHS)).values()), 300, 2)
    on(lab, "n1", "touch /run/stop")
    wait_for("the last write", lambda: succeeds(lab, "n1", "test -s /run/writer"), 60, every=1)
    result = on(lab, "n1", "cat /run/writer")
    assert re.fullmatch(r"\d+ [\d.]+", result), result
    count, seconds = result.split()
    on_target = f"debugfs -R 'cat {name}' /var/lib/cluster-san/files.img"
    on(lab, "n1", f"fsfreeze --freeze {FILES}; fsfreeze --unfreeze {FILES}")  # debugfs does not read the journal
    assert on(lab, "t1", on_target).split() == [str(number) for number in range(int(count))]
    print(f"{name}: {count} writes, load {os.getloadavg()[0]:.0f}")
    return float(seconds)


def cut(lab: Stack, portals: Sequence[str], seconds: int) -> None:
    """Drop the packets of n1 to these portals for a time."""
    rules = f"for portal in {' '.join(portals)}; do ip rule {{}} to $portal ipproto tcp dport 3260 blackhole; done"
    on(lab, "n1", f"{rules.format('add')}; sleep {seconds}; {rules.format('delete')}")


def test_the_lab_comes_up_and_a_node_sees_only_its_own_luns(lab: Stack) -> None:
    run(lab, "up")
    active_and_other(lab)
    print(run(lab, "status").out)
    both = dict.fromkeys(PORTALS, "up")
    assert lab.status()["san"] == {
        "n1": {"files": both, "web": both, "sbd": both},
        "n2": {"web": both, "sbd": both},
    }
    assert on(lab, "n2", "lsblk --scsi --noheadings --output MODEL | sort -u").split() == ["san-sbd", "san-web"]


def test_the_drill_of_a_lost_path_passes(lab: Stack) -> None:
    result = drill(lab, "san/n1/path-cut", "--force")  # a slow node may miss the drill's query of its health
    assert_drills_passed(result)
    [row] = result.json["drills"]
    assert {(client["failed"], client["lost"]) for client in row["clients"]} == {(0, 0)}


@pytest.mark.parametrize("portal", PORTALS)
def test_writes_continue_while_one_path_is_cut(lab: Stack, portal: str) -> None:
    seconds = stall(lab, f"without-{portal}", lambda: cut(lab, [portal], 20))
    report_outage("iSCSI: writes stall after the loss of one path", seconds, aim=10)
    assert seconds < 19, "the writes waited until the fault ended"


def test_writes_wait_without_an_error_while_both_paths_are_cut(lab: Stack) -> None:
    seconds = stall(lab, "without-both", lambda: cut(lab, PORTALS, 30))
    report("iSCSI: writes stall while both paths are cut for 30 s", seconds, "s")
    assert seconds > 29


def keys(lab: Stack, node: str) -> set[str]:
    """Return the keys that may write to the group's LUN."""
    return set(re.findall(r"(?m)^\s+0x(\w+)$", on(lab, node, f"mpathpersist -i -k -d {WEB}")))


def test_a_reservation_locks_a_node_out_on_both_paths(lab: Stack) -> None:
    agent = f"fence_mpath -d {WEB} --mpathpersist-path {MPATHPERSIST} -o"
    fenced, fencer = sorted(("n1", "n2"), key=lambda node: succeeds(lab, node, f"mountpoint -q {PAGES}"))
    for node in (fenced, fencer):
        on(lab, node, f"{agent} on -n {reservation_key(node)}")
    unused_block = f"dd if=/dev/zero of={WEB} bs=512 count=1 oflag=direct status=none"  # before ext4's superblock
    assert succeeds(lab, fenced, unused_block)
    on(lab, fencer, f"{agent} off -n {reservation_key(fenced)}")
    assert [succeeds(lab, node, unused_block) for node in (fenced, fenced, fenced, fencer)] == [False] * 3 + [True]
    on(lab, fenced, f"{agent} on -n {reservation_key(fenced)}")
    assert succeeds(lab, fenced, f"{unused_block}; {unused_block}; {unused_block}")


def test_writes_and_reservations_survive_a_restart_of_the_target(lab: Stack) -> None:
    before, restart = keys(lab, "n1"), f"systemctl stop {TARGET_UNIT}; sleep 10; systemctl start {TARGET_UNIT}"
    assert stall(lab, "without-target", lambda: on(lab, "t1", restart)) > 10
    assert keys(lab, "n1") == before == {reservation_key("n1"), reservation_key("n2")}
    assert "Write Exclusive, registrants only" in on(lab, "n1", f"mpathpersist -i -r -d {WEB}")


def test_sbd_resets_a_node_whose_mount_then_returns(lab: Stack) -> None:
    if active_and_other(lab)[0] != "n1":
        run(lab, "switchover", "web")
    on(lab, "n1", f"{write(f'{FILES}/before')}; {write(f'{PAGES}/before')}")
    boot = on(lab, "n1", BOOT_ID)
    on(lab, "n2", "stonith_admin --reboot n1 --timeout 250")
    if lab.lab.states()["n1"] == "running":  # user-mode-linux ends at a reset, or restarts without a network
        assert on(lab, "n1", BOOT_ID) != boot
        lab.lab.kill("n1")
    run(lab, "up", "--only", "lab")
    assert active_and_other(lab) == ("n2", "n1")
    assert on(lab, "n1", f"mountpoint -q {FILES}; cat {FILES}/before") == f"{FILES}/before"
    assert on(lab, "n2", f"cat {PAGES}/before") == f"{PAGES}/before"


def test_the_mounts_return_after_all_nodes_were_shut_down(lab: Stack) -> None:
    on(lab, "n1", f"echo kept >{FILES}/unsynced")
    run(lab, "lab", "stop")
    run(lab, "up", "--only", "lab")
    active, _ = active_and_other(lab)
    assert on(lab, "n1", f"mountpoint -q {FILES}; cat {FILES}/unsynced") == "kept"
    assert on(lab, active, f"cat {PAGES}/before") == f"{PAGES}/before"


def test_a_mounted_lun_does_not_move_to_another_node(lab: Stack) -> None:
    path = lab.folder / "topology.yml"
    path.write_text(TOPOLOGY.replace("node: n1", "node: n2"))
    try:
        assert f"n1 mounts the LUN files at {FILES}" in run(lab, "up", "--yes", code=1).err
    finally:
        path.write_text(TOPOLOGY)


def test_up_changes_nothing_and_no_log_has_a_password(lab: Stack) -> None:
    assert run(lab, "up", "--full", "-o", "json").json["changed"] == 0
    secret = "sed -n 's/.*password.*: \"\\(.*\\)\".*/\\1/p' /etc/cluster/san.json >/run/secret"
    search = "test -s /run/secret; journalctl | grep -rlaFf /run/secret - /var/log || true; rm /run/secret"
    assert on(lab, "n1", f"{secret}; {search}") == ""


def test_down_on_existing_machines_logs_out_and_keeps_the_luns(lab: Stack, tmp_path: Path) -> None:
    topology = yaml.safe_load(TOPOLOGY)
    topology["ssh"] = {"key": lab.workspace.host("n1").vars["ansible_ssh_private_key_file"]}
    topology |= {"name": "san-machines", "provider": "existing"}
    topology["nodes"] = {
        host.name: {"address": host.address, "addresses": {"storage": host.addresses["storage"]}}
        for host in lab.workspace.inventory.hosts
    }
    (tmp_path / "topology.yml").write_text(yaml.safe_dump(topology))
    on(lab, "n1", f"printf unsynced >{FILES}/last")
    done = cluster("down", tmp_path, "--yes", timeout=SECONDS)
    assert done.code == 0, done
    for node in ("n1", "n2"):
        assert on(lab, node, "ls /sys/class/iscsi_session; grep /san- /proc/mounts || true") == ""
    read = "debugfs -R 'cat last' /mnt/files.img"
    assert on(lab, "t1", f"mount /dev/disk/by-id/lab-luns /mnt; {read}; umount /mnt") == "unsynced"
