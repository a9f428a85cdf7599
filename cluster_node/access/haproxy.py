"""Query haproxy about its backend servers."""

import csv
import io

from cluster_node.base import haproxy
from cluster_node.base.errors import RefusedError


def servers() -> list[dict[str, str]]:
    """Return one row of statistics per backend server (columns: haproxy's management guide, section 9.1)."""
    rows = csv.DictReader(io.StringIO(ask("show stat").lstrip("# ")))
    return [row for row in rows if row["svname"] not in ("FRONTEND", "BACKEND")]


def ask(command: str) -> str:
    """Return haproxy's answer to a command. Raise RefusedError if it does not answer."""
    try:
        return haproxy.ask(command)
    except OSError as error:
        raise RefusedError(f"haproxy does not answer: {error}") from None
