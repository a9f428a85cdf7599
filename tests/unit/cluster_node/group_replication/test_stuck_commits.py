"""A server counts as stuck if a single commit waits too long."""

from cluster_node.group_replication.stuck_commits import StuckCommits


def test_one_commit_that_keeps_waiting_is_stuck() -> None:
    commits = StuckCommits()
    assert not commits.record_waiting({7: 0, 8: 0}, 100.0)
    assert not commits.record_waiting({8: 10, 9: 3}, 109.9)
    assert not commits.record_waiting({9: 8}, 115.0)  # the commit of session 8 is done
    assert not commits.record_waiting({8: 1, 9: 13}, 119.8)  # session 8 waits again, with a new commit
    assert commits.record_waiting({8: 1, 9: 13}, 119.9)


def test_a_busy_session_is_not_stuck() -> None:
    commits = StuckCommits()
    assert not any(commits.record_waiting({7: second % 3}, float(second)) for second in range(60))
