"""The state of this member."""

from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.zookeeper import server
from cluster_node.zookeeper.client import statistics

MB = 1_000_000


def status() -> dict[str, Any]:
    """Return whether this member leads, follows or has no majority, and the size of its data."""
    settings = server.settings_of_node()
    found = statistics(settings, settings["node"])
    size = int(found.get("zk_approximate_data_size", 0))
    return {"state": found.get("zk_server_state", "without a majority"), "megabytes": round(size / MB)}


def healthy() -> None:
    """Raise RefusedError unless this member has a majority."""
    settings = server.settings_of_node()
    if not server.works(settings, settings["node"]):
        raise RefusedError("this member has no majority")


def leads() -> None:
    """Raise RefusedError unless this member is the leader. A rolling restart uses this to take the leader last."""
    if status()["state"] != "leader":
        raise RefusedError("this member is not the leader")
