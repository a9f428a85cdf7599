"""The clients that write while the current code takes over the cluster of an earlier release."""

import threading
from contextlib import closing, suppress
from itertools import count

import pymysql

from .command import CLUSTER, cluster

# Writes one file after another, and lists on the local disk those that the share acknowledged.
WRITE_FILES = (
    "systemd-run -q --unit=writer sh -c 'for n in `seq 9999`; do sleep 0.5; "
    "echo $$n | dd of=/srv/uploads/$$n conv=fsync status=none && echo $$n >>/var/tmp/written; done'"
)


def run(folder, command, program=CLUSTER):
    """Run a command that must succeed."""
    done = cluster(*command.split(), "-C", folder, program=program, timeout=1800)
    assert done.code == 0, done
    return done


class Rows:
    """Inserts one row after another while the `with` block runs."""

    def __init__(self, address, password, authority):
        self.login = {
            "host": address,
            "user": "shop",
            "password": password,
            "ssl_ca": authority,
            "ssl_verify_cert": True,
        }
        self.acknowledged, self.stopping, self.thread = set(), threading.Event(), threading.Thread(target=self.run)

    def execute(self, statement):
        connection = pymysql.connect(database="shop", autocommit=True, read_timeout=20, **self.login)
        with closing(connection), connection.cursor() as cursor:
            cursor.execute(statement)
            return {row[0] for row in cursor}

    def run(self):
        for number in count():
            if self.stopping.wait(0.2):
                return
            with suppress(pymysql.MySQLError):
                self.execute(f"INSERT INTO orders VALUES ({number})")
                self.acknowledged.add(number)

    def __enter__(self):
        self.execute("CREATE TABLE orders (id INT PRIMARY KEY)")
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()
