"""Which results of rsync count as a complete copy, and where the lock of a site is created."""

import os

import pytest

from cluster_node.sites.shares.folders import OWN
from cluster_node.sites.shares.jobs import VANISHED, locked, outcome

GONE = 'rsync: [sender] get_xattr_names: llistxattr("/a" (in files),1024) failed: No such file or directory (2)\n'
DOWN = 'rsync: [sender] opendir "/a" (in files) failed: Transport endpoint is not connected (107)\n'
LAST = "rsync error: some files/attrs were not transferred (see previous errors) (code 23) at main.c(1394)\n"


@pytest.mark.parametrize(
    ("code", "messages", "expected"),
    [(0, [], (0, "")), (23, [GONE, LAST], (VANISHED, "")), (23, [GONE, DOWN, LAST], (23, DOWN.strip()))],
)
def test_only_deleted_files_are_no_error(code, messages, expected):
    assert outcome(code, messages) == expected


def test_the_lock_stays_in_the_share_if_its_directory_becomes_a_link(tmp_path, monkeypatch):
    share, elsewhere, original = tmp_path / "share", tmp_path / "elsewhere", os.open
    share.mkdir()
    elsewhere.mkdir()

    def open_and_replace(path, *arguments, **options):
        descriptor = original(path, *arguments, **options)
        if path == OWN:
            (share / OWN).rename(share / "moved")
            (share / OWN).symlink_to(elsewhere)
        return descriptor

    top = os.open(share, os.O_RDONLY)
    monkeypatch.setattr(os, "open", open_and_replace)
    with locked(top):
        assert (share / "moved/lock").exists()
    os.close(top)
    assert not list(elsewhere.iterdir())
