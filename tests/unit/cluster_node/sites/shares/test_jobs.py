"""Which results of rsync count as a complete copy."""

import pytest

from cluster_node.sites.shares.jobs import VANISHED, outcome

GONE = 'rsync: [sender] get_xattr_names: llistxattr("/a" (in files),1024) failed: No such file or directory (2)\n'
DOWN = 'rsync: [sender] opendir "/a" (in files) failed: Transport endpoint is not connected (107)\n'
LAST = "rsync error: some files/attrs were not transferred (see previous errors) (code 23) at main.c(1394)\n"


@pytest.mark.parametrize(
    ("code", "messages", "expected"),
    [(0, [], (0, "")), (23, [GONE, LAST], (VANISHED, "")), (23, [GONE, DOWN, LAST], (23, DOWN.strip()))],
)
def test_only_deleted_files_are_no_error(code, messages, expected):
    assert outcome(code, messages) == expected
