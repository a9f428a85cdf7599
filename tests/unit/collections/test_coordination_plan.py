"""Whether the nodes of a coordination service (etcd or ZooKeeper) must start a new, empty cluster."""

import pytest
from ansible_collections.cluster.core.plugins.plugin_utils.coordination_plan import (
    NodeState,
    UnknownStateError,
    is_new,
    returning_nodes,
)

MEMBERS = ["n1", "n2", "n3"]
EMPTY, HAS_DATA, VOTING = NodeState(), NodeState(holds=True), NodeState(holds=True, votes=True, cluster=True)


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        ([EMPTY, EMPTY, EMPTY], True),
        ([VOTING, VOTING, NodeState(cluster=True)], False),  # the third node joins
        ([HAS_DATA, EMPTY, EMPTY], False),  # a new cluster never starts if a node has data
    ],
)
def test_a_cluster_is_new_only_if_no_node_has_data(states: list[NodeState], expected: bool) -> None:
    assert is_new(dict(zip(MEMBERS, states, strict=True)), MEMBERS) is expected


def test_nothing_starts_while_another_node_may_have_data() -> None:
    with pytest.raises(UnknownStateError, match="n1 may have it"):
        is_new({"n2": EMPTY, "n3": EMPTY}, MEMBERS)


EARLIER = NodeState(earlier=True)


@pytest.mark.parametrize(
    ("states", "returning"),
    [
        ((EARLIER, EARLIER, EMPTY), ["n1", "n2"]),
        ((HAS_DATA, EARLIER, EMPTY), ["n2"]),  # an interrupted run has brought back the data of n1
        ((EARLIER, EMPTY, EMPTY), []),
        ((EARLIER, VOTING, VOTING), []),
    ],
)
def test_a_removed_service_returns_only_with_a_majority(
    states: tuple[NodeState, ...], returning: list[str]
) -> None:
    assert returning_nodes(dict(zip(MEMBERS, states, strict=True)), MEMBERS) == returning
