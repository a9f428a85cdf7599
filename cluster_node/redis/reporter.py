"""Write metrics of this node's server and Sentinel to a file that node_exporter reads.

Usage: redis-reporter SECONDS FILE
"""

import sys
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.reporter import report
from cluster_node.redis.settings import Settings, read_settings
from cluster_node.redis.state import node_state


def main() -> None:
    """Write the metrics periodically."""
    seconds, path = int(sys.argv[1]), sys.argv[2]
    settings = read_settings()
    report(path, seconds, lambda: text(settings, node_state(settings)))


def text(settings: Settings, state: Mapping[str, Any]) -> str:
    """Return the metrics in the Prometheus text format."""
    rows = [*server_rows(state["server"])] if "server" in state else []
    rows += [("majority", int(bool((state["sentinel"] or {}).get("majority"))))] if "sentinel" in state else []
    return "".join(f'cluster_cache_{name}{{cache="{settings.cache}"}} {value}\n' for name, value in rows)


def server_rows(row: Mapping[str, Any] | None) -> Iterator[tuple[str, object]]:
    """Yield the metrics of a server. `row` is its state, or None if it does not answer."""
    yield "up", int(row is not None)
    if row is None:
        return
    yield "primary", int(row["primary"])
    if row["primary"]:
        yield "replicas", row["replicas"]
    else:
        yield "connected", int(row["linked"])
    yield "memory_share", round(row["used_bytes"] / max(1, row["limit_bytes"]), 4)
    yield from row["counters"].items()
