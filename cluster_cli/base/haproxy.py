"""Parse the output of haproxy's socket (management guide, section 9.3)."""

import csv
import io
import re
from collections.abc import Sequence

from cluster_cli.base.outcome import Outcome

GOOD = ("UP", "DRAIN", "no check")  # DRAIN: healthy, but with weight 0


def drained_servers(outcome: Outcome) -> set[tuple[str, str]]:
    """Return the healthy servers that get no new requests, as (backend, server), from `show stat`."""
    rows = csv.DictReader(io.StringIO(outcome.stdout.lstrip("# ")))
    return {(row["pxname"], row["svname"]) for row in rows if (row.get("status") or "").startswith("DRAIN")}


def haproxy_servers(outcome: Outcome) -> dict[str, dict[str, bool]]:
    """Return whether each server is up, by backend and server, from `show stat` (management guide, 9.1)."""
    servers: dict[str, dict[str, bool]] = {}
    for row in csv.DictReader(io.StringIO(outcome.stdout.lstrip("# "))):
        if row.get("svname") not in ("FRONTEND", "BACKEND", None):
            status = row.get("status") or ""
            servers.setdefault(row["pxname"], {})[row["svname"]] = status.startswith(GOOD)
    return servers


def requests_by_server(outcome: Outcome) -> dict[tuple[str, str], int]:
    """Return how many requests or connections each server got, by (backend, server), from `show stat`."""
    rows = csv.DictReader(io.StringIO(outcome.stdout.lstrip("# ")))
    return {
        (row["pxname"], row["svname"]): int(row.get("stot") or 0)
        for row in rows
        if row.get("svname") not in ("FRONTEND", "BACKEND", None)
    }


def table_server(outcome: Outcome, table: str, servers: Sequence[str]) -> str | None:
    """Return the server in the only entry of a stick table, from `show table` (management guide, section 9.3).

    Args:
        servers: The backend's servers in the order of the configuration, which determines their numeric IDs.
    """
    part = outcome.stdout.partition(f"# table: {table},")[2].partition("# table:")[0]
    entry = re.search(r"\bserver_id=(\d+)", part)
    return servers[int(entry[1]) - 1] if entry and 0 < int(entry[1]) <= len(servers) else None
