"""The state of this member."""

from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.etcd.client import SETTINGS, Client

MB = 1_000_000


def status() -> dict[str, Any]:
    """Return this member's state (leader, follower or without majority), its size, and whether it is full.

    If one member is full, the cluster refuses writes until that member is defragmented.
    """
    settings = read_json(SETTINGS)
    here = Client(settings, settings["node"])
    state = "follower" if here.has_quorum() else "without a majority"
    if state == "follower" and here.leads():
        state = "leader"
    found = here.call("maintenance/status")
    full = any("NOSPACE" in text for text in found.get("errors", ()))
    return {"state": state, "megabytes": round(int(found.get("dbSize", 0)) / MB), "full": full}


def healthy() -> None:
    """Raise RefusedError unless this member votes and has a majority."""
    settings = read_json(SETTINGS)
    if not Client(settings, settings["node"]).has_quorum():
        raise RefusedError("this member has no majority")


def leads() -> None:
    """Raise RefusedError unless this member is the leader. A rolling restart changes the leader last."""
    if status()["state"] != "leader":
        raise RefusedError("this member is not the leader")
