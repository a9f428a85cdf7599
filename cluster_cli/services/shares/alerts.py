"""Alerts about shares, which are GlusterFS volumes. A brick is one node's copy of a volume."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about bricks that are down, files that differ between bricks, and missing mounts."""
    if not topology.shares:
        return
    urgent = urgent_seconds(monitoring)
    yield Alert(
        "ShareCopyDown",
        "cluster_share_copy_up == 0",
        "critical",
        "the brick of share <share> on <instance> is down",
        urgent,
    )
    yield Alert(
        "ShareNotMounted",
        "cluster_share_mounted == 0",
        "critical",
        "share <share> is not mounted on <instance>",
        urgent,
    )
    yield Alert(
        "ShareNotHealed",
        "cluster_share_unhealed_files > 0",
        "warning",
        "<value> files of share <share> have changes on <instance> that another brick lacks",
        NON_URGENT_FACTOR * urgent,
    )
