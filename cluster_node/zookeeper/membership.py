"""Start the ensemble, add this node to it, and remove former members."""

import socket
import time
from collections.abc import Mapping
from typing import Any

from cluster_node.base import data_unit, removed_service
from cluster_node.base.errors import RefusedError
from cluster_node.zookeeper import ensemble, server
from cluster_node.zookeeper.client import (
    ELECTION_PORT,
    NO_PERMISSION,
    ROOT,
    TIMEOUT_SECONDS,
    Client,
    ZooKeeperError,
)

CHANGE_SECONDS, COPY_SECONDS, PERIOD = 30.0, 1800.0, 0.5  # the second applies while a copy makes no progress
MIN_MEMBERS = 2  # the ensemble keeps at least two members, so that each write is stored on two nodes


def node_state() -> dict[str, Any]:
    """Return the state of this node, and whether it finds an ensemble with a majority.

    The result has the keys:
        holds: Whether this node has the data of a member.
        votes: Whether this node is a healthy voting member.
        cluster: Whether any node reaches a majority.
        former: Whether the ensemble has members that are not in the topology.
        earlier: Only if no node reaches a majority: whether this node has data from before the service's removal.
    """
    settings = server.settings_of_node()
    node = find_healthy_node(settings)
    if not node:
        has_member_data = server.has_data() and not server.INCOMPLETE.exists()
        earlier = removed_service.has_data(server.DATA, settings["service"])
        return {"holds": has_member_data, "votes": False, "cluster": False, "former": False, "earlier": earlier}
    with Client(settings, node) as client:
        members = ensemble.read(client)
    # After an interrupted `join`, the address is still listed under the node's old number.
    is_member = members.get(server.own_number()) == settings["addresses"][settings["node"]]
    is_unfinished = server.FIRST_START.exists() or server.INCOMPLETE.exists()
    return {
        "holds": server.has_data() and is_member,
        "votes": node == settings["node"] and is_member and not is_unfinished,
        "cluster": True,
        "former": bool(former_members(settings, members)),
    }


def find_healthy_node(settings: Mapping[str, Any]) -> str:
    """Return a node that reaches a majority, preferably this node, or "" if there is none."""
    nodes = sorted(settings["addresses"], key=lambda name: name != settings["node"])
    return next((node for node in nodes if server.has_majority(settings, node)), "")


def log_in(settings: Mapping[str, Any]) -> Client:
    """Connect to a healthy member, and log in as root. Raises RefusedError if no member is healthy in time."""
    deadline = time.monotonic() + CHANGE_SECONDS
    while True:
        try:
            if node := find_healthy_node(settings):
                client = Client(settings, node, CHANGE_SECONDS)
                client.log_in(ROOT, settings["password"])
                return client
        except ZooKeeperError:  # for example because the leader has just changed
            if time.monotonic() > deadline:
                raise
        if time.monotonic() > deadline:
            raise RefusedError(data_unit.NO_MAJORITY)
        time.sleep(PERIOD)


def create_ensemble() -> None:
    """Start a new ensemble together with all other nodes."""
    settings = server.settings_of_node()
    server.set_aside()
    server.FOLDER.mkdir(exist_ok=True)
    server.INCOMPLETE.touch()
    server.start_first(*initial_members(settings))
    server.wait_for_majority(settings)
    server.FIRST_START.unlink()
    server.INCOMPLETE.unlink()


def start() -> None:
    """Start this member with its data, and wait until it reaches a majority."""
    settings = server.settings_of_node()
    data_unit.start(server.UNIT)
    server.wait_for_majority(settings)
    server.FIRST_START.unlink(missing_ok=True)
    # An interrupted `create_ensemble` leaves INCOMPLETE behind. Remove it, or the data would count as disposable.
    server.INCOMPLETE.unlink(missing_ok=True)


def join() -> dict[str, Any]:
    """Start to copy all data to this node. `finish_join` then adds the node to the ensemble.

    If a member is not in the topology, this node replaces that member. This node always gets a new member number,
    because it starts without data. If it kept its old number, the other members would assume that it still has the
    writes that it stored earlier.

    The result's key "aside" holds the path to which old data was moved, or "" if there was none.
    """
    settings = server.settings_of_node()
    old_data_dir, address = server.set_aside(), settings["addresses"][settings["node"]]
    with log_in(settings) as client:
        members = ensemble.read(client)
    number = ensemble.new_number(members)
    members = remove_unreachable(settings, members)
    others = {member: members[member] for member in members if members[member] != address}
    server.start_first(number, {**others, number: address})
    return {"aside": old_data_dir}


def finish_join() -> None:
    """Wait until this node has copied the data. Then add it to the ensemble, in place of its old entry if any."""
    settings = server.settings_of_node()
    number, address = server.own_number(), settings["addresses"][settings["node"]]
    server.wait_for_majority(settings, COPY_SECONDS)
    with log_in(settings) as client:
        members = ensemble.read(client)
    old_entries = sorted(member for member in members if members[member] == address and member != number)
    change_members(settings, {number: address}, old_entries or former_members(settings, members)[:1])
    server.FIRST_START.unlink()


def remove_unreachable(settings: Mapping[str, Any], members: ensemble.Members) -> dict[int, str]:
    """Remove former members that this node cannot reach, and return the remaining members.

    A former member is a machine that was removed from the topology. It can still be running, and can even be the
    leader. But its firewall does not admit nodes that were added later, so it can prevent them from joining.
    """
    leaving = [
        number for number in former_members(settings, members) if not is_election_port_open(members[number])
    ]
    leaving = leaving[: len(members) - MIN_MEMBERS]
    if leaving:
        change_members(settings, {}, leaving)
    return {number: address for number, address in members.items() if number not in leaving}


def is_election_port_open(address: str) -> bool:
    """Return whether this node can connect to the election port of a member."""
    try:
        socket.create_connection((address, ELECTION_PORT), TIMEOUT_SECONDS).close()
    except OSError:
        return False
    return True


def remove_former_members() -> dict[str, Any]:
    """Remove the members that are not in the topology, and return their addresses."""
    settings = server.settings_of_node()
    with log_in(settings) as client:
        members = ensemble.read(client)
    leaving = former_members(settings, members)
    change_members(settings, {}, leaving)
    return {"removed": [members[number] for number in leaving]}


def initial_members(settings: Mapping[str, Any]) -> tuple[int, ensemble.Members]:
    """Return this node's member number in a new ensemble, and all members of that ensemble."""
    members = dict(enumerate(settings["addresses"].values(), start=1))
    return list(settings["addresses"]).index(settings["node"]) + 1, members


def former_members(settings: Mapping[str, Any], members: ensemble.Members) -> list[int]:
    """Return the numbers of the members that are not in the topology."""
    return [number for number in members if members[number] not in settings["addresses"].values()]


def change_members(settings: Mapping[str, Any], joining: ensemble.Members, leaving: list[int]) -> None:
    """Add and remove members in one step. Retry until the change is visible. Raises ZooKeeperError."""
    deadline = time.monotonic() + CHANGE_SECONDS
    while True:
        try:
            with log_in(settings) as client:
                members = ensemble.read(client)
                desired = {number: members[number] for number in members if number not in leaving} | dict(joining)
                if desired == members:
                    return
                ensemble.replace(client, desired)
        except ZooKeeperError as error:
            if error.code == NO_PERMISSION or time.monotonic() > deadline:
                raise
            time.sleep(PERIOD)
