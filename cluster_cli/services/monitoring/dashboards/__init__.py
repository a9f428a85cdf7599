"""Define the Grafana dashboards, one per module. `make docs` writes them as JSON files into the role `grafana`."""

from cluster_cli.services.monitoring.dashboards.backups import BACKUPS
from cluster_cli.services.monitoring.dashboards.balancers import BALANCERS
from cluster_cli.services.monitoring.dashboards.clients import CLIENTS
from cluster_cli.services.monitoring.dashboards.databases import DATABASES
from cluster_cli.services.monitoring.dashboards.galera import GALERA
from cluster_cli.services.monitoring.dashboards.group_replication import GROUP_REPLICATION
from cluster_cli.services.monitoring.dashboards.haproxy import HAPROXY
from cluster_cli.services.monitoring.dashboards.nodes import NODES
from cluster_cli.services.monitoring.dashboards.overview import OVERVIEW
from cluster_cli.services.monitoring.dashboards.panel import Dashboard
from cluster_cli.services.monitoring.dashboards.parts import optional_parts
from cluster_cli.services.monitoring.dashboards.replication import REPLICATION
from cluster_cli.services.monitoring.dashboards.watchers import WATCHERS
from cluster_cli.topology.model import Topology

DASHBOARDS: tuple[Dashboard, ...] = (
    OVERVIEW,
    NODES,
    CLIENTS,
    BALANCERS,
    HAPROXY,
    DATABASES,
    GALERA,
    GROUP_REPLICATION,
    REPLICATION,
    BACKUPS,
    WATCHERS,
)


def dashboards(topology: Topology) -> tuple[Dashboard, ...]:
    """Return the dashboards that a cluster needs."""
    present = optional_parts(topology)
    return tuple(
        dashboard
        for dashboard in DASHBOARDS
        if dashboard.required_part is None or dashboard.required_part in present
    )
