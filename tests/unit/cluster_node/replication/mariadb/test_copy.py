"""The GTID history of a node whose data was copied from another node."""

from cluster_node.replication.mariadb.copy import history_at


def test_the_history_ends_with_the_position_of_the_copy() -> None:
    assert history_at("7-1-40, 7-2-30", "7-1-42") == "7-2-30,7-1-42"
    assert history_at("", "7-1-42") == "7-1-42"
