"""Clients that use up the connections of a database server."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress

import pymysql

from cluster_node.base.mysql import TOO_MANY_CONNECTIONS

KNOCKING_CLIENTS = 3


@contextmanager
def all_connections_taken(database):
    """Hold all free connections of the writer, while further clients try to connect again and again."""
    stop = threading.Event()

    def knock():
        while not stop.wait(0.02):
            with suppress(pymysql.MySQLError):
                database.connect().close()

    with ExitStack() as held, ThreadPoolExecutor(KNOCKING_CLIENTS) as pool:
        try:
            while True:
                held.enter_context(closing(database.connect()))
        except pymysql.MySQLError as error:
            if error.args[0] != TOO_MANY_CONNECTIONS:
                raise
        for _ in range(KNOCKING_CLIENTS):
            pool.submit(knock)
        try:
            yield
        finally:
            stop.set()
