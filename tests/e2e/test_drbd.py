"""DRBD under a group, on nodes with their own kernel: a power cut, a split brain, a new disk and a restore."""

from collections.abc import Callable, Iterator
from typing import Any
from urllib.request import ProxyHandler, build_opener

import pytest

from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE

from .conftest import KEPT_LABS_DIR, Stack, lab_folder, remove_earlier_labs, remove_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import drill

pytestmark = only_in_drills
ADDRESS, DISK, FOLDER = "10.89.161.100", "/dev/disk/by-id/lab-data", "/var/www/html"
TOPOLOGY = f"""
name: drbd-e2e
provider: podman
network: {{subnet: 10.89.161.0/24}}
firewall: {{enabled: false}}
nodes:
  n[1:2]: {{disks: {{data: {{size: 128m}}}}}}
  q1: {{}}
system: {{packages: [nginx-light]}}
pacemaker:
  nodes: [n1, n2]
  quorum_device: q1
  token: 10s
  fencing: {{ipmi: {{}}}}
  drbd:
    data: {{nodes: [n1, n2], disk: {DISK}, options: {{disk: {{c-max-rate: 20M}}}}}}
  groups:
    web:
      filesystem: {{drbd: data, directory: {FOLDER}}}
      address: {ADDRESS}
      service: nginx
      ports: [80]
backup: {{nodes: [q1]}}
monitoring: {{nodes: [q1], interval: 30s}}
slo: {{outage: 10m, failed_requests: 100, lost_writes: 0}}
"""
SECONDS = 1800  # without KVM, the nodes are slow
MAINTENANCE = "crm_resource --resource drbd-data-clone --meta"


