"""Format results as text, for both the terminal and the HTML report."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD
from cluster_cli.operations.bench.targets import DATABASE_PREFIX

TITLES = {NORMAL: "normal", RELOAD: "during a reload", DRAIN: "during a drain"}


def request_noun(target: str) -> str:
    """Return the word for what is counted: "transactions" for a database, otherwise "requests"."""
    return "transactions" if target.startswith(DATABASE_PREFIX) else "requests"


def milliseconds(value: float | None) -> str:
    """Format a latency, or return "" if it is unknown. Values below 10 ms keep two significant digits.

    >>> milliseconds(0.4321), milliseconds(12.3), milliseconds(None)
    ('0.43 ms', '12 ms', '')
    """
    if value is None:
        return ""
    return f"{value:.0f} ms" if value >= 10 else f"{value:.2g} ms"


def describe_stickiness(row: Mapping[str, Any]) -> str:
    """Return a sentence that says whether clients stayed with their server."""
    clients = (
        f"{count(row['clients'], 'client')} with {'a cookie' if row['by'] == 'cookie' else 'the same address'}"
    )
    if row["moved"]:
        return f"{clients}: {row['moved']} of {row['requests']} requests went to another server"
    return f"{clients} stayed with their server in {row['requests']} requests"
