"""Print ten times a second whether this node's database server accepts writes, until standard input closes.

The first argument is a JSON object with three statements. The last two may be empty.
    question: Returns the columns `accepts` and `alone` (whether commits need no replica).
    write: Must also succeed for the server to count as accepting writes.
    source: Returns the state of replication.

Each line is [end of the sample, [its duration, accepts, replication source or "", alone]].
"""

import json
import select
import sys
import time
from collections.abc import Mapping

import pymysql

from cluster_node.base.mysql import Server

EVERY, SECONDS = 0.1, 1.0


def sample(server: Server, request: Mapping[str, str]) -> "tuple[bool, str, bool]":
    """Return whether the server accepts writes, the address from which it replicates, and whether it is alone."""
    answer, source = next(iter(server.rows(request["question"])), {}), ""
    if answer.get("accepts") and request["write"]:
        server.execute(request["write"])
    for row in server.rows(request["source"]) if request["source"] else ():
        if "Yes" in (row.get("Slave_IO_Running"), row.get("Replica_IO_Running")):
            source = row.get("Master_Host") or row["Source_Host"]
    return bool(answer.get("accepts")), source, bool(answer.get("alone"))


def main() -> int:
    """Print samples until the end of standard input."""
    request, server, pause = json.loads(sys.argv[1]), None, 0.0
    while not select.select([sys.stdin], [], [], pause)[0]:
        began = time.monotonic()
        try:
            server = server or Server(seconds=SECONDS)
            answer = sample(server, request)
        except (pymysql.MySQLError, OSError):
            server, answer = None, (False, "", False)
        ended = time.monotonic()
        print(json.dumps([round(ended, 3), [round(ended - began, 3), *answer]]), flush=True)
        pause = max(0.0, began + EVERY - ended)
    return 0
