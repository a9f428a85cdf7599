"""Query haproxy about its backend servers."""

import csv
import io

from cluster_node.base import haproxy
from cluster_node.base.errors import RefusedError


def list_servers() -> list[dict[str, str]]:
    """Return one row of statistics per backend server (see haproxy's management guide, section 9.1)."""
    rows = csv.DictReader(io.StringIO(send_command("show stat").lstrip("# ")))
    return [row for row in rows if row["svname"] not in ("FRONTEND", "BACKEND")]


def send_command(command: str) -> str:
    """Send a command to haproxy, and return the response. Raise RefusedError if haproxy does not respond."""
    try:
        return haproxy.send_command(command)
    except OSError as error:
        raise RefusedError(f"haproxy does not answer: {error}") from None
