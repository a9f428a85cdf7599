"""Print this node's state whenever it changes: virtual IPs, healthy backend servers, and whether it is writable.

The program exits when standard input closes. Its first argument is a JSON object with the keys:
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

from cluster_node.base.haproxy import send_command

# The time between two samples, and the time after which an unchanged state is printed again.
SAMPLE_INTERVAL, HEARTBEAT_INTERVAL = 0.1, 1.0


def assigned_addresses(addresses: Iterable[str]) -> "list[str]":
    """Return the given addresses that are currently assigned to this node, according to /proc/net/fib_trie."""
    with open("/proc/net/fib_trie", encoding="ascii") as file:
        lines = file.read().splitlines()
    local = {
        previous.split()[-1]
        for previous, line in zip(lines, lines[1:], strict=False)
        if line.endswith("host LOCAL")
    }
    return sorted(address for address in addresses if address in local)


def healthy_servers(backends: Iterable[str], healthy: "tuple[str, ...]") -> "list[str]":
    """Return the healthy servers of these backends as BACKEND/SERVER, or [] if haproxy does not respond."""
    try:
        rows = csv.DictReader(io.StringIO(send_command("show stat").lstrip("# ")))
    except OSError:
        return []
    backend_names = set(backends)
    return sorted(
        f"{row['pxname']}/{row['svname']}"
        for row in rows
        if row["pxname"] in backend_names
        and row["svname"] not in ("FRONTEND", "BACKEND")
        and (row["status"] or "").startswith(healthy)
    )


def accepts_writes(url: str) -> bool:
    """Return whether the health check at `url` reports that the database accepts writes."""
    try:
        with urllib.request.urlopen(url, timeout=1) as response:
            return bool(response.status == 200)
    except (OSError, ValueError):
        return False


def current_state(request: Mapping[str, Any]) -> "dict[str, Any]":
    """Return the current state of this node, limited to the parts that the request asks for."""
    result: dict[str, Any] = {}
    if request["addresses"]:
        result["holds"] = assigned_addresses(request["addresses"])
    if request["backends"]:
        result["servers"] = healthy_servers(request["backends"], tuple(request["healthy"]))
    if request["write_check"]:
        result["writable"] = accepts_writes(request["write_check"])
    return result


def main() -> int:
    """Print the state until standard input closes."""
    request = json.loads(sys.argv[1])
    last: dict[str, Any] | None = None
    printed_at = 0.0
    while not select.select([sys.stdin], [], [], SAMPLE_INTERVAL)[0]:
        now, current = time.monotonic(), current_state(request)
        if current != last or now - printed_at > HEARTBEAT_INTERVAL:
            print(json.dumps([round(now, 3), current]), flush=True)
            last, printed_at = current, now
    return 0
