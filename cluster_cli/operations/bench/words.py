"""Format results as text, for both the terminal and the HTML report."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD
from cluster_cli.operations.bench.targets import DATABASE

TITLES = {NORMAL: "normal", RELOAD: "during a reload", DRAIN: "during a drain"}


def unit(target: str) -> str:
    """Return the word for what is counted: "transactions" for a database, otherwise "requests"."""
    return "transactions" if target.startswith(DATABASE) else "requests"


def milliseconds(value: float | None) -> str:
    """Return a latency with at least two digits; empty if it is unknown.

    >>> milliseconds(0.4321), milliseconds(12.3), milliseconds(None)
    ('0.43 ms', '12 ms', '')
    """
    if value is None:
        return ""
    return f"{value:.0f} ms" if value >= 10 else f"{value:.2g} ms"


def stickiness(row: Mapping[str, Any]) -> str:
    """Return a sentence that says whether clients stayed with their server."""
    who = f"{count(row['clients'], 'client')} with {'a cookie' if row['by'] == 'cookie' else 'the same address'}"
    if row["moved"]:
        return f"{who}: {row['moved']} of {row['requests']} requests went to another server"
    return f"{who} stayed with their server in {row['requests']} requests"
