"""Connect to the database server of another node."""

import ssl

import pymysql.cursors

from cluster_node.base.mysql import Server, open_connection


class RemoteServer(Server):
    """A TLS connection that verifies the server's certificate. Raises pymysql.MySQLError or OSError.

    Args:
        account: The user name and the password.
        ca_file: The file with the root CA certificate.
        seconds: The time limit for each statement.
    """

    def __init__(
        self, host: str, port: int, account: tuple[str, str], ca_file: str, *, seconds: float = 10
    ) -> None:
        self.connection = open_connection(
            host=host,
            port=port,
            user=account[0],
            password=account[1],
            ssl=ssl.create_default_context(cafile=ca_file),
            autocommit=True,
            connect_timeout=5,
            read_timeout=seconds,
            cursorclass=pymysql.cursors.DictCursor,
        )
