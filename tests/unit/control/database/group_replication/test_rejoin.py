"""A node rejoins its MySQL group by copying the data of another node."""

from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.group_replication import rejoin
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes.ssh import CommandResult

GROUP = "11111111-2222-3333-4444-555555555555"
ROW = {"state": "ONLINE", "has": f"{GROUP}:1-9", "members": 3, "unreachable": 0, "offline": False}
NODES = {"db1": ROW, "db2": ROW, "db3": {**ROW, "state": "OFFLINE"}}


class FakeLive:
    """A fake database. `copied` is whether the copy has replaced the node's system tables."""

    name = "main"

    def __init__(self, *, copied: bool) -> None:
        self.copied = copied

    def address(self, _node: str) -> str:
        return "10.0.0.2"

    def query(self, *_: Any) -> list[list[str]]:
        return []

    def report(self, *_: str) -> None:
        pass

    def run(self, node: str, command: str, **_: Any) -> CommandResult:
        if command.startswith("stat "):
            return CommandResult(node, 0, "17\n", "")
        if command == rejoin.clone_wait_command("17"):
            return CommandResult(node, 0 if self.copied else 1, "", "")
        return CommandResult(node, 1, "", "ERROR 3862 (HY000): Clone Donor Error: 1045 : Access denied")


def test_a_failed_copy_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    """A failed copy is detected even if the node has the same GTIDs as the donor.

    A node with damaged data can have the right GTIDs, so they do not show whether the copy replaced the data.
    """
    monkeypatch.setattr(rejoin, "wait_for_server", lambda *_: None)
    monkeypatch.setattr(rejoin, "member_states", lambda _: NODES)
    rejoin.clone_donor(cast("LiveDatabase", FakeLive(copied=True)), "db3", "db2", "/old")
    with pytest.raises(ClusterError, match="copying to db3 failed") as caught:
        rejoin.clone_donor(cast("LiveDatabase", FakeLive(copied=False)), "db3", "db2", "/old")
    assert "Access denied" in caught.value.why
