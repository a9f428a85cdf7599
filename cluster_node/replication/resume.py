"""Resume replication after the server has started."""

from typing import Any

from cluster_node.replication import paths, service
from cluster_node.replication.engines import engine

CONNECT_SECONDS = 60


def resume() -> dict[str, Any]:
    """Start replication if it is stopped. Do nothing while the node is on hold, or being promoted or restored."""
    server = service.wait_for_connection(CONNECT_SECONDS)
    status = engine().replica_status(server)
    if status is None or "Yes" in (status.io, status.sql) or paths.is_held() or paths.is_replication_blocked():
        return {}
    return engine().resume(server, status)
