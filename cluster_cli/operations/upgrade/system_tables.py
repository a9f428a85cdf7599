"""Upgrade MariaDB's system tables to the server's version, after a node got its data from an older server."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace

TIMEOUT_SECONDS = 3600
# The command changes only the local server: its session bypasses Galera and the binary log. If there is nothing to
# do, the command exits at once.
COMMAND = "mariadb-upgrade --skip-ssl"


def upgrade_system_tables(workspace: Workspace, node: str) -> None:
    """Upgrade the system tables if the node runs MariaDB. Raises ClusterError if that fails."""
    databases = (settings for settings in workspace.topology.databases.values() if settings.engine == "mariadb")
    if not any(node in database.nodes for database in databases):
        return
    result = ssh.run(workspace.host(node), COMMAND, timeout=TIMEOUT_SECONDS)
    if result.rc:
        reason = "\n         ".join((result.out + result.err).strip().splitlines()[-6:])
        message = f"{node}: MariaDB's system tables could not be upgraded"
        raise ClusterError(message, why=reason, hint=f"run as root on {node}: {COMMAND}")
