"""Disks of existing machines: no command erases data without consent, and a service needs its disk.

The machines are the nodes of a lab, whose disks are files. The cluster under test does not know that.
"""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from uuid import uuid4

import pytest

from cluster_cli.base.node_programs import program_script
from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE

from .conftest import KEPT_LABS_DIR, Stack, lab_folder, remove_earlier_labs, remove_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills
DISK, SECONDS = "/dev/disk/by-id/lab-", 1200
# The beginning of an OSD's disk: BlueStore's label has this line, and then the OSD's UUID.
OSD_LABEL = "bluestore block device\\n5b3e2f0c-8d1a-4c6e-9f27-0a1b2c3d4e5f\\n"
FOREIGN = {
    "fs": ("ext4", f"mkfs.ext4 -q -d /etc/default {DISK}fs"),
    "table": ("gpt", f"printf 'label: gpt\\n,\\n' | sfdisk -q {DISK}table"),
    "lvm": ("LVM2_member", f"vgcreate -q old {DISK}lvm; lvcreate -q -an -Zn -L 8m old"),
    "osd": ("ceph_bluestore", f"printf '{OSD_LABEL}' | dd of={DISK}osd conv=fsync status=none"),
}
MACHINES = f"""
name: disks-e2e
provider: podman
network: {{subnet: 10.89.247.0/24}}
firewall: {{enabled: false}}
nodes:
  m[1:2]:
    kernel: own
    disks: {{data: {{size: 320m}}, {", ".join(f"{name}: {{size: 16m}}" for name in FOREIGN)}}}
"""
DATA = f"/var/lib/mysql: {{disk: {DISK}data, type: xfs, units: [reports]}}"
OWN_UNIT = "[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n"
CHECKSUMS = f"for name in {' '.join(FOREIGN)}; do dd if={DISK}$name bs=1M iflag=direct status=none | md5sum; done"


@dataclass
class Machines:
    """The machines, the directory of the cluster on them, and the checksums of the disks with other data."""

    lab: Stack
    folder: Path
    checksums: dict[str, str]

    def on(self, node: str, command: str) -> str:
        result = self.lab.lab.exec(node, ["sh", "-ec", command], timeout=600)
        assert result.returncode == 0, result
        return result.stdout.strip()

    def run(self, *words: str, code: int = 0) -> Done:
        done = cluster(*words, "-C", self.folder, timeout=SECONDS)
        assert done.code == code, done
        return done

    def describe(self, *mounts: str) -> None:
        """Write the topology, with these mounts on both nodes."""
        login = self.lab.workspace.host("m1").vars["ansible_ssh_private_key_file"]
        (self.folder / "topology.yml").write_text(
            f"name: on-disks\nnetwork: {{subnet: 10.89.247.0/24}}\nssh: {{key: {login}}}\n"
            "firewall: {enabled: false}\nhardening: {enabled: false}\n"
            f"node_defaults:\n  mounts: {{{', '.join(mounts)}}}\n"
            "nodes:\n  m1: {address: 10.89.247.11}\n  m2: {address: 10.89.247.12}\n"
        )

    def assert_unchanged(self) -> None:
        assert {node: self.on(node, CHECKSUMS) for node in self.checksums} == self.checksums


@pytest.fixture(scope="module")
def machines(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machines]:
    folder = lab_folder(tmp_path_factory.mktemp("disks") / "disks")
    remove_earlier_labs()
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(MACHINES)
    try:
        first = cluster("up", folder, "--only", "lab", env={TEST_IMAGE_VARIABLE: ""}, timeout=SECONDS)
        assert first.code == 0, first
        found = Machines(Stack(folder, first), tmp_path_factory.mktemp("on-disks"), {})
        for node in ("m1", "m2"):
            found.on(node, "apt-get install -qy --no-install-recommends fdisk lvm2")
            found.on(node, "; ".join(command for _, command in FOREIGN.values()))
            found.on(node, f"printf '{OWN_UNIT}' >/etc/systemd/system/reports.service; systemctl enable reports")
            found.checksums[node] = found.on(node, f"sync; {CHECKSUMS}")
        yield found
    finally:
        if not KEPT_LABS_DIR:
            remove_lab(folder)


