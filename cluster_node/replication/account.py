"""Maintain the replication account, with which the nodes log in to each other."""

import time

from cluster_node.replication import service, two_sites
from cluster_node.replication.connections import RECONNECT_SECONDS
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings
from cluster_node.replication.state import node_state
from cluster_node.replication.writes import promote


def update_account() -> dict[str, str]:
    """Give the replication account its current passwords and privileges.

    If this node is a primary without connected replicas, it is made read-only during the change, to avoid a
    deadlock. On a writable primary, the change would wait for a replica's acknowledgement. MySQL blocks all logins
    during that wait, so no replica would be able to connect and send the acknowledgement.
    """
    settings = read_settings()
    statements = list(engine().account_statements(service.connect(), settings))
    if not statements:
        return {}
    was_restarted = stop_writes_without_replicas()
    server = service.connect()
    # At the passive site, keep the change out of the binary log: the replicas get it from the other site anyway.
    if two_sites.follows_other_site(server):
        server.execute("SET SESSION sql_log_bin = 0")
    is_read_only = server.value("SELECT @@read_only")
    if is_read_only:
        server.execute(engine().let_root_write)
    for sql, *values in statements:
        server.execute(sql, *values)
    if is_read_only:
        server.execute(engine().close)
    if was_restarted:
        promote()
    return {}


def stop_writes_without_replicas() -> bool:
    """If this node is a primary without replicas, restart its server read-only. Return True after a restart.

    Without the restart, commits would wait forever for an acknowledgement, and would block other statements. The
    restart does no further harm, because the clients that sent those commits are not getting a reply anyway.
    """
    deadline = time.monotonic() + RECONNECT_SECONDS
    while is_primary_without_replicas():
        if time.monotonic() > deadline:
            service.kill()
            service.start()
            return True
        time.sleep(0.5)
    return False


def is_primary_without_replicas() -> bool:
    """Return whether this node is a primary, but has no connected replica to acknowledge its writes."""
    state = node_state()
    is_primary = state.get("site_primary") or (state.get("master") and not state["read_only"])
    return bool(is_primary and not state["clients"])
