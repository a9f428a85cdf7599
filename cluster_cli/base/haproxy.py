"""Parse the output of haproxy's stats socket (management guide, section 9.3)."""

import csv
import io
import re
from collections.abc import Sequence

from cluster_cli.base.outcome import Outcome

HEALTHY_STATES = ("UP", "DRAIN", "no check")  # a server in the state DRAIN is healthy, but has weight 0


def drained_servers(outcome: Outcome) -> set[tuple[str, str]]:
    """Parse `show stat`. Return (backend, server) for each healthy server that gets no new requests."""
    rows = csv.DictReader(io.StringIO(outcome.stdout.lstrip("# ")))
    return {(row["pxname"], row["svname"]) for row in rows if (row.get("status") or "").startswith("DRAIN")}


def haproxy_servers(outcome: Outcome) -> dict[str, dict[str, bool]]:
    """Parse `show stat` (management guide, section 9.1). Return {backend: {server: whether it is up}}."""
    servers: dict[str, dict[str, bool]] = {}
    for row in csv.DictReader(io.StringIO(outcome.stdout.lstrip("# "))):
        if row.get("svname") not in ("FRONTEND", "BACKEND", None):
            status = row.get("status") or ""
            servers.setdefault(row["pxname"], {})[row["svname"]] = status.startswith(HEALTHY_STATES)
    return servers


def requests_by_server(outcome: Outcome) -> dict[tuple[str, str], int]:
    """Parse `show stat`. Return the number of requests or connections for each (backend, server)."""
    rows = csv.DictReader(io.StringIO(outcome.stdout.lstrip("# ")))
    return {
        (row["pxname"], row["svname"]): int(row.get("stot") or 0)
        for row in rows
        if row.get("svname") not in ("FRONTEND", "BACKEND", None)
    }


def stick_table_server(outcome: Outcome, table: str, servers: Sequence[str]) -> str | None:
    """Parse `show table` (management guide, section 9.3). Return the server that a stick table points to.

    The stick table is expected to have only one entry.

    Args:
        servers: The backend's servers, in the order of the configuration. haproxy numbers them in that order.
    """
    section = outcome.stdout.partition(f"# table: {table},")[2].partition("# table:")[0]
    entry = re.search(r"\bserver_id=(\d+)", section)
    return servers[int(entry[1]) - 1] if entry and 0 < int(entry[1]) <= len(servers) else None
