"""The members of the cluster: how this node starts, joins and leaves.

etcd refuses a membership change that could cost the majority, and any change for a few seconds after another one
(etcd's documentation, "Runtime reconfiguration").
"""

from collections.abc import Mapping, Sequence
from typing import Any

from cluster_node.base import data_unit
from cluster_node.base.files import read_json
from cluster_node.base.waiting import wait_for
from cluster_node.etcd import server
from cluster_node.etcd.client import SETTINGS, Client, EtcdError

Member = Mapping[str, Any]
CHANGE_SECONDS, COPY_SECONDS = 30.0, 1800.0
PERIOD = 0.5


def look() -> dict[str, Any]:
    """Return the state of this node, and whether it finds a cluster with a majority.

    The result has the keys:
        holds: Whether this node has the data of a member.
        votes: Whether this node works as a voting member.
        cluster: Whether any node reaches a majority.
        former: Whether the cluster has members that are not in the topology.
    """
    settings = read_json(SETTINGS)
    cluster = working_member(settings)
    if cluster is None:
        holds = server.has_data() and not server.INCOMPLETE.exists()
        return {"holds": holds, "votes": False, "cluster": False, "former": False}
    is_unfinished = server.FIRST_START.exists() or server.INCOMPLETE.exists()
    return {
        "holds": server.has_data() and bool(own_entry(cluster)),
        "votes": cluster.node == settings["node"] and not is_unfinished,
        "cluster": True,
        "former": bool(former_members(cluster)),
    }


def working_member(settings: Mapping[str, Any]) -> Client | None:
    """Return a client of a member that reaches a majority, preferably this node, or None if there is none."""
    for node in sorted(settings["addresses"], key=lambda name: name != settings["node"]):
        client = Client(settings, node)
        if client.has_quorum():
            return client
    return None


def log_in(settings: Mapping[str, Any]) -> Client:
    """Return a client that is logged in to a working member. Raises RefusedError if none appears in time."""
    why = "no node sees a majority of the cluster. Start the nodes that have its data"
    cluster = wait_for(lambda: working_member(settings), CHANGE_SECONDS, why, PERIOD)
    cluster.log_in()
    return cluster


def begin() -> None:
    """Start a new cluster together with all other nodes."""
    settings = read_json(SETTINGS)
    server.set_aside()
    server.FOLDER.mkdir(exist_ok=True)
    server.INCOMPLETE.touch()
    urls = {name: server.peer_url(address) for name, address in settings["addresses"].items()}
    server.start_first(settings, urls, "new")
    server.wait_for_majority(settings)
    server.FIRST_START.unlink()
    server.INCOMPLETE.unlink()


def start() -> None:
    """Start this member with its data, and wait until it votes."""
    settings = read_json(SETTINGS)
    data_unit.start(server.UNIT)
    server.wait_for_majority(settings)
    server.end_first_start(settings)
    server.INCOMPLETE.unlink(missing_ok=True)  # left by an interrupted `begin`; it marks the data as disposable


def withdraw() -> None:
    """Remove this node from the members. It lost its data, so it lacks writes that it acknowledged."""
    settings = read_json(SETTINGS)
    remove_one(settings, own_entry(log_in(settings)))


def join() -> dict[str, Any]:
    """Add this node to the cluster. If there are members that are not in the topology, it replaces one.

    In the result, `aside` is the path to which old data was moved, or "" if there was none.
    """
    settings = read_json(SETTINGS)
    aside = server.set_aside()
    remove_one(settings, former_members(log_in(settings)))
    url = server.peer_url(settings["addresses"][settings["node"]])
    added = change(settings, "add", [{"peerURLs": [url]}])
    urls = {member.get("name") or settings["node"]: member["peerURLs"][0] for member in added["members"]}
    server.start_first(settings, urls, "existing")
    server.wait_for_majority(settings, COPY_SECONDS)
    server.end_first_start(settings)
    return {"aside": aside}


def trim() -> dict[str, Any]:
    """Remove the members that are not in the topology, and return their names."""
    settings, removed = read_json(SETTINGS), []
    while former := former_members(log_in(settings)):
        removed.append(remove_one(settings, former))
    return {"removed": removed}


def members(cluster: Client) -> list[Member]:
    """Return all members."""
    listed: list[Member] = cluster.call("cluster/member/list")["members"]
    return listed


def own_entry(cluster: Client) -> list[Member]:
    """Return a list with this node's member entry, or an empty list if this node is not a member."""
    url = server.peer_url(cluster.settings["addresses"][cluster.settings["node"]])
    return [member for member in members(cluster) if url in member["peerURLs"]]


def former_members(cluster: Client) -> list[Member]:
    """Return the members that are not in the topology."""
    wanted = {server.peer_url(address) for address in cluster.settings["addresses"].values()}
    return [member for member in members(cluster) if not wanted & set(member["peerURLs"])]


def remove_one(settings: Mapping[str, Any], unwanted: Sequence[Member]) -> str:
    """Remove one of the unwanted members, and return its name, or "" if there are none.

    The unwanted members are tried in turn: while some members are down, etcd can refuse to remove a running one.
    """
    if not unwanted:
        return ""
    left = change(settings, "remove", [{"ID": member["ID"]} for member in unwanted])["members"]
    gone = next(member for member in unwanted if member["ID"] not in {each["ID"] for each in left})
    return str(gone.get("name", "a member that never started"))


def change(settings: Mapping[str, Any], what: str, choices: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Try the alternative changes in `choices` until etcd accepts one, and return its answer.

    Raises RefusedError if none is accepted. A change that gets no answer is not repeated, because it may have been
    made; the next run continues from there.
    """
    refusals: list[str] = []

    def accepted() -> dict[str, Any] | None:
        cluster = log_in(settings)
        for fields in choices:
            try:
                return cluster.call(f"cluster/member/{what}", CHANGE_SECONDS, **fields)
            except EtcdError as error:
                if error.code < 0:
                    raise
                refusals.append(str(error))
        return None

    return wait_for(accepted, CHANGE_SECONDS, lambda: refusals[-1], PERIOD)
