"""Manage this node's membership: start a new cluster, join an existing cluster, or leave it.

etcd refuses a membership change that could cost the cluster its majority. After each change, etcd also refuses
further changes for a few seconds (etcd's documentation, "Runtime reconfiguration").
"""

from collections.abc import Mapping, Sequence
from typing import Any

from cluster_node.base import data_unit, removed_service
from cluster_node.base.files import read_json
from cluster_node.base.waiting import wait_for
from cluster_node.etcd import server
from cluster_node.etcd.client import SETTINGS, Client, EtcdError

Member = Mapping[str, Any]
CHANGE_TIMEOUT, COPY_TIMEOUT = 30.0, 1800.0  # the second applies while a copy makes no progress
POLL_INTERVAL = 0.5


def inspect_node() -> dict[str, Any]:
    """Return the state of this node, and whether a cluster with a majority is running.

    The result has the keys:
        holds: Whether this node has the data of a member.
        votes: Whether this node is a healthy voting member.
        cluster: Whether any node reaches a majority.
        former: Whether the cluster has members that are not in the topology.
        earlier: Only if no node reaches a majority: whether this node has data from before the service's removal.
    """
    settings = read_json(SETTINGS)
    cluster = find_healthy_member(settings)
    if cluster is None:
        has_member_data = server.has_data() and not server.INCOMPLETE_MARKER.exists()
        earlier = removed_service.has_data(server.DATA_DIR, settings["cluster"])
        return {"holds": has_member_data, "votes": False, "cluster": False, "former": False, "earlier": earlier}
    is_unfinished = server.FIRST_START_FILE.exists() or server.INCOMPLETE_MARKER.exists()
    return {
        "holds": server.has_data() and bool(own_entry(cluster)),
        "votes": cluster.node == settings["node"] and not is_unfinished,
        "cluster": True,
        "former": bool(former_members(cluster)),
    }


def find_healthy_member(settings: Mapping[str, Any]) -> Client | None:
    """Return a client for a member that reaches a majority, preferably this node, or None if no member does."""
    for node in sorted(settings["addresses"], key=lambda name: name != settings["node"]):
        client = Client(settings, node)
        if client.has_quorum():
            return client
    return None


def log_in(settings: Mapping[str, Any]) -> Client:
    """Return a client that is logged in to a healthy member. Raises RefusedError if none is found in time."""
    cluster = wait_for(lambda: find_healthy_member(settings), CHANGE_TIMEOUT, data_unit.NO_MAJORITY, POLL_INTERVAL)
    cluster.log_in()
    return cluster


def start_new_cluster() -> None:
    """Start a new cluster together with all other nodes."""
    settings = read_json(SETTINGS)
    server.set_aside()
    server.FOLDER.mkdir(exist_ok=True)
    server.INCOMPLETE_MARKER.touch()
    urls = {name: server.peer_url(settings, name) for name in settings["addresses"]}
    server.start_without_data(settings, urls, "new")
    server.wait_for_majority(settings)
    server.FIRST_START_FILE.unlink()
    server.INCOMPLETE_MARKER.unlink()


def start() -> None:
    """Start this member with its data, and wait until it is a voting member."""
    settings = read_json(SETTINGS)
    data_unit.start(server.UNIT)
    server.wait_for_majority(settings)
    server.finish_first_start(settings)
    # An interrupted `start_new_cluster` leaves this marker file behind. The marker says that the data can be
    # discarded, which is no longer true.
    server.INCOMPLETE_MARKER.unlink(missing_ok=True)


def withdraw() -> None:
    """Remove this node from the member list after the node has lost its data.

    The node must not remain a member, because it no longer has the writes that it acknowledged.
    """
    settings = read_json(SETTINGS)
    remove_one_member(settings, own_entry(log_in(settings)))


def join() -> dict[str, Any]:
    """Add this node to the cluster. If some members are not in the topology, this node replaces one of them.

    In the result, `aside` is the path to which old data was moved, or "" if there was none. The next step
    is `finish_join`.
    """
    settings = read_json(SETTINGS)
    old_data_path = server.set_aside()
    remove_one_member(settings, former_members(log_in(settings)))
    url = server.peer_url(settings, settings["node"])
    added = change_membership(settings, "add", [{"peerURLs": [url]}])
    urls = {member.get("name") or settings["node"]: member["peerURLs"][0] for member in added["members"]}
    server.start_without_data(settings, urls, "existing")
    return {"aside": old_data_path}


def finish_join() -> None:
    """Wait until this new member has copied the data, and give it its quota."""
    settings = read_json(SETTINGS)
    server.wait_for_majority(settings, COPY_TIMEOUT)
    server.finish_first_start(settings)


def remove_former_members() -> dict[str, Any]:
    """Remove the members that are not in the topology, and return their names."""
    settings, removed = read_json(SETTINGS), []
    while former := former_members(log_in(settings)):
        removed.append(remove_one_member(settings, former))
    return {"removed": removed}


def list_members(cluster: Client) -> list[Member]:
    """Return all members."""
    listed: list[Member] = cluster.call("cluster/member/list")["members"]
    return listed


def own_entry(cluster: Client) -> list[Member]:
    """Return a list with this node's member entry, or an empty list if this node is not a member."""
    url = server.peer_url(cluster.settings, cluster.settings["node"])
    return [member for member in list_members(cluster) if url in member["peerURLs"]]


def former_members(cluster: Client) -> list[Member]:
    """Return the members that are not in the topology."""
    expected_urls = {server.peer_url(cluster.settings, name) for name in cluster.settings["addresses"]}
    return [member for member in list_members(cluster) if not expected_urls & set(member["peerURLs"])]


def remove_one_member(settings: Mapping[str, Any], unwanted: Sequence[Member]) -> str:
    """Remove one of the unwanted members, and return its name. If `unwanted` is empty, return "".

    The unwanted members are tried one by one, because etcd can refuse to remove a running member while other
    members are down.
    """
    if not unwanted:
        return ""
    remaining = change_membership(settings, "remove", [{"ID": member["ID"]} for member in unwanted])["members"]
    removed = next(member for member in unwanted if member["ID"] not in {entry["ID"] for entry in remaining})
    return str(removed.get("name", "a member that never started"))


def change_membership(
    settings: Mapping[str, Any], action: str, choices: Sequence[Mapping[str, Any]]
) -> dict[str, Any]:
    """Try the alternative changes in `choices` until etcd accepts one, and return etcd's response.

    Raises RefusedError if none is accepted. If a request gets no response, it is not repeated, because etcd may
    already have made the change. The error is raised instead, and the next run of this program continues from the
    state that it finds.
    """
    refusals: list[str] = []

    def try_changes() -> dict[str, Any] | None:
        cluster = log_in(settings)
        for fields in choices:
            try:
                return cluster.call(f"cluster/member/{action}", CHANGE_TIMEOUT, **fields)
            except EtcdError as error:
                if error.code < 0:
                    raise
                refusals.append(str(error))
        return None

    return wait_for(try_changes, CHANGE_TIMEOUT, lambda: refusals[-1], POLL_INTERVAL)
