"""A member of a MySQL group checks whether its group has a primary and a majority."""

from cluster_node.mysql.group import Member, in_working_group

SELF = Member(True, "ONLINE", "PRIMARY")
OTHER = Member(False, "ONLINE", "SECONDARY")
LOST = Member(False, "UNREACHABLE", "SECONDARY")


def test_a_working_group_has_a_primary_and_a_majority() -> None:
    assert in_working_group([SELF, OTHER])
    assert in_working_group([SELF, OTHER, LOST])
    assert in_working_group([SELF._replace(state="RECOVERING", role="SECONDARY"), OTHER._replace(role="PRIMARY")])
    assert not in_working_group([SELF, LOST, LOST])
    assert not in_working_group([SELF, LOST])
    assert not in_working_group([SELF._replace(role="SECONDARY"), OTHER])
    assert not in_working_group([SELF._replace(state="OFFLINE", role="")])
    assert not in_working_group([])
