"""A majority is more than half of a group."""

from cluster_node.base.majority import majority_of


def test_half_of_a_group_is_not_a_majority() -> None:
    assert [majority_of(size) for size in range(1, 7)] == [1, 2, 2, 3, 3, 4]
