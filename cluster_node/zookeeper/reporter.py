"""Write this member's metrics to a file that node_exporter reads. Usage: zookeeper-reporter FILE."""

import sys
from collections.abc import Iterator, Mapping

from cluster_node.base.metrics import Sample, write_samples
from cluster_node.zookeeper.client import ZooKeeperError, read_statistics
from cluster_node.zookeeper.server import settings_of_node

METRICS = {  # maps each metric to its name in ZooKeeper's statistics
    "keys": "zk_znode_count",
    "data_bytes": "zk_approximate_data_size",
    "connections": "zk_num_alive_connections",
    "waiting_requests": "zk_outstanding_requests",
    "latency_milliseconds": "zk_avg_latency",
}
KEY_BYTES = 400  # memory that a key needs besides its name and value


def main() -> None:
    """Write the metrics once."""
    settings = settings_of_node()
    try:
        stats = read_statistics(settings, settings["node"])
    except ZooKeeperError:
        stats = {}
    write_samples(
        sys.argv[1], "cluster_zookeeper", samples(settings["service"], settings["memory_megabytes"], stats)
    )


def samples(service: str, memory_megabytes: int, stats: Mapping[str, str]) -> Iterator[Sample]:
    """Return the metrics. `memory_megabytes` is the server's heap size."""
    state = stats.get("zk_server_state")
    rows: dict[str, object] = {"majority": int(state is not None), "leader": int(state == "leader")}
    rows |= {name: stats[key] for name, key in METRICS.items() if key in stats}
    if state:
        used = int(stats["zk_approximate_data_size"]) + KEY_BYTES * int(stats["zk_znode_count"])
        # Only half of the heap is meant for the data. The other half is needed for handling requests.
        rows["memory_share"] = round(used / (memory_megabytes * 2**20 / 2), 4)
    return ((name, {"service": service}, value) for name, value in rows.items())
