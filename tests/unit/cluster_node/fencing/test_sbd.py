"""sbd gets only disks that are empty or its own."""

from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.fencing import sbd


def disk(path: Path, size: int, offset: int = 0, data: bytes = b"") -> str:
    with path.open("wb") as file:
        file.truncate(size)
        file.seek(offset)
        file.write(data)
    return str(path)


def test_an_empty_disk_is_initialised_and_gets_a_slot(tmp_path: Path) -> None:
    path = disk(tmp_path / "disk", 8 * sbd.MIB)
    changes = sbd.prepare_disk(path, {"seconds": 5, "node": "n1", "members": ["n1"]})
    assert [command[3:] for _, command in changes] == [("-1", "5", "-4", "10", "create"), ("allocate", "n1")]


@pytest.mark.parametrize("offset", [0, 1080, 5 * sbd.MIB + 1, 8 * sbd.MIB - 1])
def test_a_disk_with_any_data_is_refused(tmp_path: Path, offset: int) -> None:
    with pytest.raises(RefusedError, match="holds data, and was not changed"):
        sbd.is_initialised(disk(tmp_path / "disk", 8 * sbd.MIB, offset, b"x"))


def test_a_disk_of_sbd_is_recognised(tmp_path: Path) -> None:
    assert sbd.is_initialised(disk(tmp_path / "disk", 8 * sbd.MIB, 0, sbd.SBD_MAGIC))


def test_a_missing_or_tiny_disk_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RefusedError, match="cannot be read"):
        sbd.is_initialised(str(tmp_path / "missing"))
    with pytest.raises(RefusedError, match="too small"):
        sbd.is_initialised(disk(tmp_path / "disk", sbd.MIB))


def test_a_missing_watchdog_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RefusedError, match="has no watchdog"):
        list(sbd.check({"softdog": False, "watchdog": str(tmp_path / "watchdog"), "disks": []}))
