"""The recovery account of a MySQL group. A node outside the group creates the account without binary logging."""

from types import SimpleNamespace

import pytest
from ansible_collections.cluster.core.plugins.module_utils.recovery_account import RecoveryAccount


class Server:
    """A server that records all changes. It does not have the account yet."""

    def __init__(self, read_only: str) -> None:
        self.read_only, self.changes = read_only, list[str]()

    def passwords(self, _name: str) -> tuple[()]:
        return ()

    def query(self, sql: str) -> list[list[str]]:
        if sql.startswith("SELECT"):
            return [[self.read_only]] if "super_read_only" in sql else []
        self.changes.append(sql)
        return []


@pytest.mark.parametrize(
    ("is_member", "read_only", "first"),
    [
        (False, "1", "SET GLOBAL super_read_only = OFF;\nSET SQL_LOG_BIN = 0;\nCREATE USER"),
        (True, "0", "CREATE USER"),
        (True, "1", "CHANGE REPLICATION SOURCE"),  # the account comes from the primary
    ],
)
def test_only_the_primary_writes_the_account_to_the_binary_log(
    is_member: bool, read_only: str, first: str
) -> None:
    server = Server(read_only)
    module = SimpleNamespace(check_mode=False, params={"account": "nodes", "passwords": ["one"]})
    assert RecoveryAccount(module, server).ensure(is_member)
    assert server.changes[0].startswith(first)
    assert server.changes[-1].startswith("CHANGE REPLICATION SOURCE")
