"""A node in GTID domain 0 returns to the domain and server id of its group, with an unused number."""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.galera import numbering
from cluster_node.mariadb.gtid import GAP


class Server:
    """A server in the group with domain 7.

    `jumps` are its successive answers about the last jump. Only the jump after the last answer succeeds.
    """

    def __init__(self, in_use: str, *jumps: str, mode: int = 1, ready: str = "ON", obeys: bool = True) -> None:
        self.in_use, self.jumps, self.mode, self.ready, self.obeys = in_use, list(jumps), mode, ready, obeys
        self.rows: list[str] = []

    def answer(self, *words: str) -> str:
        sql = words[-1]
        if "wsrep_start_position" in sql and self.obeys:
            self.in_use = sql.rstrip("'").rpartition(",")[2]
        elif "INSERT" in sql:
            if self.jumps:
                raise RefusedError("Duplicate entry")
            self.rows.append(sql.partition("VALUES ")[2].partition(";")[0])
        elif sql == numbering.LAST_JUMP:
            return self.jumps.pop(0)
        return {
            numbering.READY: f"wsrep_ready\t{self.ready}\n",
            numbering.STATE: f"{self.in_use}\t{self.mode}\t0-12-90,7-11-5000\n",
            numbering.IN_USE: f"{self.in_use}\n",
        }.get(sql, "")


@pytest.fixture
def correct(monkeypatch: pytest.MonkeyPatch):
    def correct(server: Server) -> Server:
        monkeypatch.setattr(numbering, "output", server.answer)
        monkeypatch.setattr(numbering, "run", server.answer)
        monkeypatch.setattr(numbering, "INTERVAL", 0)
        monkeypatch.setattr(numbering.sys, "argv", ["galera-numbering", "7"])
        numbering.main()
        return server

    return correct


@pytest.mark.parametrize(
    "server",
    [Server("7-11-5000"), Server("3-11-0"), Server("0-12-90", mode=0), Server("0-12-90", ready="OFF")],
    ids=["right domain", "another domain", "no GTIDs of the group", "joins only after a restart"],
)
def test_other_servers_are_left_alone(correct, server) -> None:
    before = server.in_use
    assert (correct(server).in_use, server.rows) == (before, [])


def test_the_first_node_uses_the_id_of_the_last_transaction_of_the_group(correct) -> None:
    server = correct(Server("0-12-90", ""))
    assert (server.in_use, server.rows) == ("7-11-0", [f"(1, 11, {5000 + 2 * GAP})"])


def test_a_node_follows_the_simultaneous_jump_of_another(correct) -> None:
    server = correct(Server("0-12-90", "", f"1\t13\t{5000 + 2 * GAP}\n"))
    assert (server.in_use, server.rows) == ("7-13-0", [f"(2, 13, {5000 + 4 * GAP})"])


def test_a_server_that_ignores_the_new_gtid_is_reported(correct) -> None:
    with pytest.raises(SystemExit, match="still uses the GTID 0-12-90"):
        correct(Server("0-12-90", "", obeys=False))
