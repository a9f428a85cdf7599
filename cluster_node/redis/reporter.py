"""Write metrics of this node's server and Sentinel to a file that node_exporter reads.

Usage: redis-reporter SECONDS FILE
"""

import sys
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.reporter import report_periodically
from cluster_node.redis.settings import Settings, read_settings
from cluster_node.redis.state import node_state


def main() -> None:
    """Write the metrics periodically."""
    seconds, path = int(sys.argv[1]), sys.argv[2]
    settings = read_settings()
    report_periodically(path, seconds, lambda: format_metrics(settings, node_state(settings)))


def format_metrics(settings: Settings, state: Mapping[str, Any]) -> str:
    """Return the metrics in the Prometheus text format."""
    metrics = [*server_metrics(state["server"])] if "server" in state else []
    metrics += [("majority", int(bool((state["sentinel"] or {}).get("majority"))))] if "sentinel" in state else []
    return "".join(f'cluster_cache_{name}{{cache="{settings.cache}"}} {value}\n' for name, value in metrics)


def server_metrics(state: Mapping[str, Any] | None) -> Iterator[tuple[str, object]]:
    """Yield the metrics of a server. `state` is None if the server does not respond."""
    yield "up", int(state is not None)
    if state is None:
        return
    yield "primary", int(state["primary"])
    if state["primary"]:
        yield "replicas", state["replicas"]
    else:
        yield "connected", int(state["linked"])
    yield "memory_share", round(state["used_bytes"] / max(1, state["limit_bytes"]), 4)
    yield from state["counters"].items()
