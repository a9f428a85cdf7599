"""Define the dashboards of databases, one per module."""

from cluster_cli.services.database.dashboards.databases import DATABASES
from cluster_cli.services.database.dashboards.galera import GALERA
from cluster_cli.services.database.dashboards.group_replication import GROUP_REPLICATION
from cluster_cli.services.database.dashboards.replication import REPLICATION

DASHBOARDS = (DATABASES, GALERA, GROUP_REPLICATION, REPLICATION)
