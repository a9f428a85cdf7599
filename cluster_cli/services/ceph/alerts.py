"""Define the alerts about Ceph. Each monitor reports the whole cluster."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_node.ceph.tools import METRIC

FULL_RATIO = 0.75  # Ceph refuses writes when one disk is 95 % full, and needs room to replace a lost one


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about the quorum, the data, the disks, the space, and Ceph's other health checks."""
    if not topology.ceph:
        return
    soon = urgent_seconds(monitoring)
    later = NON_URGENT_FACTOR * soon
    summary = "Ceph's monitors have no quorum, so its clients wait"
    yield Alert("CephNoQuorum", f"max({METRIC}_has_quorum) == 0", "critical", summary, soon)
    inactive, summary = f'max({METRIC}_placement_groups{{state="inactive"}}) > 0', "<value> placement groups"
    yield Alert("CephDataUnavailable", inactive, "critical", f"{summary} of Ceph cannot be read or written", later)
    down = f"min by (osd, node) ({METRIC}_osd_up) == 0"
    yield Alert("CephDiskDown", down, "warning", "osd.<osd> on <node> is down", soon)
    full, summary = f"max by (osd, node) ({METRIC}_osd_used_ratio) > {FULL_RATIO}", "osd.<osd> on <node>"
    yield Alert("CephAlmostFull", full, "warning", f"{summary} is more than three quarters full", later)
    checks = f'max by (check) ({METRIC}_check{{check!~"OSD_DOWN|OSD_HOST_DOWN|OSD_FLAGS|PG_AVAILABILITY"}})'
    yield Alert("CephUnhealthy", checks, "warning", "Ceph reports <check>", later)