def run(lab: Stack, *words: str, code: int = 0) -> Done:
    """Run a command. The extended image would only make the guests' disks larger."""
    done = cluster(*words, "-C", lab.folder, env={TEST_IMAGE_VARIABLE: ""}, timeout=SECONDS)
    assert done.code == code, done
    return done


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Yield the nodes, without any service."""
    folder = lab_folder(tmp_path_factory.mktemp("drbd") / "drbd")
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


def status_when(lab: Stack, description: str, condition: Callable[[Any], object]) -> Any:
    """Return the first status that meets a condition. A slow node does not answer every query in time."""
    seen: list[Any] = []

    def is_met() -> object:
        seen.append(lab.status())
        return condition(seen[-1])

    wait_for(description, is_met, 600, every=10)
    return seen[-1]


def roles(lab: Stack) -> tuple[str, str]:
    """Wait for a healthy cluster, and return the primary and the secondary."""
    primary = status_when(lab, "a healthy status", lambda status: status["healthy"])["drbd"]["data"]["primary"]
    return {"n1": ("n1", "n2"), "n2": ("n2", "n1")}[primary]


def write(lab: Stack, node: str, name: str, folder: str = FOLDER) -> None:
    on(lab, node, f"printf {name} >{folder}/{name}; chmod 644 {folder}/{name}; sync {folder}/{name} {folder}")


def page(name: str) -> str:
    with build_opener(ProxyHandler({})).open(f"http://{ADDRESS}/{name}", timeout=30) as answer:
        return str(answer.read().decode())


def test_a_disk_with_data_is_erased_only_if_it_is_named(lab: Stack) -> None:
    on(lab, "n2", f"mkfs.ext4 -q -L old {DISK}")
    planned = run(lab, "plan", "--only", "pacemaker", "-o", "json", code=3).json["changes"]
    disks = {(row["node"], row["action"].split()[0]) for row in planned if DISK in row["action"]}
    assert disks == {("n1", "format"), ("n2", "erase")}
    assert f"--erase-disk n2:{DISK}" in run(lab, "up", "--yes", code=6).err
    assert on(lab, "n2", f"blkid -p -o value -s LABEL {DISK}") == "old"
    run(lab, "up", "--erase-disk", f"n2:{DISK}")
    write(lab, roles(lab)[0], "first")
    print(cluster("status", lab.folder).out)
    assert page("first") == "first"


def test_no_synced_write_is_lost_with_the_power_and_the_old_primary_rejoins(lab: Stack) -> None:
    old, new = roles(lab)
    # --force, because a slow node may miss the query with which the drill checks the health again.
    result = drill(lab, "pacemaker/web/node-killed", "--seconds", "45", "--node", old, "--force")
    [row] = result.json["drills"]
    # Emulated nodes can need longer to take over than the longest fault lasts. The roles show that they did.
    assert [reason for reason in row["reasons"] if "no other node took over within" not in reason] == []
    assert (row["nodes"], row["unmeasured"], len(row["clients"])) == ([old], {}, 2)
    assert roles(lab) == (new, old)
    events = status_when(lab, "a quorum", lambda status: status["pacemaker"]["quorum"])["pacemaker"]["fencing"]
    assert old in [event["node"] for event in events if event["status"] == "success"]
    write(lab, new, "second")
    run(lab, "switchover", "web")
    assert (roles(lab), page("first"), page("second")) == ((old, new), "first", "second")


def test_a_split_brain_is_reported_and_its_repair_keeps_the_losing_side(lab: Stack) -> None:
    winner, loser = roles(lab)
    on(lab, winner, f"{MAINTENANCE} --set-parameter maintenance --parameter-value true; crm_resource --wait")
    on(lab, loser, "drbdadm disconnect data; drbdadm primary --force data; mount /dev/drbd0 /mnt")
    write(lab, loser, "lost", "/mnt")
    write(lab, winner, "kept")
    on(lab, loser, "umount /mnt; udevadm settle; drbdadm secondary data; drbdadm connect data")
    on(lab, winner, f"{MAINTENANCE} --delete-parameter maintenance")
    status_when(lab, "the split brain", lambda status: status["drbd"]["data"]["split_brain"])
    status = run(lab, "status", code=1)
    print(status.out, status.err)
    assert f"cluster rejoin {loser} data" in status.out + status.err
    wait_for("the alerts", lambda: has_alerts(lab, "DrbdSplitBrain", "DrbdNotReplicated"), 300, every=5)
    assert on(lab, loser, "drbdadm dstate data").startswith("Outdated/")
    assert "cannot take over now" in run(lab, "switchover", "web", code=1).err
    assert "cannot be drained now" in run(lab, "node", "drain", winner, code=1).err
    assert "--yes" in run(lab, "rejoin", loser, code=2).err
    print(run(lab, "rejoin", loser, "--yes").err)
    [image] = status_when(lab, "health", lambda status: status["healthy"])["drbd"]["data"]["copies"][loser][
        "saved"
    ]
    assert on(lab, loser, f"mount -o loop {image} /mnt; cat /mnt/first /mnt/lost; umount /mnt") == "firstlost"
    assert roles(lab) == (winner, loser)
    run(lab, "switchover", "web")
    assert on(lab, loser, f"cat {FOLDER}/kept; test ! -e {FOLDER}/lost") == "kept"


def has_alerts(lab: Stack, *names: str) -> bool:
    firing = cluster("alerts", "-C", lab.folder, "-o", "json").out
    return all(name in firing for name in names)


def test_a_backup_of_one_node_is_restored_on_the_other_after_its_disk_was_replaced(lab: Stack) -> None:
    old, new = roles(lab)
    run(lab, "backup", "run", "web")
    run(lab, "node", "drain", old)
    on(lab, old, f"dd if=/dev/zero of={DISK} bs=1M count=128 oflag=direct status=none")
    write(lab, new, "third")
    run(lab, "node", "undrain", old)
    on(lab, new, f"printf damaged >{FOLDER}/first")
    run(lab, "restore", "web", "--to", "cluster", "--yes")
    run(lab, "switchover", "web")
    assert (roles(lab), page("first"), page("third")) == ((old, new), "first", "third")


def test_up_changes_nothing_and_no_log_has_the_secret(lab: Stack) -> None:
    assert run(lab, "up", "--full", "-o", "json").json["changed"] == 0
    secret = "sed -n 's/.*shared-secret \"\\(.*\\)\";/\\1/p' /etc/drbd.d/cluster-data.res >/run/secret"
    search = "test -s /run/secret; journalctl | grep -rlaFf /run/secret - /var/log || true; rm /run/secret"
    assert [on(lab, node, f"{secret}; {search}") for node in ("n1", "n2")] == ["", ""]
