"""The directories that hold the copies (bricks) of shares."""

from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs import disks
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import Volume


def test_no_copy_is_created_on_an_unmounted_disk(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    settings = Settings("a", ["a"], [Share("uploads", f"{tmp_path}/uploads", ["a"], False, {})])
    monkeypatch.setattr(disks, "mount_points", lambda: [f"{tmp_path}/uploads", f"{tmp_path}/up"])
    with pytest.raises(RefusedError, match="uploads is in /etc/fstab but is not mounted"):
        disks.prepare(settings)
    assert not (tmp_path / "uploads").exists()
    monkeypatch.setattr(disks, "mount_points", lambda: [f"{tmp_path}/up"])
    disks.prepare(settings)
    assert (tmp_path / "uploads").stat().st_mode & 0o777 == 0o700


@pytest.mark.parametrize(("nodes", "kept"), [(("b", "c"), False), (("a", "b"), True)], ids=["former", "current"])
def test_a_node_does_not_use_the_old_files_of_its_former_copy(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, nodes: tuple[str, ...], *, kept: bool
) -> None:
    """Node a keeps using its brick directory only if the volume still has a brick on node a.

    The test runs as node a, which asks node b. `nodes` are the nodes that have a brick according to node b.
    """
    share = Share("uploads", f"{tmp_path}/uploads", ["a", "b"], False, {})
    Path(share.brick).mkdir(parents=True)
    monkeypatch.setattr(disks, "mount_points", list)
    monkeypatch.setattr(disks, "has_data", lambda _: True)
    monkeypatch.setattr(disks, "is_reachable", lambda _: True)
    bricks = tuple(f"{node}:{share.brick}" for node in nodes)
    monkeypatch.setattr(
        disks, "list_volumes", lambda other: {"uploads": Volume(True, bricks, {})} if other == "b" else {}
    )
    disks.prepare(Settings("a", ["a", "b"], [share]))
    names = [path.name for path in Path(share.folder).iterdir()]
    assert (names == ["brick"]) == kept
    assert len(names) == 1


@pytest.mark.parametrize(("known", "up", "lost"), [(False, False, True), (True, False, True), (True, True, False)])
def test_an_empty_brick_that_is_not_running_counts_as_lost(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, *, known: bool, up: bool, lost: bool
) -> None:
    """The brick is empty because moving it to this node failed half-way.

    `known` is whether the brick already belongs to the share's volume, and `up` is whether the brick is running.
    """
    share = Share("uploads", str(tmp_path), ["a", "b"], False, {})
    Path(share.brick, ".glusterfs").mkdir(parents=True)
    monkeypatch.setattr(disks, "has_data", lambda _: known)
    monkeypatch.setattr(disks, "is_up", lambda _: up)
    assert disks.is_lost(share) == lost


def test_mount_points_are_read_from_fstab(tmp_path: Path) -> None:
    file = tmp_path / "fstab"
    lines = ["# /dev/sda1 /old ext4", "UUID=1 / ext4 defaults 0 1", "/dev/sdb1 /data/ xfs", "swap none swap", ""]
    file.write_text("\n".join(lines))
    assert list(disks.mount_points(str(file))) == ["/data"]
    assert list(disks.mount_points(str(tmp_path / "missing"))) == []


def test_a_reset_is_repeated_if_glusterd_starts_the_brick_again(monkeypatch: pytest.MonkeyPatch) -> None:
    steps: list[str] = []

    def gluster(*args: str) -> None:
        steps.append(args[-1])
        if steps == ["start", "force"]:
            raise RefusedError("volume reset-brick: failed: Source brick must be stopped.")

    monkeypatch.setattr(disks, "gluster", gluster)
    share = Share("uploads", "/data/uploads", ["a", "b"], False, {})
    disks.reset_brick(Settings("a", ["a", "b"], [share]), share)
    assert steps == ["start", "force", "start", "force"]
