"""Report and check the state of this member."""

from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.zookeeper import server
from cluster_node.zookeeper.client import read_statistics

MB = 1_000_000


def status() -> dict[str, Any]:
    """Return this member's state (leader, follower or without a majority) and the size of its data."""
    settings = server.settings_of_node()
    stats = read_statistics(settings, settings["node"])
    size = int(stats.get("zk_approximate_data_size", 0))
    return {"state": stats.get("zk_server_state", "without a majority"), "megabytes": round(size / MB)}


def check_health() -> None:
    """Raise RefusedError unless this member reaches a majority."""
    settings = server.settings_of_node()
    if not server.has_majority(settings, settings["node"]):
        raise RefusedError("this member cannot reach a majority")


def check_is_leader() -> None:
    """Raise RefusedError unless this member is the leader. This lets a rolling restart handle the leader last."""
    if status()["state"] != "leader":
        raise RefusedError("this member is not the leader")
