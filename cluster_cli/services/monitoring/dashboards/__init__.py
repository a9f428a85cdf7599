"""Define the dashboards that are not about one service, one per module."""

from cluster_cli.services.monitoring.dashboards.clients import CLIENTS
from cluster_cli.services.monitoring.dashboards.nodes import NODES
from cluster_cli.services.monitoring.dashboards.overview import OVERVIEW
from cluster_cli.services.monitoring.dashboards.watchers import WATCHERS

DASHBOARDS = (OVERVIEW, NODES, CLIENTS, WATCHERS)
