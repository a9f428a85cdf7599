"""The members of the ensemble: how this node starts, joins and leaves."""

import socket
import time
from collections.abc import Mapping
from typing import Any

from cluster_node.base import data_unit
from cluster_node.base.errors import RefusedError
from cluster_node.zookeeper import ensemble, server
from cluster_node.zookeeper.client import ELECTION_PORT, NO_RIGHT, ROOT, SECONDS, Client, ZooKeeperError

CHANGE_SECONDS, COPY_SECONDS, PERIOD = 30.0, 1800.0, 0.5
LEAST_MEMBERS = 2  # so that each write is on two nodes


def look() -> dict[str, Any]:
    """Return the state of this node, and whether it finds an ensemble with a majority.

    The result has the keys:
        holds: Whether this node has the data of a member.
        votes: Whether this node works as a voting member.
        cluster: Whether any node reaches a majority.
        former: Whether the ensemble has members that are not in the topology.
    """
    settings = server.settings_of_node()
    node = working_node(settings)
    if not node:
        holds = server.has_data() and not server.INCOMPLETE.exists()
        return {"holds": holds, "votes": False, "cluster": False, "former": False}
    with Client(settings, node) as cluster:
        members = ensemble.read(cluster)
    # After an interrupted `join`, the address is still listed under the node's old number.
    belongs = members.get(server.own_number()) == settings["addresses"][settings["node"]]
    is_unfinished = server.FIRST_START.exists() or server.INCOMPLETE.exists()
    return {
        "holds": server.has_data() and belongs,
        "votes": node == settings["node"] and belongs and not is_unfinished,
        "cluster": True,
        "former": bool(former(settings, members)),
    }


def working_node(settings: Mapping[str, Any]) -> str:
    """Return a node that reaches a majority, preferably this node, or "" if there is none."""
    nodes = sorted(settings["addresses"], key=lambda name: name != settings["node"])
    return next((node for node in nodes if server.works(settings, node)), "")


def log_in(settings: Mapping[str, Any]) -> Client:
    """Return a root session with a working member. Raises RefusedError if none appears in time."""
    deadline = time.monotonic() + CHANGE_SECONDS
    while True:
        try:
            if node := working_node(settings):
                cluster = Client(settings, node, CHANGE_SECONDS)
                cluster.log_in(ROOT, settings["password"])
                return cluster
        except ZooKeeperError:  # for example because the leader has just changed
            if time.monotonic() > deadline:
                raise
        if time.monotonic() > deadline:
            raise RefusedError("no node sees a majority of the ensemble. Start the nodes that have its data")
        time.sleep(PERIOD)


def begin() -> None:
    """Start a new ensemble together with all other nodes."""
    settings = server.settings_of_node()
    server.set_aside()
    server.FOLDER.mkdir(exist_ok=True)
    server.INCOMPLETE.touch()
    server.start_first(*new_members(settings))
    server.wait_for_majority(settings)
    server.FIRST_START.unlink()
    server.INCOMPLETE.unlink()


def start() -> None:
    """Start this member with its data, and wait until it has a majority."""
    settings = server.settings_of_node()
    data_unit.start(server.UNIT)
    server.wait_for_majority(settings)
    server.FIRST_START.unlink(missing_ok=True)
    server.INCOMPLETE.unlink(missing_ok=True)  # left by an interrupted `begin`; it marks the data as disposable


def join() -> dict[str, Any]:
    """Add this node to the ensemble once it has received all data.

    It replaces a member that is not in the topology, if there is one. The node starts without data, so it always
    gets a new member number. Under an old number, the others would assume that it still has its earlier writes.

    In the result, `aside` is the path to which old data was moved, or "" if there was none.
    """
    settings = server.settings_of_node()
    aside, address = server.set_aside(), settings["addresses"][settings["node"]]
    with log_in(settings) as cluster:
        members = ensemble.read(cluster)
    number = ensemble.new_number(members)
    members = remove_unreachable(settings, members)
    others = {each: members[each] for each in members if members[each] != address}
    server.start_first(number, {**others, number: address})
    server.wait_for_majority(settings, COPY_SECONDS)
    leaving = sorted(members.keys() - others.keys()) or former(settings, members)[:1]
    change(settings, {number: address}, leaving)
    server.FIRST_START.unlink()
    return {"aside": aside}


def remove_unreachable(settings: Mapping[str, Any], members: ensemble.Members) -> dict[int, str]:
    """Remove former members that this node cannot reach, and return the remaining members.

    A machine that was removed from the topology can still run as a member, but its firewall does not admit nodes
    that were added later. While it is the leader, no new node can join.
    """
    leaving = [number for number in former(settings, members) if not accepts_members(members[number])]
    leaving = leaving[: len(members) - LEAST_MEMBERS]
    if leaving:
        change(settings, {}, leaving)
    return {number: address for number, address in members.items() if number not in leaving}


def accepts_members(address: str) -> bool:
    """Return whether this node can connect to the election port of a member."""
    try:
        socket.create_connection((address, ELECTION_PORT), SECONDS).close()
    except OSError:
        return False
    return True


def trim() -> dict[str, Any]:
    """Remove the members that are not in the topology, and return their addresses."""
    settings = server.settings_of_node()
    with log_in(settings) as cluster:
        members = ensemble.read(cluster)
    leaving = former(settings, members)
    change(settings, {}, leaving)
    return {"removed": [members[number] for number in leaving]}


def new_members(settings: Mapping[str, Any]) -> tuple[int, ensemble.Members]:
    """Return the number of this node in a new ensemble, and all its members."""
    members = dict(enumerate(settings["addresses"].values(), start=1))
    return list(settings["addresses"]).index(settings["node"]) + 1, members


def former(settings: Mapping[str, Any], members: ensemble.Members) -> list[int]:
    """Return the numbers of the members that are not in the topology."""
    return [number for number in members if members[number] not in settings["addresses"].values()]


def change(settings: Mapping[str, Any], joining: ensemble.Members, leaving: list[int]) -> None:
    """Add and remove members in one step. Retry until the change is visible. Raises ZooKeeperError."""
    deadline = time.monotonic() + CHANGE_SECONDS
    while True:
        try:
            with log_in(settings) as cluster:
                members = ensemble.read(cluster)
                wanted = {number: members[number] for number in members if number not in leaving} | dict(joining)
                if wanted == members:
                    return
                ensemble.replace(cluster, wanted)
        except ZooKeeperError as error:
            if error.code == NO_RIGHT or time.monotonic() > deadline:
                raise
            time.sleep(PERIOD)
