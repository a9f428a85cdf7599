"""Write Memcached's metrics to a file that node_exporter reads.

Usage: memcached-reporter FILE
"""

import sys

from cluster_node.base.errors import RefusedError
from cluster_node.base.metrics import write_samples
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
    stats = read_statistics(settings)
    values = {"up": bool(stats)} | {name: stats.get(key) for name, key in METRICS.items()}
    samples = ((name, {"cache": settings.cache}, value) for name, value in values.items())
    write_samples(sys.argv[1], "cluster_memcached", samples)


def read_statistics(settings: Settings) -> dict[str, str]:
    """Return the server's statistics, or an empty dictionary if the server does not respond."""
    try:
        with session(settings) as client:
            return client.statistics()
    except (OSError, RefusedError):
        return {}
