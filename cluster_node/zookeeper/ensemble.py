"""Read and change the member list that ZooKeeper stores. See "ZooKeeper Dynamic Reconfiguration"."""

import re
from collections.abc import Mapping

from cluster_node.zookeeper.client import ELECTION_PORT, PEER_PORT, RECONFIGURE, Client

Members = Mapping[int, str]  # maps each member number to its address
CONFIG_KEY = "/zookeeper/config"
MAX_NUMBER = 254  # a member number must fit into one byte of each session ID
MEMBER_LINE = re.compile(r"^server\.(\d+)=([^:]+):", re.MULTILINE)
ANY_VERSION = b"\xff" * 8


def parse_members(text: str) -> dict[int, str]:
    """Return the members in a configuration."""
    return {int(number): address for number, address in MEMBER_LINE.findall(text)}


def format_members(members: Members) -> str:
    """Return the configuration with these members."""
    ports = f"{PEER_PORT}:{ELECTION_PORT}"
    return "".join(f"server.{number}={members[number]}:{ports}:participant\n" for number in sorted(members))


def read(client: Client) -> dict[int, str]:
    """Return the current members."""
    return parse_members(client.get(CONFIG_KEY)[0].decode())


def replace(client: Client, members: Members) -> None:
    """Replace the member list in one step. A majority of the old members and of the new members must agree.

    Raises ZooKeeperError. If the change removes the leader, the reply can be lost.
    """
    client.call(RECONFIGURE, None, None, format_members(members), ANY_VERSION)


def new_number(members: Members) -> int:
    """Return a free member number. Prefer a new number, because a former member could still be running."""
    highest = max(members)
    return highest + 1 if highest < MAX_NUMBER else min(set(range(1, MAX_NUMBER)) - members.keys())
