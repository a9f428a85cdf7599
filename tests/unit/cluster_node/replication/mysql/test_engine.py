"""Changing or ending the delay of a MySQL replica does not delete its relay log.

MySQL deletes the relay log if CHANGE REPLICATION SOURCE runs while both replication threads are stopped.
"""

from cluster_node.replication.engines import ENGINES
from tests.unit.cluster_node.replication.fake_server import Server

MYSQL = ENGINES["mysql"]


def test_the_relay_log_is_kept_when_the_delay_changes() -> None:
    server = Server()
    MYSQL.change_delay(server, 3600)  # type: ignore[arg-type]
    assert server.executed == [
        "START REPLICA IO_THREAD",
        "STOP REPLICA SQL_THREAD",
        "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600",
    ]


class RecordingServer(Server):
    """A server that records the state of both replication threads at each CHANGE statement."""

    def execute(self, sql: str, *values: object) -> None:
        super().execute(sql, *values)
        if sql.startswith("CHANGE"):
            self.executed.append(f"{self.io} {self.sql}")


def test_the_relay_log_is_kept_when_the_delay_ends() -> None:
    server = RecordingServer(delay=3600)
    MYSQL.apply_without_delay(server)  # type: ignore[arg-type]
    changes = [index for index, sql in enumerate(server.executed) if sql.startswith("CHANGE")]
    assert [server.executed[index + 1] for index in changes] == ["No Yes", "Yes No"]
    assert (server.io, server.sql) == ("Yes", "Yes")
