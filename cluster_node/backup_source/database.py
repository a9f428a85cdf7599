"""Connect to this node's database server, and query it."""

from cluster_node.base.mysql import Server

ACCOUNT, DATA_DIR = "mysql", "/var/lib/mysql"
QUERY_TIMEOUT = 10.0


def connect(timeout: float = QUERY_TIMEOUT) -> Server:
    """Connect as the server's system account. `timeout` is the time limit for each statement."""
    return Server(account=ACCOUNT, seconds=timeout)


def query_text(server: Server, sql: str, *values: object) -> str:
    """Return the first column of the first row as text. Return "" if it is NULL or if there is no row."""
    value = server.value(sql, *values)
    return "" if value is None else str(value)
