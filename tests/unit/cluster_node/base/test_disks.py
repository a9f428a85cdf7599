"""The signatures that wipefs misses are found and erased. Files stand in for disks."""

import subprocess
from pathlib import Path

import pytest

from cluster_node.base import disks

MIB, COPY = 1 << 20, "cf00d1234567890a"
# The first 96 bytes of the superblock that drbdmeta 9.22 writes with `create-md` and `write-dev-uuid`.
SUPERBLOCK = bytes.fromhex(
    f"{0:016x}{4:016x}{0:048x}{COPY}{0:016x}000000808374026b"
    "00000050ffffffc000000101ffffffb800001000000000000000000100000008"
)


@pytest.fixture
def disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(disks, "LAB_FILES", str(tmp_path))
    monkeypatch.setattr(disks, "DRBD_SIZES", f"{tmp_path}/*.lkbd")
    return tmp_path / "disk"


def write(disk: Path, size: int, offset: int, data: bytes) -> None:
    with disk.open("wb") as file:
        file.truncate(size)
        file.seek(offset)
        file.write(data)


def signatures(disk: Path) -> list[list[str]]:
    return disks.describe_disk(str(disk))["signatures"]


@pytest.mark.parametrize("extra", [0, 512, 3584])
def test_a_copy_of_drbd_is_found_and_erased_at_any_size(disk: Path, extra: int) -> None:
    write(disk, 64 * MIB + extra, 64 * MIB - 4096, SUPERBLOCK)
    assert signatures(disk) == [["drbd", COPY]]
    disks.erase(str(disk))
    assert signatures(disk) == []


def test_a_copy_of_drbd_is_found_on_a_disk_that_has_grown(disk: Path) -> None:
    write(disk, 128 * MIB, 64 * MIB - 4096, SUPERBLOCK)
    disk.with_name("drbd-minor-0.lkbd").write_text(f"{64 * MIB}\t{disk}\nuuid:\t{COPY}\n")
    assert signatures(disk) == [["drbd", COPY]]


def test_a_disk_of_sbd_is_not_empty(disk: Path) -> None:
    write(disk, 8 * MIB, 0, b"SBD_SBD_\x02\xff")
    assert signatures(disk) == [["sbd", ""]]
    disks.erase(str(disk))
    assert signatures(disk) == []


def test_a_file_system_of_mkfs_is_not_taken_for_the_clusters(disk: Path) -> None:
    write(disk, 8 * MIB, 0, b"")
    subprocess.run(["mkfs.ext4", "-q", disk], check=True)
    assert [disks.may_be_ours(*row) for row in signatures(disk)] == [False]
