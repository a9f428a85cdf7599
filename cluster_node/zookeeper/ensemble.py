"""The members, as ZooKeeper stores them ("ZooKeeper Dynamic Reconfiguration")."""

import re
from collections.abc import Mapping

from cluster_node.zookeeper.client import ELECTION_PORT, PEER_PORT, RECONFIGURE, Client

Members = Mapping[int, str]  # addresses by number
KEY = "/zookeeper/config"
MOST = 254  # the highest member number; it is limited because it becomes one byte of each session id
LINE = re.compile(r"^server\.(\d+)=([^:]+):", re.MULTILINE)
ANY_VERSION = b"\xff" * 8


def parsed(text: str) -> dict[int, str]:
    """Return the members in a configuration."""
    return {int(number): address for number, address in LINE.findall(text)}


def text_of(members: Members) -> str:
    """Return the configuration with these members."""
    ports = f"{PEER_PORT}:{ELECTION_PORT}"
    return "".join(f"server.{number}={members[number]}:{ports}:participant\n" for number in sorted(members))


def read(cluster: Client) -> dict[int, str]:
    """Return the current members."""
    return parsed(cluster.get(KEY)[0].decode())


def replace(cluster: Client, members: Members) -> None:
    """Change the members in one step. A majority of the old members and a majority of the new ones must agree.

    Raises ZooKeeperError. If the leader leaves, the answer can be lost.
    """
    cluster.call(RECONFIGURE, None, None, text_of(members), ANY_VERSION)


def new_number(members: Members) -> int:
    """Return a free member number. Prefer one that was never used, as a former member could still be running."""
    highest = max(members)
    return highest + 1 if highest < MOST else min(set(range(1, MOST)) - members.keys())
