"""Upgrade MariaDB's system tables to the server's version, after a node got its data from an older server."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.upgrade.activity import Activity, Report, run_while_active
from cluster_cli.render.workspace import Workspace

PATIENCE_SECONDS = 3600  # how long the server may read and write nothing; the command checks every table
# The command changes only the local server: its session bypasses Galera and the binary log. If there is nothing to
# do, the command exits at once.
COMMAND = "mariadb-upgrade --skip-ssl"


def upgrade_system_tables(workspace: Workspace, node: str, report: Report) -> None:
    """Upgrade the system tables if the node runs MariaDB. Raises ClusterError if that fails."""
    databases = (settings for settings in workspace.topology.databases.values() if settings.engine == "mariadb")
    if not any(node in database.nodes for database in databases):
        return
    activity = Activity(workspace.host(node), ["mariadb"])
    result = run_while_active(activity, COMMAND, PATIENCE_SECONDS, lambda text: report(f"checking tables: {text}"))
    if result.rc:
        reason = "\n         ".join((result.out + result.err).strip().splitlines()[-6:])
        message = f"{node}: MariaDB's system tables could not be upgraded"
        raise ClusterError(message, why=reason, hint=f"run as root on {node}: {COMMAND}")
