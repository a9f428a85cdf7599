"""A Galera node switches back to its group's GTID domain and server id, and never reuses a sequence number."""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.galera import numbering
from cluster_node.galera.state import NO_GROUP
from cluster_node.mariadb.gtid import GAP


class Server:
    """A fake server in a Galera group whose GTID domain is 7.

    A "jump" is a transaction that skips a range of sequence numbers. Each query for the last jump returns the next
    value in `jumps`. While `jumps` still has values, writing a new jump fails, as if another node had been faster.
    """

    def __init__(self, in_use: str, *jumps: str, mode: int = 1, ready: str = "ON", obeys: bool = True) -> None:
        self.in_use, self.jumps, self.mode, self.ready, self.obeys = in_use, list(jumps), mode, ready, obeys
        self.rows: list[str] = []
        self.stored = "0-0-0"
        self.start = self.position = self.history = "7-11-5000"  # `start` is the position when the server started

    def answer(self, *args: str) -> str:
        sql = args[-1]
        if "SET GLOBAL wsrep_start_position" in sql and self.obeys:
            self.in_use = sql.rstrip("'").rpartition(",")[2]
        elif "INSERT" in sql:
            if self.jumps:
                raise RefusedError("Duplicate entry")
            self.rows.append(sql.partition("VALUES ")[2].partition(";")[0])
        elif sql == numbering.LAST_JUMP_SQL:
            return self.jumps.pop(0)
        return {
            numbering.READY_QUERY: f"wsrep_ready\t{self.ready}\n",
            numbering.STATE_QUERY: f"{self.in_use}\t{self.mode}\t0-12-90,7-11-5000\n",
            numbering.START_POSITION_QUERY: f"{NO_GROUP}:70,{self.stored}\n",
            numbering.CURRENT_LOG_QUERY: "log.000002\t400\n",
            numbering.LOG_START_QUERY.format(name="log.000002"): f"{self.start}\n",
            numbering.POSITION_QUERY: f"{self.position}\n",
            numbering.HISTORY_QUERY: f"{self.history}\n",
            numbering.GTID_IN_USE_QUERY: f"{self.in_use}\n",
        }.get(sql, "")


@pytest.fixture
def correct(monkeypatch: pytest.MonkeyPatch):
    def correct(server: Server, *options: str) -> Server:
        monkeypatch.setattr(numbering, "command_output", server.answer)
        monkeypatch.setattr(numbering, "run", server.answer)
        monkeypatch.setattr(numbering, "INTERVAL", 0)
        monkeypatch.setattr(numbering.sys, "argv", ["galera-numbering", "7", *options])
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


def test_a_node_follows_a_simultaneous_jump_of_another_node(correct) -> None:
    server = correct(Server("0-12-90", "", f"1\t13\t{5000 + 2 * GAP}\n"))
    assert (server.in_use, server.rows) == ("7-13-0", [f"(2, 13, {5000 + 4 * GAP})"])


def test_a_server_that_ignores_the_new_gtid_is_reported(correct) -> None:
    with pytest.raises(SystemExit, match="still uses the GTID 0-12-90"):
        correct(Server("0-12-90", "", obeys=False))


@pytest.mark.parametrize(("start", "in_use"), [("", "7-12-0"), ("12-12-3", "7-12-0"), ("7-11-5000", "7-11-5004")])
def test_a_node_that_starts_a_group_with_the_right_id_is_left_alone(correct, start, in_use) -> None:
    server = Server(in_use)
    server.start = start
    assert (correct(server, "--first").in_use, server.rows) == (in_use, [])


def test_a_node_that_starts_a_group_continues_after_its_last_gtid_without_a_gap(correct) -> None:
    server = correct(Server("7-12-0"), "--first")
    assert (server.in_use, server.rows) == ("7-11-5000", [])


@pytest.mark.parametrize(("logged", "in_use"), [("7-11-5000", "7-11-5000"), ("", "7-12-5002")])
def test_the_stored_gtid_is_used_after_a_failed_statement_or_a_copy(correct, logged, in_use) -> None:
    server = Server(in_use)
    server.stored, server.start, server.position = "7-11-5002", logged, logged
    assert (correct(server, "--first").in_use, server.rows) == ("7-11-5002", [])


def test_a_server_id_that_is_printed_as_negative_is_converted(correct) -> None:
    server = Server("7-12-0")
    server.stored = "7--1062731510-5000"
    assert correct(server, "--first").in_use == "7-3232235786-5000"


def test_a_group_that_stopped_in_domain_0_jumps(correct) -> None:
    server = Server("7-13-90", "")
    server.stored = "0-12-90"
    assert correct(server, "--first").rows == [f"(1, 12, {5000 + 2 * GAP})"]


def test_a_write_with_the_wrong_id_causes_a_jump(correct) -> None:
    server = Server("7-12-3", "")
    server.position, server.history = "7-12-3", "7-11-5000,7-12-3"
    assert correct(server, "--first").rows == [f"(1, 11, {5000 + 2 * GAP})"]


def test_the_numbers_of_lost_writes_are_not_used_again(correct) -> None:
    """The new jump uses the server id of the last GTID (11), not that of the earlier jump (13).

    This is necessary because nodes that join the group also use the server id of their last GTID.
    """
    server = correct(Server("7-11-5000", "1\t13\t40\n"), "--first", "--gap")
    assert server.rows == [f"(2, 11, {5000 + 2 * GAP})"]
