"""The health check of a database node (doorbell) reports whether the node accepts reads and writes."""

import pytest

from cluster_node.doorbell.group_replication import GroupReplication
from cluster_node.doorbell.main import MODES, passes_check

SYNCED = {
    "wsrep_cluster_status": "Primary",
    "wsrep_local_state": "4",
    "wsrep_ready": "ON",
    "wsrep_local_recv_queue": "0",
    "read_only": "0",
    "free_bytes": "1000000000",
}


def is_accepted(mode: str, path: str, state: dict[str, str], max_lag: float) -> bool:
    return passes_check(MODES[mode](), path, state, max_lag)


@pytest.mark.parametrize(
    ("change", "write", "read"),
    [
        ({}, True, True),
        ({"read_only": "1"}, False, True),  # fenced: its writes are blocked
        ({"free_bytes": "1000000"}, False, True),  # its disk is almost full
        ({"leaving": "1"}, False, True),  # a switchover to another node has started
        ({"wsrep_local_recv_queue": "101"}, True, False),  # far behind
        ({"wsrep_local_state": "2"}, True, False),  # sends its data to a joining node
        ({"wsrep_local_state": "1"}, False, False),  # is joining the group
        ({"wsrep_cluster_status": "non-Primary"}, False, False),  # in the minority
        ({"wsrep_ready": "OFF"}, False, False),
    ],
)
def test_a_galera_node_accepts_reads_and_writes_if_it_is_synced(
    change: dict[str, str], write: bool, read: bool
) -> None:
    assert is_accepted("mariadb/galera", "/write", SYNCED | change, 10) is write
    assert is_accepted("mariadb/galera", "/read", SYNCED | change, 10) is read


def test_an_unavailable_server_and_unknown_paths_are_refused() -> None:
    assert not is_accepted("mariadb/galera", "/write", {}, 10)
    assert not is_accepted("mariadb/galera", "/", SYNCED, 10)


PRIMARY = {
    "read_only": "0", "waits": "1", "waits_alone": "1", "rpl_semi_sync_master_clients": "2", "io": "", "sql": "",
    "lag": "", "fenced": "0", "alone_seconds": "0", "free_bytes": str(2**30),
}  # fmt: skip
REPLICA = PRIMARY | {"read_only": "1", "waits": "0", "waits_alone": "0", "io": "Yes", "sql": "Yes", "lag": "0"}


@pytest.mark.parametrize(
    ("change", "write", "read"),
    [
        ({}, True, True),
        ({"read_only": "1"}, False, True),  # fenced, or before a switchover
        ({"read_only": "1", "waits": "0"}, False, False),  # restarted
        ({"fenced": "1"}, False, True),
        ({"waits": "0"}, False, False),  # it would acknowledge writes that no replica has
        ({"waits_alone": "0"}, False, False),
        ({"rpl_semi_sync_master_clients": "0", "alone_seconds": "3"}, True, True),  # a replica restarts
        ({"rpl_semi_sync_master_clients": "0", "alone_seconds": "11"}, False, True),  # no replica for too long
        ({"io": "Yes", "sql": "Yes", "lag": "0"}, False, True),  # it is a replica
    ],
)
def test_a_mariadb_primary_accepts_writes(change: dict[str, str], write: bool, read: bool) -> None:
    assert is_accepted("mariadb/replication", "/write", PRIMARY | change, 10) is write
    assert is_accepted("mariadb/replication", "/read", PRIMARY | change, 10) is read


@pytest.mark.parametrize(
    ("change", "read"),
    [({}, True), ({"lag": "11"}, False), ({"lag": "None"}, False), ({"io": "No"}, False), ({"sql": "No"}, False)],
)
def test_a_replica_accepts_reads_if_its_lag_is_small(change: dict[str, str], read: bool) -> None:
    assert is_accepted("mariadb/replication", "/read", REPLICA | change, 10) is read
    assert not is_accepted("mariadb/replication", "/write", REPLICA | change, 10)


@pytest.mark.parametrize(
    ("change", "write"),
    [
        ({}, True),
        ({"rpl_semi_sync_source_status": "OFF"}, False),  # it no longer waits for replicas
        ({"rpl_semi_sync_source_clients": "0", "alone_seconds": "11"}, False),
        ({"io": "Yes", "sql": "Yes", "lag": "0"}, False),
    ],
)
def test_a_mysql_primary_accepts_writes(change: dict[str, str], write: bool) -> None:
    state = PRIMARY | {"rpl_semi_sync_source_clients": "2", "rpl_semi_sync_source_status": "ON"} | change
    assert is_accepted("mysql/replication", "/write", state, 10) is write
    assert is_accepted("mysql/replication", "/read", REPLICA, 10)


MEMBER = {
    "member_state": "ONLINE",
    "member_role": "PRIMARY",
    "members": "3",
    "unreachable": "0",
    "super_read_only": "0",
    "offline_mode": "0",
    "lag_seconds": "0.0000",
}


@pytest.mark.parametrize(
    ("change", "write", "read"),
    [
        ({}, True, True),
        ({"member_role": "SECONDARY", "super_read_only": "1"}, False, True),
        ({"super_read_only": "1"}, False, True),  # fenced, or just elected as the primary and not ready yet
        ({"unreachable": "1"}, True, True),
        ({"unreachable": "2"}, False, False),  # in the minority, but still ONLINE
        ({"members": "2", "unreachable": "1"}, False, False),
        ({"member_state": "RECOVERING"}, False, False),
        ({"member_state": "ERROR", "offline_mode": "1"}, False, False),
        ({"member_state": "OFFLINE", "member_role": "", "members": "1"}, False, False),
        ({"member_role": "SECONDARY", "super_read_only": "1", "lag_seconds": "10.5000"}, False, False),
        ({"lag_seconds": "303.9000"}, True, True),  # the lag is from before this member became primary
    ],
)
def test_a_member_of_a_mysql_group_accepts_reads_and_writes_with_a_majority(
    change: dict[str, str], write: bool, read: bool
) -> None:
    state = MEMBER | change | {"free_bytes": str(2**30)}
    assert is_accepted("mysql/group_replication", "/write", state, 10) is write
    assert is_accepted("mysql/group_replication", "/read", state, 10) is read


class Cursor:
    """A fake cursor that returns a server's results for two queries."""

    def __init__(self) -> None:
        self.rows: list[tuple[object, ...]] = []

    def execute(self, sql: str) -> None:
        members = [(0, "UNREACHABLE", "PRIMARY"), (1, "ONLINE", "SECONDARY"), (0, "ONLINE", "SECONDARY")]
        self.rows = [(1, 0, "0.0000")] if "super_read_only" in sql else list(members)

    def fetchall(self) -> list[tuple[object, ...]]:
        return self.rows

    def fetchone(self) -> tuple[object, ...]:
        return self.rows[0]


@pytest.mark.parametrize("mode", ["mariadb/replication", "mysql/replication"])
def test_a_delayed_replica_accepts_no_reads(mode: str) -> None:
    primary = PRIMARY | {"rpl_semi_sync_source_status": "ON"}
    assert not is_accepted(mode, "/read", REPLICA, -1)
    assert is_accepted(mode, "/read", primary, -1)
    assert is_accepted(mode, "/write", primary, -1)


def test_unreachable_members_are_counted() -> None:
    state = GroupReplication().state(Cursor())
    assert (state["member_state"], state["members"], state["unreachable"]) == ("ONLINE", "3", "1")
