"""Upgrade MariaDB's system tables to the server's version, after a node received data from an older version."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace

SECONDS = 3600
# The command changes only the local server: its session bypasses Galera and the binary log. If there is nothing to
# do, it ends at once.
COMMAND = "mariadb-upgrade --skip-ssl"


def adapt(workspace: Workspace, node: str) -> None:
    """Adapt the system tables of a node. Raises ClusterError if that fails."""
    databases = (each for each in workspace.topology.databases.values() if each.engine == "mariadb")
    if not any(node in database.nodes for database in databases):
        return
    answer = ssh.run(workspace.host(node), COMMAND, timeout=SECONDS)
    if answer.rc:
        why = "\n         ".join((answer.out + answer.err).strip().splitlines()[-6:])
        what = f"{node}: the system tables of MariaDB were not upgraded"
        raise ClusterError(what, why=why, hint=f"on {node}, as root: {COMMAND}")
