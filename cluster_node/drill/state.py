"""Print this node's state whenever it changes: virtual IPs, healthy backend servers, and whether it is writable.

The program ends when standard input closes. Its first argument is a JSON object with the keys:
    addresses: The virtual IPs to watch.
    backends: The names of the haproxy backends to watch.
    healthy: The status values with which haproxy marks a healthy server.
    write_check: The URL of this node's health check for writes, or "" if it has no database.
"""

import csv
import io
import json
import select
import sys
import time
import urllib.request
from collections.abc import Iterable, Mapping
from typing import Any

from cluster_node.base.haproxy import ask

EVERY, ALIVE_SECONDS = 0.1, 1.0  # seconds between two samples, and between two lines without a change


def held(addresses: Iterable[str]) -> "list[str]":
    """Return those of the addresses that this node currently has, according to /proc/net/fib_trie."""
    with open("/proc/net/fib_trie", encoding="ascii") as file:
        lines = file.read().splitlines()
    own = {
        before.split()[-1] for before, line in zip(lines, lines[1:], strict=False) if line.endswith("host LOCAL")
    }
    return sorted(address for address in addresses if address in own)


def servers(backends: Iterable[str], healthy: "tuple[str, ...]") -> "list[str]":
    """Return the healthy servers of these backends as BACKEND/SERVER; none if haproxy does not answer."""
    try:
        rows = csv.DictReader(io.StringIO(ask("show stat").lstrip("# ")))
    except OSError:
        return []
    wanted = set(backends)
    return sorted(
        f"{row['pxname']}/{row['svname']}"
        for row in rows
        if row["pxname"] in wanted
        and row["svname"] not in ("FRONTEND", "BACKEND")
        and (row["status"] or "").startswith(healthy)
    )


def accepts_writes(url: str) -> bool:
    """Return whether the health check of the database reports that it accepts writes."""
    try:
        with urllib.request.urlopen(url, timeout=1) as answer:
            return bool(answer.status == 200)
    except (OSError, ValueError):
        return False


def state(request: Mapping[str, Any]) -> "dict[str, Any]":
    """Return the current state of this node, limited to the parts that the request asks for."""
    found: dict[str, Any] = {}
    if request["addresses"]:
        found["holds"] = held(request["addresses"])
    if request["backends"]:
        found["servers"] = servers(request["backends"], tuple(request["healthy"]))
    if request["write_check"]:
        found["writable"] = accepts_writes(request["write_check"])
    return found


def main() -> int:
    """Print the state until the end of standard input."""
    request = json.loads(sys.argv[1])
    last: dict[str, Any] | None = None
    printed_at = 0.0
    while not select.select([sys.stdin], [], [], EVERY)[0]:
        at, found = time.monotonic(), state(request)
        if found != last or at - printed_at > ALIVE_SECONDS:
            print(json.dumps([round(at, 3), found]), flush=True)
            last, printed_at = found, at
    return 0
