"""Report this node's state to the CLI and the role. See replication_node.NodeState in cluster_cli for the keys."""

import os
from typing import Any

import pymysql

from cluster_node.base.mysql import Server, error_message
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.base.site_primary import has_resigned
from cluster_node.replication import paths, service
from cluster_node.replication.connections import unknown_replicas
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

SYSTEM_SCHEMAS = {"information_schema", "mysql", "performance_schema", "sys"}
HEALTH_CHECK_LINK = "/etc/systemd/system/multi-user.target.wants/cluster-doorbell.service"


def node_state() -> dict[str, Any]:
    """Return the state of this node. If the server does not respond, the key `why` holds the error."""
    state: dict[str, Any] = {
        "running": False,
        "fenced": os.path.exists(engine().fence),
        "blank": paths.is_empty() or os.path.exists(paths.incomplete_copy_file()),
        "held": paths.is_held(),
        "has_health_check": os.path.lexists(HEALTH_CHECK_LINK),
    }
    try:
        return {**state, **server_state(service.connect(seconds=5)), "running": True}
    except pymysql.MySQLError as error:
        return {**state, "why": error_message(error)}


def server_state(server: Server) -> dict[str, Any]:
    """Return the state of a server that responds."""
    settings, source = read_settings(), engine().replica_status(server)
    state = engine().state(server)
    state["strangers"] = sorted({address for _, address in unknown_replicas(server, settings)})
    if source:
        return {**state, **replica_state(server, source)}
    if os.path.exists(paths.incomplete_copy_file()):
        return state
    databases = user_schemas(server)
    has_replication_account = server.rows("SELECT 1 FROM mysql.user WHERE user = %s", settings.user)
    return {
        **state,
        "site_primary": bool(settings.site and state["master"]) and not has_resigned(),
        "blank": not databases and engine().is_unused(server, settings),
        "foreign": bool(databases and not has_replication_account),
    }


def replica_state(server: Server, source: ReplicaStatus) -> dict[str, Any]:
    """Return the state of replication on a replica."""
    settings = read_settings()
    names = {address: name for name, address in settings.addresses.items()}
    return {
        "follows": names.get(source.host, source.host),
        "io": source.io,
        "sql": source.sql,
        "errno": source.errno,
        "error": source.error[:300],
        "lag": None if source.lag is None else float(source.lag),
        "received": source.received,
        "delay": source.delay,
        "stale_delay": source.delay != settings.delay and not paths.is_held(),
        "stale_password": engine().stored_password(server) not in (None, settings.passwords[0]),
    }


def user_schemas(server: Server) -> set[str]:
    """Return the schemas with user data.

    The schema `test`, which packages create, counts only if it has tables.
    """
    names = {row["Database"] for row in server.rows("SHOW DATABASES")} - SYSTEM_SCHEMAS
    test_tables_query = "SELECT 1 FROM information_schema.tables WHERE table_schema = 'test' LIMIT 1"
    return names if "test" in names and server.rows(test_tables_query) else names - {"test"}
