"""A stalled decommission names the delay of deletions only while that can be the cause."""

from cluster_node.hadoop.main import delayed_deletions

WAITING = {"PendingDeletionBlocks": 1183, "BlockDeletionStartTime": 3_600_000}


def test_the_remaining_delay_is_named():
    assert "deletes nothing for 50 more minutes" in delayed_deletions(WAITING, 630)


def test_the_delay_is_not_blamed_after_its_end_or_without_surplus_copies():
    assert delayed_deletions(WAITING, 3601) == ""
    assert delayed_deletions(WAITING | {"PendingDeletionBlocks": 0}, 630) == ""
    assert delayed_deletions({}, 630) == ""
