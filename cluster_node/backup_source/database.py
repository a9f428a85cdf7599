"""The database server of this node."""

from cluster_node.base.mysql import Server

ACCOUNT, DATA = "mysql", "/var/lib/mysql"
SECONDS = 10.0


def connect(seconds: float = SECONDS) -> Server:
    """Connect as the server's system account. `seconds` is the time limit for each statement."""
    return Server(account=ACCOUNT, seconds=seconds)


def text(server: Server, sql: str, *values: object) -> str:
    """Return the first column of the first row as text; empty for NULL or no row."""
    value = server.value(sql, *values)
    return "" if value is None else str(value)
