"""A disk with any signature is erased only if the user names it."""

from typing import Any
from uuid import NAMESPACE_URL, uuid5

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.disks import DiskUse
from cluster_cli.operations.existing.disks import NewDisk, new_disks, require_named

USE = DiskUse("n1", "/dev/sdb", "DRBD resource data", ("drbd", "c1"))


def disk(*signatures: list[str], obstacle: str = "") -> dict[str, Any]:
    return {"device": "/dev/sdb", "size": 10**9, "signatures": list(signatures), "obstacle": obstacle}


def inspect(report: dict[str, Any]) -> tuple[NewDisk, ...]:
    return new_disks([USE], {"n1": {"/dev/sdb": report}})


def test_an_empty_disk_is_planned_and_needs_no_consent() -> None:
    [found] = inspect(disk())
    assert found.action == "format /dev/sdb for DRBD resource data (1 GB, empty)"
    require_named([found], ())


def test_a_disk_that_is_set_up_or_left_out_of_the_run_is_not_new() -> None:
    assert inspect(disk(["ext4", "1"], ["drbd", "c1"], obstacle="is in use")) == ()
    assert new_disks([USE], {}) == ()


@pytest.mark.parametrize("signature", [["ext4", "1"], ["gpt", ""], ["ceph_bluestore", "f2"]])
def test_other_data_needs_the_name_of_exactly_that_disk(signature: list[str]) -> None:
    found = inspect(disk(signature))
    with pytest.raises(ClusterError) as raised:
        require_named(found, ["n2:/dev/sdb"])
    assert raised.value.code == Exit.SERVICES_IN_USE
    assert raised.value.hint.endswith("--erase-disk n1:/dev/sdb")
    require_named(found, ["n1:/dev/sdb"])


def test_a_disk_in_use_is_refused() -> None:
    with pytest.raises(ClusterError, match="cannot be used"):
        inspect(disk(["ext4", "1"], obstacle="is in use"))


def test_two_names_of_one_disk_are_refused() -> None:
    other = DiskUse("n1", "/dev/disk/by-id/b", "DRBD resource logs", ("drbd", "c2"))
    with pytest.raises(ClusterError) as raised:
        new_disks([USE, other], {"n1": {USE.device: disk(), other.device: disk()}})
    assert raised.value.why == "it is also the disk of DRBD resource data"


DERIVED, CHOSEN = str(uuid5(NAMESPACE_URL, "a former name")), "0f6c1d52-7c1e-4b7a-9a43-5d0e8f2b6c11"
MOUNT = DiskUse("n1", "/dev/sdb", "the directory /srv/a", ("xfs", CHOSEN))
OSD = DiskUse("n2", "/dev/sdc", "Ceph", ("ceph_bluestore", ""), uuid_secret="fsid")


@pytest.mark.parametrize(
    ("use", "signatures", "advice"),
    [
        (USE, [["ext4", "1"], ["drbd", "c2"]], "put that back"),
        (MOUNT, [["sbd", ""]], "put that back"),
        (MOUNT, [["ext4", DERIVED]], f"set `type: ext4` and `uuid: {DERIVED}`"),
        (MOUNT, [["ext4", CHOSEN]], "set `type: ext4`"),
        (MOUNT, [["ceph_bluestore", "f1"]], "this cluster's data for Ceph"),
    ],
)
def test_nothing_advises_erasing_the_clusters_data(use: DiskUse, signatures: list[list[str]], advice: str) -> None:
    found = new_disks([use], {"n1": {"/dev/sdb": disk(*signatures)}}, {"fsid": ["f1"]}, [use, OSD])
    with pytest.raises(ClusterError) as raised:
        require_named(found, [])
    assert advice in raised.value.hint
    assert "erase" not in raised.value.hint + found[0].action
    require_named(found, ["n1:/dev/sdb"])
