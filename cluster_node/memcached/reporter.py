"""Write Memcached's metrics to a file that node_exporter reads.

Usage: memcached-reporter FILE
"""

import sys

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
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
    """Write the metrics once."""
    settings = read_settings()
    write_atomically(sys.argv[1], format_metrics(settings.cache, read_statistics(settings)), durable=False)


def read_statistics(settings: Settings) -> dict[str, str]:
    """Return the server's statistics, or an empty dictionary if the server does not respond."""
    try:
        with session(settings) as client:
            return client.statistics()
    except (OSError, RefusedError):
        return {}


def format_metrics(cache: str, stats: dict[str, str]) -> str:
    """Return the metrics in the Prometheus text format."""
    rows = {"up": int(bool(stats))} | {name: stats[key] for name, key in METRICS.items() if key in stats}
    return "".join(f'cluster_memcached_{name}{{cache="{cache}"}} {value}\n' for name, value in rows.items())
