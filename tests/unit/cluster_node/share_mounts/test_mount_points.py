"""Paths at which a share cannot be mounted."""

from pathlib import Path

import pytest

from cluster_node.share_mounts import mount_points


def test_files_that_the_share_would_hide_are_reported(tmp_path: Path) -> None:
    assert mount_points.find_problem(f"{tmp_path}/new", "uploads") == ""
    assert mount_points.find_problem(str(tmp_path), "uploads") == ""
    for name in ("a", "b", "c", "d", "e"):
        (tmp_path / name).touch()
    expected = f"{tmp_path} has files that the share would hide: a, b, c and 2 more"
    problem = mount_points.find_problem(str(tmp_path), "uploads")
    assert problem.startswith(
        f"{expected} (to keep the files, rename the directory: mv {tmp_path} {tmp_path}.old;"
    )
    expected = f"{tmp_path}/a is not a directory (rename it, or use another path)"
    assert mount_points.find_problem(f"{tmp_path}/a", "uploads") == expected


def test_links_are_refused(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to(tmp_path / "real")
    assert mount_points.find_problem(f"{tmp_path}/link", "uploads").endswith(f"(use {tmp_path}/real)")


def test_a_path_where_something_else_is_mounted_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        mount_points, "mount_sources", lambda: {"/srv/a": "10.0.0.11:/uploads", "/srv/b": "/dev/sdb1"}
    )
    assert mount_points.find_problem("/srv/a", "uploads") == ""
    assert mount_points.find_problem("/srv/a", "mail").startswith(
        "/srv/a is already the mount point of 10.0.0.11:/uploads ("
    )
    assert mount_points.find_problem("/srv/b", "mail").startswith(
        "/srv/b is already the mount point of /dev/sdb1 ("
    )


def test_mount_units_of_removed_shares_are_found(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(mount_points, "UNITS", str(tmp_path))
    (tmp_path / "srv-a.mount").write_text(f"{mount_points.UNIT_HEADER}\n[Mount]\nWhere=/srv/a\n")
    (tmp_path / "srv-b.mount").write_text(f"{mount_points.UNIT_HEADER}\n[Mount]\nWhere=/srv/b\n")
    (tmp_path / "srv-c.mount").write_text("[Mount]\nWhere=/srv/c\n")
    assert mount_points.leftover_units(["/srv/a"]) == ["srv-b.mount"]
