"""A disk with any signature is erased only if the user names it."""

from typing import Any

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


@pytest.mark.parametrize("signature", [["ext4", "1"], ["gpt", ""], ["drbd", "c2"]])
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