def test_up_refuses_each_disk_with_data_that_is_not_named(machines: Machines) -> None:
    machines.describe(DATA, *(f"/srv/{name}: {{disk: {DISK}{name}}}" for name in FOREIGN))
    plan = machines.run("plan", "--only", "mounts", "-o", "json", code=3).json["changes"]
    actions = " ".join(row["action"] for row in plan if row["node"] == "m1")
    assert f"format {DISK}data for the directory /var/lib/mysql (336 MB, empty)" in actions
    refusal = machines.run("up", "--yes", "--erase-disk", f"m1:{DISK}fs", code=6).err
    for name, (kind, _) in FOREIGN.items():
        assert f"erase {DISK}{name} for the directory /srv/{name} (17 MB, has {kind}" in actions
        assert f"m2:{DISK}{name} has {kind}" in refusal
    machines.assert_unchanged()


@pytest.mark.parametrize("name", FOREIGN)
def test_the_role_alone_refuses_them_too(machines: Machines, name: str) -> None:
    rows = json.dumps([{"device": DISK + name, "directory": "/srv/new", "type": "ext4", "uuid": str(uuid4())}])
    argv = ["python3", "-c", program_script("mounts.prepare"), "format", rows]
    result = machines.lab.lab.exec("m1", argv, timeout=300)
    assert (result.returncode, f"has {FOREIGN[name][0]}" in result.stderr) == (1, True), result
    machines.assert_unchanged()


def test_a_mount_hides_no_data(machines: Machines) -> None:
    machines.describe(DATA)
    machines.on("m1", "install -d -o nobody -m 750 /var/lib/mysql; touch /var/lib/mysql/ibdata1")
    assert "/var/lib/mysql is not empty" in machines.run("up", "--only", "mounts", "-n", "m1", code=1).err
    machines.on("m1", f'rm /var/lib/mysql/ibdata1; test -z "$(wipefs {DISK}data)"')


def test_only_the_named_disk_is_erased(machines: Machines) -> None:
    machines.describe(DATA, f"/srv/new: {{disk: {DISK}fs}}")
    machines.run("up", "--erase-disk", f"m1:{DISK}fs", "--erase-disk", f"m2:{DISK}fs")
    assert machines.on("m1", "ls -A /srv/new; stat -c '%U %a' /var/lib/mysql") == "nobody 750"
    for node, before in machines.checksums.items():
        assert (
            machines.on(node, f"echo {node} >/var/lib/mysql/note; {CHECKSUMS}").split()[2:] == before.split()[2:]
        )
    assert machines.run("up", "--full", "-o", "json").json["changed"] == 0


def test_without_its_disk_a_node_boots_but_its_service_does_not_start(machines: Machines) -> None:
    rule = "/etc/udev/rules.d/61-cluster-disks.rules"  # it replaces the lab's rules, which name the disks
    machines.on("m1", f"grep -v lab-data /usr/lib/udev/rules.d/61-cluster-disks.rules >{rule}")
    assert cluster("lab", "stop", machines.lab.folder, timeout=SECONDS).code == 0
    assert cluster("up", machines.lab.folder, "--only", "lab", timeout=SECONDS).code == 0
    failure = "journalctl -b -u reports | grep -c 'Dependency failed' || true"
    wait_for("systemd to give up on the disk", lambda: machines.on("m1", failure) != "0", 300, every=5)
    assert machines.on("m1", "systemctl is-active reports || true; ls -A /var/lib/mysql") == "inactive"
    assert machines.on("m2", "systemctl is-active reports; cat /var/lib/mysql/note").split() == ["active", "m2"]
    assert machines.run("status", "-o", "json", code=1).json["problems"] == ["m1: /var/lib/mysql is not mounted"]
    machines.on("m1", f"rm {rule}; udevadm control --reload; udevadm trigger --settle --subsystem-match=block")
    machines.run("up", "--only", "mounts")
    assert machines.on("m1", "cat /var/lib/mysql/note") == "m1"


def test_node_remove_and_down_unmount_the_disks_and_erase_none(machines: Machines) -> None:
    machines.run("node", "remove", "m2", "--yes")
    path = machines.folder / "topology.yml"  # `down` is also told of the disks with other data
    others = "".join(f"/srv/{name}: {{disk: {DISK}{name}}}, " for name in list(FOREIGN)[1:])
    path.write_text(path.read_text().replace("mounts: {", f"mounts: {{{others}"))
    machines.run("down", "--yes")
    for node, before in machines.checksums.items():
        assert machines.on(node, CHECKSUMS).split()[2:] == before.split()[2:]
        assert machines.on(node, "grep -e /var/lib/mysql -e /srv/new /proc/mounts || true") == ""
        assert machines.on(node, f"mount {DISK}data /mnt; cat /mnt/note; umount /mnt") == node
