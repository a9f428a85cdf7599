"""The account with which nodes replicate from each other."""

import time

from cluster_node.replication import service, two_sites
from cluster_node.replication.connections import RECONNECT_SECONDS
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings
from cluster_node.replication.state import node_state
from cluster_node.replication.writes import promote


def update_account() -> dict[str, str]:
    """Give the account its current passwords and privileges.

    In MySQL, an account change that waits for a replica's acknowledgement blocks all logins, including those of
    replicas. A primary without replicas is therefore made read-only while the account is changed.
    """
    settings = read_settings()
    statements = list(engine().account_statements(service.connect(), settings))
    if not statements:
        return {}
    stopped = stop_writes_without_replicas()
    server = service.connect()
    if two_sites.follows_other_site(server):  # its replicas get the change from the other site
        server.execute("SET SESSION sql_log_bin = 0")
    closed = server.value("SELECT @@read_only")
    if closed:
        server.execute(engine().let_root_write)
    for sql, *values in statements:
        server.execute(sql, *values)
    if closed:
        server.execute(engine().close)
    if stopped:
        promote()
    return {}


def stop_writes_without_replicas() -> bool:
    """If this node is a primary without replicas, restart its server read-only. Return whether it was restarted.

    Without the restart, its commits would wait forever for an acknowledgement, and would block other statements.
    The restart does no further harm, because the clients of those commits were getting no answer anyway.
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
    """Return whether the node takes writes that no replica acknowledges."""
    state = node_state()
    is_primary = state.get("site_primary") or (state.get("master") and not state["read_only"])
    return bool(is_primary and not state["clients"])
