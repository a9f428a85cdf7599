"""A share and a set of files are backed up incrementally, tested, and restored in place."""

import json
import os
import time
from collections.abc import Iterator
from typing import Any

import pytest

from tests.figures import report

from .conftest import Stack, running_lab
from .support.backup_lab import Backups
from .support.data_tier import only_in_drills
from .support.lean import without_hardening

TOPOLOGY = """
name: e2e-backup-stores
provider: podman
network: {subnet: 10.89.157.0/24}
nodes:
  fs[1:2]: {}
  bak1: {}
shares:
  uploads:
    nodes: [fs1, fs2]
    arbiter: bak1
    mount: {path: /srv/uploads, nodes: [fs1, fs2, bak1]}
    backup: false
backup:
  nodes: [bak1]
  files:
    data: {nodes: [fs1], paths: [/opt]}
"""
MEGABYTES, MANY_FILES, SECONDS = int(os.environ.get("CLUSTER_BACKUP_MB", "1000")), 100_000, 1800
STATE = (
    "tar -C /srv/uploads --exclude=.cluster-restore --sort=name --numeric-owner -cf - $(ls /srv/uploads) | tar -tv"
)
DIGESTS = f"{STATE} | grep -v ^d; cd /srv/uploads; stat -c '%u %a' . deep; cat deep/* | sha256sum"
FILL = """cd /srv/uploads && mkdir deep && head -c 20M /dev/urandom > deep/film && echo one > deep/page
ln -s deep/page link && chown 33 . deep/page && chmod 2775 deep"""
SPOIL = "cd /srv/uploads && echo spoiled > deep/page && rm link && echo new > added"
MAKE_FILES = f"""python3 -c 'import os
for number in range({MANY_FILES}):
    os.makedirs(folder := f"/opt/many/{{number // 1000}}", exist_ok=True)
    with open(f"{{folder}}/{{number}}", "wb") as file:
        file.write(os.urandom({MEGABYTES * 10**6 // MANY_FILES}))'"""
RESTIC = "RESTIC_PASSWORD=test restic --quiet --repo /root/alone"


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("stores"), without_hardening(TOPOLOGY), "--no-verify") as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    return Backups(lab)


def back_up(backups: Backups, name: str, *options: str) -> dict[str, Any]:
    result: dict[str, Any] = backups.cli("backup", "run", name, *options, "-o", "json").json["runs"][0]["result"]
    return result


def edit(lab: Stack, old: str, new: str) -> None:
    path = lab.folder / "topology.yml"
    path.write_text(path.read_text().replace(old, new))


@pytest.fixture(scope="module")
def covered(lab: Stack, backups: Backups) -> None:
    """Fill the share while it has no backup, which the commands say. Then cover it, if there is room."""
    lab.on("fs1", FILL)
    assert [row["name"] for row in lab.status()["no_backup"]] == ["uploads"]
    assert "no backup of share uploads" in backups.cli("backup", "list").out
    edit(lab, "    backup: false\n", "")
    lab.on("bak1", "mount -t tmpfs -o size=5m none /srv/cluster-backup")
    refused = backups.cli("up", "--only", "backup", code=1)
    lab.on("bak1", "umount /srv/cluster-backup")
    assert "would not fit" in refused.err
    assert "the first backup of uploads adds 2" in backups.cli("plan", "--only", "backup", code=None).err
    backups.cli("up")


@pytest.mark.usefixtures("covered")
def test_a_share_is_restored_at_its_mount_point(lab: Stack, backups: Backups) -> None:
    assert back_up(backups, "uploads")["bytes"] > 20e6
    lab.on("fs2", "echo two > /srv/uploads/deep/second")
    time.sleep(2)  # the time for which GlusterFS caches a directory
    assert back_up(backups, "uploads")["bytes"] < 1e5
    test = backups.cli("backup", "verify", "uploads", "-o", "json").json["runs"][-1]["result"]
    assert (test["files"], test["compared"]) == (3, 3)
    backed_up = lab.on("fs1", DIGESTS)
    spoiled = lab.on("fs1", f"{SPOIL}; {DIGESTS}")
    backups.cli("restore", "uploads", "--to", "cluster", "--dry-run")
    backups.cli("restore", "uploads", "--to", "cluster", "--yes")
    assert lab.on("fs1", DIGESTS) == lab.on("bak1", DIGESTS) == backed_up
    for option in ("--dry-run", "--yes"):
        assert "kept aside" in backups.cli("restore", "uploads", "--to", "cluster", option, code=1).err
    backups.cli("restore", "uploads", "--undo", "--yes")
    assert lab.on("fs1", DIGESTS) == spoiled
    backups.cli("restore", "uploads", "--delete-previous", "--yes")
    assert lab.on("fs1", "ls -A /srv/uploads").split() == ["added", "deep"]


def test_a_mount_below_a_path_is_named_and_left_alone(lab: Stack, backups: Backups) -> None:
    lab.on("fs1", "mkdir -p /opt/a/share && echo old > /opt/a/page && mount --bind /srv/uploads /opt/a/share")
    lab.on("fs1", "touch /opt/a/share/kept")
    try:
        assert "without what is mounted at /opt/a/share" in backups.cli("backup", "run", "data", code=1).err
        lab.on("fs1", "echo new > /opt/a/page")
        backups.cli("restore", "data", "--to", "cluster", "--yes")
        backups.cli("restore", "data", "--delete-previous", "--yes")
        assert lab.on("fs1", "cat /opt/a/page /opt/a/share/kept") == "old\n"
    finally:
        lab.on("fs1", "umount /opt/a/share; rm /srv/uploads/kept")


def test_a_backup_waits_for_a_running_one(lab: Stack, backups: Backups) -> None:
    lab.on("bak1", "systemd-run -p User=mysql flock /var/lib/cluster-backup/locks/files-data sleep 20")
    assert "waiting for a running job of data" in backups.cli("backup", "run", "data", "--full").err


@only_in_drills
@pytest.mark.usefixtures("covered")
def test_speed_of_a_first_backup(lab: Stack, backups: Backups) -> None:
    """restic alone reads the share on the backup node. Both read the bricks' files from the page cache."""
    fill = f"for i in $(seq 100); do head -c {MEGABYTES * 10**4} /dev/urandom > /srv/uploads/$i; done"
    lab.on("fs1", fill, SECONDS)
    lab.on("bak1", f"{RESTIC} init --repository-version 2", SECONDS)
    started = time.monotonic()
    lab.on("bak1", f"{RESTIC} backup /srv/uploads", SECONDS)
    alone = time.monotonic() - started
    lab.on("bak1", "rm -r /root/alone")
    ours = back_up(backups, "uploads", "--full")["took"]
    report("first backup of a share", ours, "s")
    report("first backup of a share by restic alone", alone, "s")
    report("first backup of a share against restic alone", ours / alone, "times", aim=1.5)


@only_in_drills
def test_speed_of_a_backup_of_unchanged_files(lab: Stack, backups: Backups) -> None:
    lab.on("fs1", MAKE_FILES, SECONDS)
    first, second = (back_up(backups, "data", *options) for options in (["--full"], []))
    assert second["bytes"] < first["bytes"] / 1000, json.dumps(second)
    report("first backup of 100,000 files", first["took"], "s")
    report("backup of 100,000 unchanged files", second["took"], "s")
    report("backup of unchanged files against the first", second["took"] / first["took"], "times", aim=0.1)
