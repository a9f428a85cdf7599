"""Change the connection limit of running database servers, even if they have no free connection."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes.collect import collect_all
from cluster_cli.nodes.monitoring import failure_reason
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.sql import CLIENT_COMMANDS

ATTEMPTS = 100  # clients that are being refused hold the connection that is reserved for root


def set_running_limit(workspace: Workspace, name: str, limit: int) -> None:
    """Set `max_connections` on all servers of a database, until they restart. Raises ClusterError if one fails."""
    database = workspace.topology.databases[name]
    statement = f"{CLIENT_COMMANDS[database.engine]} -e 'SET GLOBAL max_connections = {limit}'"
    command = f"(for _ in $(seq {ATTEMPTS}); do {statement} && exit; sleep 0.05; done; exit 1)"
    for node, outcomes in collect_all((workspace.host(node), {"set": command}) for node in database.nodes).items():
        if outcomes["set"].rc:
            message, why = f"max_connections cannot be set to {limit}", failure_reason(outcomes["set"])
            raise ClusterError(message, where=node, why=why, hint="see: cluster status")
