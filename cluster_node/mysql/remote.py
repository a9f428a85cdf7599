"""A connection to the database server of another node."""

import ssl

import pymysql
import pymysql.cursors

from cluster_node.base.mysql import Server


class RemoteServer(Server):
    """A connection over TLS that checks the server's certificate. Raises pymysql.MySQLError or OSError.

    Args:
        account: The user name and the password.
        authority: The file with the root certificate.
        seconds: The time limit for each statement.
    """

    def __init__(
        self, host: str, port: int, account: tuple[str, str], authority: str, *, seconds: float = 10
    ) -> None:
        self.connection = pymysql.connect(
            host=host,
            port=port,
            user=account[0],
            password=account[1],
            ssl=ssl.create_default_context(cafile=authority),
            autocommit=True,
            connect_timeout=5,
            read_timeout=seconds,
            cursorclass=pymysql.cursors.DictCursor,
        )
