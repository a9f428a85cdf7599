"""Read the state of semi-synchronous replication. The same queries work for MariaDB and MySQL."""

from cluster_node.base.mysql import Server


def semi_sync_status(server: Server) -> dict[str, str]:
    """Return the status variables of semi-synchronous replication, keyed by their lower-case names."""
    rows = server.rows("SHOW GLOBAL STATUS LIKE 'rpl\\_semi%'")
    return {row["Variable_name"].lower(): row["Value"] for row in rows}


def longest_wait(server: Server) -> int:
    """Return how many seconds the oldest unacknowledged commit has been waiting, or 0 if none is waiting."""
    return int(
        server.value(
            "SELECT COALESCE(MAX(time), 0) FROM information_schema.processlist"
            " WHERE state LIKE 'Waiting for semi-sync ACK%'"
        )
    )
