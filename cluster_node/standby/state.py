"""The state of the copies, for `cluster status` and for Prometheus."""

from collections.abc import Mapping
from typing import Any

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.mariadb.replica import replica_status
from cluster_node.standby.server import connect, position
from cluster_node.standby.settings import Database, database, has_copy, is_held, path_of, read_settings

State = dict[str, Any]


def states() -> dict[str, State]:
    """Return the state of all copies by database (services/database/standby_status.py in cluster_cli)."""
    return {each["name"]: state(each) for each in read_settings()["databases"]}


def state(wanted: Database) -> State:
    """Return the state of one copy. In the result, `wanted` is the configured delay, and `why` is an error."""
    name = wanted["name"]
    stopped = {"running": False, "copied": has_copy(name), "held": is_held(name), "wanted": wanted["delay"]}
    try:
        with connect(name, seconds=5) as server:
            source, applied = replica_status(server), position(server)
    except pymysql.MySQLError as error:
        return {**stopped, "why": str(error.args[-1])}
    running = {**stopped, "running": True, "position": applied}
    if source is None:
        return {**running, "why": "it does not replicate yet"}
    names = {node["address"]: node["name"] for node in wanted["nodes"]}
    return {
        **running,
        "follows": names.get(source.host, source.host),
        "io": source.io,
        "sql": source.sql,
        "lag": None if source.lag is None else float(source.lag),
        "received": source.received,
        "delay": source.delay,
        "why": source.error[:300],
    }


def replicates(copy: Mapping[str, Any]) -> bool:
    """Return whether a copy's state shows that it receives changes, and applies them after its delay."""
    return bool(copy["running"] and copy.get("io") == copy.get("sql") == "Yes")


def check_health(name: str) -> State:
    """Raise RefusedError if a copy does not replicate, or has a wrong delay. A held copy only has to receive."""
    copy = state(database(read_settings(), name))
    if copy["held"] and copy.get("io") == "Yes":
        return {}
    if not replicates(copy):
        why = copy["why"] or "its source does not answer yet"
        raise RefusedError(f"the standby of {name} does not replicate: {why}")
    if copy["delay"] != copy["wanted"]:
        raise RefusedError(f"the standby of {name} has a delay of {copy['delay']} s, not {copy['wanted']} s")
    return {}


def write_metrics(copy: Mapping[str, Any], name: str) -> None:
    """Write the state of a copy for Prometheus. Role node_exporter adds it to its metrics."""
    labels = f'{{database="{name}"}}'
    lines = [f"cluster_standby_follows{labels} {int(replicates(copy))}"]
    if copy.get("lag") is not None:
        lines.append(f"cluster_standby_lag_seconds{labels} {copy['lag']:g}")
    write_atomically(path_of(name, "standby.prom"), "".join(f"{line}\n" for line in lines), 0o600)
