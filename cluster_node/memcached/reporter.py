"""Write metrics of Memcached to a file that node_exporter reads.

Usage: memcached-reporter SECONDS FILE
"""

import sys

from cluster_node.base.errors import RefusedError
from cluster_node.base.reporter import report
from cluster_node.memcached.client import session
from cluster_node.memcached.settings import Settings, read_settings

METRICS = {  # maps each metric to its statistic (protocol.txt, "General-purpose statistics")
    "clients": "curr_connections",
    "hits_total": "get_hits",
    "misses_total": "get_misses",
    "evicted_keys_total": "evictions",
    "used_bytes": "bytes",
    "limit_bytes": "limit_maxbytes",
}


def main() -> None:
    """Write the metrics periodically."""
    report(sys.argv[2], int(sys.argv[1]), measure)


def measure() -> str:
    """Return the current metrics. The settings are read each time, because accounts change without a restart."""
    settings = read_settings()
    return text(settings.cache, statistics(settings))


def statistics(settings: Settings) -> dict[str, str]:
    """Return the statistics of the server; empty if it does not answer."""
    try:
        with session(settings) as client:
            return client.statistics()
    except (OSError, RefusedError):
        return {}


def text(cache: str, found: dict[str, str]) -> str:
    """Return the metrics in the Prometheus text format."""
    rows = {"up": int(bool(found))} | {name: found[key] for name, key in METRICS.items() if key in found}
    return "".join(f'cluster_memcached_{name}{{cache="{cache}"}} {value}\n' for name, value in rows.items())
