"""Ceph keeps its data: backups of a share and of buckets, an evicted client, and edits that would lose data."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from cluster_cli.security.secrets.store import Secrets

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.lean import without_hardening

SECONDS, DISK, NAME = 600, "/dev/disk/by-id/lab-", "e2e-ceph-data"
TOPOLOGY = f"""\
name: {NAME}
provider: podman
lab: {{release: trixie}}
network: {{subnet: 10.89.208.0/24}}
system: {{packages: [curl]}}
nodes:
  n[1:3]:
    disks: {{a: {{size: 2g}}}}
    osd_disks: [{DISK}a]
load_balancers:
  edge: {{nodes: [n2]}}
ceph:
  monitors: ["n[1:3]"]
  managers: [n1, n2]
  osds: ["n[1:3]"]
  metadata_servers: [n1, n2]
  s3:
    nodes: [n1]
    through: edge
    accounts:
      shop: {{buckets: [pictures]}}
shares:
  files: {{engine: cephfs, mount: {{path: /srv/files, nodes: [n1, n2]}}}}
backup: {{nodes: [n3]}}
"""
TAGS = "<Tagging><TagSet><Tag><Key>colour</Key><Value>red</Value></Tag></TagSet></Tagging>"
CURL = "curl -sS --cacert /etc/cluster/certificates/ca.pem"
ENDPOINT = "https://10.89.208.11:7443"


@pytest.fixture(scope="module")
def ceph(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("ceph-data"), without_hardening(TOPOLOGY), "--no-verify") as stack:
        stack.on("n1", "head -c 40M /dev/urandom > /root/big")  # large enough for an upload in parts
        yield stack


def run(ceph: Stack, *args: str, code: int = 0) -> Done:
    done = cluster(*args, "-C", ceph.folder, timeout=SECONDS)
    assert done.code == code, done
    return done


def s3(ceph: Stack, path: str, options: str = "", account: str = "shop") -> str:
    secrets = Secrets.open(ceph.workspace.paths.secrets, NAME)
    login = ":".join(secrets.get(f"ceph_s3_{kind}_key.{account}") for kind in ("access", "secret"))
    return ceph.on("n1", f"{CURL} --fail --aws-sigv4 aws:amz:default:s3 -u {login} '{ENDPOINT}/{path}' {options}")


def anonymous_status(ceph: Stack, path: str) -> str:
    return ceph.on("n1", f"{CURL} -o /dev/null -w '%{{http_code}}' {ENDPOINT}/{path}")


def back_up(ceph: Stack, name: str) -> None:
    wait_for(
        "the first backups", lambda: "cluster-backup@" not in ceph.on("n3", "systemctl list-jobs"), SECONDS, 2
    )
    run(ceph, "backup", "run", name)


@contextmanager
def restored_topology(ceph: Stack) -> Iterator[None]:
    path = ceph.folder / "topology.yml"
    old = path.read_text()
    try:
        yield
    finally:
        path.write_text(old)


def test_a_share_is_restored_from_a_snapshot_and_the_restore_is_undone(ceph: Stack) -> None:
    ceph.on("n2", "cd /srv/files; mkdir -p a; echo first > a/note; chown 4242 a/note; sync a/note")
    back_up(ceph, "files")
    ceph.on("n2", "cd /srv/files; echo saved > a/note; sync a/note")
    back_up(ceph, "files")
    assert ceph.on("n2", "ls -A /srv/files/.snap") + ceph.on("n1", "grep snapshots /proc/mounts; true") == ""
    run(ceph, "backup", "verify", "files")
    ceph.on("n2", "cd /srv/files; echo damaged > a/note; touch later")
    run(ceph, "restore", "files", "--to", "cluster", "--yes")
    assert ceph.on("n2", "cd /srv/files; ls; cat a/note; stat -c %u a/note").split() == ["a", "saved", "4242"]
    run(ceph, "restore", "files", "--undo", "--yes")
    assert ceph.on("n2", "cd /srv/files; ls; cat a/note").split() == ["a", "later", "damaged"]


def test_a_bucket_is_restored_with_its_metadata_and_the_restore_is_undone(ceph: Stack) -> None:
    s3(ceph, "pictures/big", "-T /root/big -H 'Content-Type: image/png' -H 'x-amz-meta-author: ann'")
    s3(ceph, "pictures/logo", "-X PUT -d logo")
    back_up(ceph, "pictures")
    s3(ceph, "pictures/logo?acl=", "-X PUT -d '' -H 'x-amz-acl: public-read'")  # no listing shows these two
    s3(ceph, "pictures/logo?tagging=", f"-X PUT -d '{TAGS}'")
    back_up(ceph, "pictures")
    run(ceph, "backup", "verify", "pictures")
    s3(ceph, "pictures/big", "-X DELETE")
    s3(ceph, "pictures/logo", "-X PUT -d damaged")
    s3(ceph, "pictures/later", "-X PUT -d later")
    run(ceph, "restore", "pictures", "--to", "cluster", "--yes")
    headers = s3(ceph, "pictures/big", "-D - -o /root/copy && cmp /root/big /root/copy").lower()
    assert {"content-type: image/png", "x-amz-meta-author: ann"} <= {*headers.splitlines()}
    assert (anonymous_status(ceph, "pictures/logo"), anonymous_status(ceph, "pictures/big")) == ("200", "403")
    assert "<Value>red</Value>" in s3(ceph, "pictures/logo?tagging=")
    assert "later" not in s3(ceph, "pictures")
    run(ceph, "restore", "pictures", "--undo", "--yes")
    assert (s3(ceph, "pictures/logo"), s3(ceph, "pictures/later")) == ("damaged", "later")


def test_an_evicted_client_overwrites_nothing_and_is_mounted_again(ceph: Stack) -> None:
    ceph.on("n3", "ceph fs set shares session_timeout 30")
    client = ceph.on("n2", "pgrep -x ceph-fuse").strip()
    ceph.on("n2", f"exec 3> /srv/files/contended; echo stale >&3; exec 3>&-; kill -STOP {client}")
    try:
        ceph.on("n1", "echo newer | dd of=/srv/files/contended conv=fsync,notrunc", SECONDS)
        assert "10.89.208.12:0/" in ceph.on("n3", "ceph osd blocklist ls")
    finally:
        ceph.on("n2", f"kill -CONT {client}")
    read = "timeout 20 cat /srv/files/contended; true"
    wait_for("n2 to read the share again", lambda: ceph.on("n2", read) == "newer\n", SECONDS, 2)
    ceph.on("n2", "echo back | dd of=/srv/files/back conv=fsync")
    assert ceph.on("n1", "cat /srv/files/contended /srv/files/back") == "newer\nback\n"


def test_a_disk_is_not_replaced_by_one_without_room(ceph: Stack) -> None:
    ceph.on("n1", "dd if=/root/big of=/srv/files/big conv=fsync")
    tree = "ceph osd crush tree; cat /etc/cluster/ceph.json"
    before = ceph.on("n1", tree)
    with restored_topology(ceph):
        refused = run(ceph, "disk", "replace", "n1", f"{DISK}a", f"{DISK}small", "--size", "64m", code=1)
    assert "Ceph has no room without osd." in " ".join(refused.err.split())
    assert ceph.on("n1", tree) == before


def test_a_bucket_that_a_client_has_created_is_backed_up(ceph: Stack) -> None:
    s3(ceph, "own", "-X PUT")
    s3(ceph, "own/note", "-X PUT -d saved")
    back_up(ceph, "shop-other-buckets")
    s3(ceph, "own/note", "-X DELETE")
    s3(ceph, "own", "-X DELETE")
    run(ceph, "restore", "shop-other-buckets", "--to", "cluster", "--yes")
    assert s3(ceph, "own/note") == "saved"


def test_a_renamed_account_keeps_its_bucket(ceph: Stack) -> None:
    s3(ceph, "pictures/kept", "-X PUT -d kept")
    path, up = ceph.folder / "topology.yml", ("up", "--only", "ceph", "--no-verify", "--yes")
    with restored_topology(ceph):
        path.write_text(path.read_text().replace("shop: {", "store: {"))
        assert "--accept-loss ceph.s3.accounts.shop" in run(ceph, *up, code=6).err
        run(ceph, *up, "--accept-loss", "ceph.s3.accounts.shop")
        assert s3(ceph, "pictures/kept", account="store") == "kept"
    run(ceph, *up, "--accept-loss", "ceph.s3.accounts.store")
    assert s3(ceph, "pictures/kept") == "kept"


def test_a_disk_that_has_left_can_be_put_back(ceph: Stack) -> None:
    for verb, count in (("add", 4), ("remove", 3), ("add", 4)):
        run(ceph, "disk", verb, "n3", f"{DISK}b")
        assert len(ceph.status()["ceph"]["osds"]) == count
