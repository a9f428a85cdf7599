"""Report the state of the copies (the standby's delayed replicas), for `cluster status` and for Prometheus."""

from collections.abc import Mapping
from typing import Any

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.metrics import write_samples
from cluster_node.mariadb.replica import replica_status
from cluster_node.standby.divergence import DIVERGED, has_diverged
from cluster_node.standby.server import connect, position
from cluster_node.standby.settings import (
    Database,
    database_path,
    database_settings,
    has_copy,
    is_held,
    read_settings,
)

State = dict[str, Any]


def copy_states() -> dict[str, State]:
    """Return the state of each copy by database name. cluster_cli/services/database/standby_status.py reads it."""
    return {config["name"]: copy_state(config) for config in read_settings()["databases"]}


def copy_state(config: Database) -> State:
    """Return the state of one copy. The key "wanted" holds the configured delay, and "why" holds the error."""
    name = config["name"]
    stopped = {"running": False, "copied": has_copy(name), "held": is_held(name), "wanted": config["delay"]}
    stopped["diverged"] = has_diverged(name)
    try:
        with connect(name, seconds=5) as server:
            source, applied = replica_status(server), position(server)
    except pymysql.MySQLError as error:
        return {**stopped, "why": str(error.args[-1])}
    running = {**stopped, "running": True, "position": applied}
    if source is None:
        return {**running, "why": "it does not replicate yet"}
    names = {node["address"]: node["name"] for node in config["nodes"]}
    return {
        **running,
        "follows": names.get(source.host, source.host),
        "io": source.io,
        "sql": source.sql,
        "lag": None if source.lag is None else float(source.lag),
        "received": source.received,
        "delay": source.delay,
        "why": DIVERGED if stopped["diverged"] else source.error[:300],
    }


def is_replicating(copy: Mapping[str, Any]) -> bool:
    """Return whether a copy's state shows that it receives changes, and applies them after its delay."""
    return bool(copy["running"] and not copy["diverged"] and copy.get("io") == copy.get("sql") == "Yes")


def check_health(name: str) -> State:
    """Raise RefusedError unless a copy replicates with the right delay.

    If an operator has stopped the copy from applying changes, the copy only has to receive them.
    """
    copy = copy_state(database_settings(read_settings(), name))
    if copy["held"] and copy.get("io") == "Yes":
        return {}
    if copy["diverged"]:
        raise RefusedError(f"the standby of {name} has stopped: {DIVERGED}. Next: cluster rejoin NODE {name}")
    if not is_replicating(copy):
        reason = copy["why"] or "its source does not answer yet"
        raise RefusedError(f"the standby of {name} does not replicate: {reason}")
    if copy["delay"] != copy["wanted"]:
        raise RefusedError(f"the standby of {name} has a delay of {copy['delay']} s, not {copy['wanted']} s")
    return {}


def write_metrics(copy: Mapping[str, Any], name: str) -> None:
    """Write the state of a copy for Prometheus. The role `node_exporter` exports this file."""
    values = {"follows": is_replicating(copy), "diverged": copy["diverged"], "lag_seconds": copy.get("lag")}
    samples = ((key, {"database": name}, value) for key, value in values.items())
    write_samples(database_path(name, "standby.prom"), "cluster_standby", samples)
