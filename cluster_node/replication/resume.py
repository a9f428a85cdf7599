"""Resume replication after a start of the server."""

from typing import Any

from cluster_node.replication import paths, service
from cluster_node.replication.engines import engine

ANSWER_SECONDS = 60


def resume() -> dict[str, Any]:
    """Start replication, unless it already runs, or the node is on hold, being promoted or being restored."""
    server = service.wait_until_answers(ANSWER_SECONDS)
    status = engine().replica_status(server)
    if status is None or "Yes" in (status.io, status.sql) or paths.is_held() or paths.is_replication_blocked():
        return {}
    return engine().resume(server, status)
