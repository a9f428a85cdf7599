"""The GTID history of a node that was copied from another one."""

from cluster_node.replication.mariadb.copy import history_at


def test_the_position_of_the_copy_ends_the_history() -> None:
    assert history_at("7-1-40, 7-2-30", "7-1-42") == "7-2-30,7-1-42"
    assert history_at("", "7-1-42") == "7-1-42"
