"""Report the state of this etcd member."""

from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.etcd.client import SETTINGS, Client

MB = 1_000_000


def member_status() -> dict[str, Any]:
    """Return this member's state (leader, follower or without majority), its size, and whether it is full.

    If one member is full, the cluster refuses writes until that member is defragmented.
    """
    settings = read_json(SETTINGS)
    client = Client(settings, settings["node"])
    state = "follower" if client.has_quorum() else "without a majority"
    if state == "follower" and client.is_leader():
        state = "leader"
    response = client.call("maintenance/status")
    full = any("NOSPACE" in text for text in response.get("errors", ()))
    return {"state": state, "megabytes": round(int(response.get("dbSize", 0)) / MB), "full": full}


def check_healthy() -> None:
    """Raise RefusedError unless this member is a voting member and has a majority."""
    settings = read_json(SETTINGS)
    if not Client(settings, settings["node"]).has_quorum():
        raise RefusedError("this member has no majority")


def check_leader() -> None:
    """Raise RefusedError unless this member is the leader. A rolling restart uses this to restart it last."""
    if member_status()["state"] != "leader":
        raise RefusedError("this member is not the leader")
