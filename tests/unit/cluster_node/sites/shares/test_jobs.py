"""Copying a share to its other site: which results of rsync count as success, and where the lock is created."""

import os

import pytest

from cluster_node.sites.shares.folders import SERVICE_FOLDER
from cluster_node.sites.shares.jobs import EXIT_VANISHED, hold_lock, parse_rsync_result

GONE = 'rsync: [sender] get_xattr_names: llistxattr("/a" (in files),1024) failed: No such file or directory (2)\n'
DOWN = 'rsync: [sender] opendir "/a" (in files) failed: Transport endpoint is not connected (107)\n'
LAST = "rsync error: some files/attrs were not transferred (see previous errors) (code 23) at main.c(1394)\n"


@pytest.mark.parametrize(
    ("code", "messages", "expected"),
    [(0, [], (0, "")), (23, [GONE, LAST], (EXIT_VANISHED, "")), (23, [GONE, DOWN, LAST], (23, DOWN.strip()))],
)
def test_only_errors_about_deleted_files_are_ignored(code, messages, expected):
    assert parse_rsync_result(code, messages) == expected


def test_the_lock_stays_in_the_share_if_its_directory_becomes_a_link(tmp_path, monkeypatch):
    share, elsewhere, original = tmp_path / "share", tmp_path / "elsewhere", os.open
    share.mkdir()
    elsewhere.mkdir()

    def open_and_replace(path, *arguments, **options):
        descriptor = original(path, *arguments, **options)
        if path == SERVICE_FOLDER:
            (share / SERVICE_FOLDER).rename(share / "moved")
            (share / SERVICE_FOLDER).symlink_to(elsewhere)
        return descriptor

    share_fd = os.open(share, os.O_RDONLY)
    monkeypatch.setattr(os, "open", open_and_replace)
    with hold_lock(share_fd):
        assert (share / "moved/lock").exists()
    os.close(share_fd)
    assert not list(elsewhere.iterdir())
