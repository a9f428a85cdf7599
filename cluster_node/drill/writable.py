"""Print ten times a second whether this node's database server accepts writes, until standard input closes.

The first argument is a JSON object with three statements. If `question` returns a true value,
`write` must also succeed. `source` returns the state of replication. The last two may be empty.

Each line is [end of the sample, [its duration, whether writes are accepted, replication source or ""]].
"""

import json
import select
import sys
import time
from collections.abc import Mapping

import pymysql

from cluster_node.base.mysql import Server

EVERY, SECONDS = 0.1, 1.0


def sample(server: Server, request: Mapping[str, str]) -> "tuple[bool, str]":
    """Return whether the server accepts writes, and the address from which it replicates."""
    accepts = bool(server.value(request["question"]))
    if accepts and request["write"]:
        server.execute(request["write"])
    for row in server.rows(request["source"]) if request["source"] else ():
        if "Yes" in (row.get("Slave_IO_Running"), row.get("Replica_IO_Running")):
            return accepts, row.get("Master_Host") or row["Source_Host"]
    return accepts, ""


def main() -> int:
    """Print samples until the end of standard input."""
    request, server, pause = json.loads(sys.argv[1]), None, 0.0
    while not select.select([sys.stdin], [], [], pause)[0]:
        began = time.monotonic()
        try:
            server = server or Server(seconds=SECONDS)
            accepts, source = sample(server, request)
        except (pymysql.MySQLError, OSError):
            server, accepts, source = None, False, ""
        ended = time.monotonic()
        print(json.dumps([round(ended, 3), [round(ended - began, 3), accepts, source]]), flush=True)
        pause = max(0.0, began + EVERY - ended)
    return 0
