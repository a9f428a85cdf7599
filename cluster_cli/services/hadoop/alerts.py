"""Define the alerts about Hadoop."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

METRIC = "cluster_hadoop"
TAKEOVER_SECONDS, COPY_SECONDS, FULL_PERCENT = 60, 1800, 85


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about the servers, the blocks and the free space."""
    if not (hadoop := topology.hadoop):
        return
    soon = urgent_seconds(monitoring)
    later = NON_URGENT_FACTOR * soon
    pairs = (server for server in ("namenode", "resourcemanager") if hadoop.servers[server])
    nobody = " or ".join(
        f'label_replace(absent({METRIC}_active{{server="{server}"}} == 1), "server", "{server}", "", "")'
        for server in pairs
    )
    yield Alert("HadoopNoActiveServer", nobody, "critical", "Hadoop has no active <server>", TAKEOVER_SECONDS)
    down = f"max by (server, node) ({METRIC}_server_up) == 0"
    yield Alert("HadoopServerDown", down, "warning", "Hadoop's <server> on <node> does not work", later)
    summary = "HDFS is in safe mode, and accepts no writes"
    yield Alert("HdfsSafeMode", f"max({METRIC}_safe_mode) == 1", "critical", summary, later)
    summary = "HDFS has no copy of <value> blocks"
    yield Alert("HdfsBlocksMissing", f"max({METRIC}_missing_blocks) > 0", "critical", summary, soon)
    summary = "<value> blocks of HDFS have too few copies"
    yield Alert("HdfsCopiesLacking", f"max({METRIC}_blocks_lacking_copies) > 0", "warning", summary, COPY_SECONDS)
    used = f"max(100 * {METRIC}_used_bytes / ({METRIC}_used_bytes + {METRIC}_free_bytes)) > {FULL_PERCENT}"
    yield Alert("HdfsFilling", used, "warning", "HDFS uses <value> % of its space", later)
