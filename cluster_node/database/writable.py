"""Print ten times a second whether this node's database server accepts writes, until standard input closes.

The first argument is a JSON object with three SQL statements. `write` and `source` can be empty.
    question: A query that returns the columns `accepts` (the server accepts writes) and `alone` (the server
        commits without waiting for a replica).
    write: A test write. The server counts as accepting writes only if this statement succeeds too.
    source: A query that returns the replication status.

Each line of output has the format [end time of the sample, [duration, accepts, replication source or "", alone]].
"""

import json
import select
import sys
import time
from collections.abc import Mapping

import pymysql

from cluster_node.base.mysql import Server

SAMPLE_INTERVAL, QUERY_TIMEOUT = 0.1, 1.0


def take_sample(server: Server, request: Mapping[str, str]) -> "tuple[bool, str, bool]":
    """Return whether the server accepts writes, its replication source, and whether commits need no replica."""
    status, source = next(iter(server.rows(request["question"])), {}), ""
    if status.get("accepts") and request["write"]:
        server.execute(request["write"])
    for row in server.rows(request["source"]) if request["source"] else ():
        if "Yes" in (row.get("Slave_IO_Running"), row.get("Replica_IO_Running")):
            source = row.get("Master_Host") or row["Source_Host"]
    return bool(status.get("accepts")), source, bool(status.get("alone"))


def main() -> int:
    """Print samples until standard input closes."""
    request, server, pause = json.loads(sys.argv[1]), None, 0.0
    while not select.select([sys.stdin], [], [], pause)[0]:
        started = time.monotonic()
        try:
            server = server or Server(seconds=QUERY_TIMEOUT)
            result = take_sample(server, request)
        except (pymysql.MySQLError, OSError):
            server, result = None, (False, "", False)
        ended = time.monotonic()
        print(json.dumps([round(ended, 3), [round(ended - started, 3), *result]]), flush=True)
        pause = max(0.0, started + SAMPLE_INTERVAL - ended)
    return 0
