"""The fault "lost disk" hides the data under a file system in memory (tmpfs).

The fault begins only if a copy of the data fits into memory. When the fault ends, only the tmpfs is
unmounted, never the real data disk.
"""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.drill import empty_disk

DISK = "36 25 8:17 / {path} rw shared:1 - ext4 /dev/sdb1 rw\n"
HIDDEN = "40 36 0:52 / {path} rw - tmpfs cluster-drill rw,size=1k\n"


@pytest.fixture
def commands(monkeypatch):
    calls = []
    monkeypatch.setattr(empty_disk, "run", lambda program, *_: calls.append(program))
    monkeypatch.setattr(empty_disk.units, "kill_and_wait", lambda _: calls.append("halt"))
    monkeypatch.setattr(empty_disk.units, "start", lambda _: calls.append("start"))
    return calls


def test_data_that_does_not_fit_into_memory_is_not_hidden(commands, tmp_path, monkeypatch):
    with (tmp_path / "ibdata1").open("wb") as file:
        file.truncate(4 << 30)
    request = {"path": str(tmp_path), "units": ["mariadb"], "readers": []}
    monkeypatch.setattr(empty_disk, "free_memory_kb", lambda: 8 << 20)
    with pytest.raises(RefusedError, match="needs 4608 MB of memory, but only 4096 MB"):
        empty_disk.begin(request)
    assert commands == []
    monkeypatch.setattr(empty_disk, "free_memory_kb", lambda: 10 << 20)
    empty_disk.begin(request)
    assert commands == ["halt", "mount", "start"]


@pytest.mark.parametrize(("mounts", "expected"), [(DISK, ["start"]), (DISK + HIDDEN, ["halt", "umount", "start"])])
def test_the_data_disk_is_never_unmounted(commands, tmp_path, monkeypatch, mounts, expected):
    (tmp_path / "mountinfo").write_text(mounts.format(path=tmp_path))
    monkeypatch.setattr(empty_disk, "MOUNTINFO", str(tmp_path / "mountinfo"))
    empty_disk.end({"path": str(tmp_path), "units": ["mariadb"], "readers": []})
    assert commands == expected


def test_a_corrupted_copy_is_small_and_has_no_link_to_real_files(tmp_path):
    real, copy = tmp_path / "real", tmp_path / "copy"
    (real / "shop").mkdir(parents=True)
    copy.mkdir()
    (real / "shop/orders.ibd").write_text("rows")
    (real / "state").write_text("joined")
    (real / "ibdata1").write_bytes(b"x" * (8 << 20))
    (real / "elsewhere").symlink_to(real / "shop")
    empty_disk.make_corrupted_copy(str(real), str(copy))
    assert sorted(path.name for path in copy.rglob("*")) == ["ibdata1", "shop", "state"]
    assert (copy / "state").read_text() == "joined"
    assert (copy / "ibdata1").stat().st_size == 8 << 20
    assert b"xxxxxxxx" not in (copy / "ibdata1").read_bytes()
