"""Print, as JSON, which cache this node already runs. The arguments are the nodes of the topology.

The output has the keys:
    cache: The name of the cache, or "" if the node runs none.
    unknown: The cache's nodes that are not in the topology, but whose server or Sentinel answers.
    passwords: The SHA-256 digests of the passwords that the account `cluster` accepts.
"""

import json
import os
import socket
import sys
from pathlib import Path

FOLDER = Path("/etc/cluster/redis")
ENABLED = "/etc/systemd/system/multi-user.target.wants/cluster-{}.service"
SENTINEL_PORT, SECONDS = 26379, 1


def answers(address: str, port: int) -> bool:
    """Return whether a program listens on this port."""
    try:
        socket.create_connection((address, port), SECONDS).close()
    except OSError:
        return False
    return True


def passwords() -> "list[str]":
    """Return the password digests of the account `cluster` in the server's ACL file."""
    rows = map(str.split, (FOLDER / "server-users.acl").read_text(encoding="utf-8").splitlines())
    return [word[1:] for row in rows if row[:2] == ["user", "cluster"] for word in row if word[0] == "#"]


def main() -> None:
    """Print the answer."""
    known = sys.argv[1:]
    runs = any(map(os.path.lexists, map(ENABLED.format, ("cache", "sentinel"))))
    if not runs or not (FOLDER / "node.json").exists():
        print(json.dumps({"cache": "", "unknown": [], "passwords": []}))
        return
    row = json.loads((FOLDER / "node.json").read_text(encoding="utf-8"))
    ports = [(*each, row["port"]) for each in row["servers"].items()]
    ports += [(*each, SENTINEL_PORT) for each in row["sentinels"].items()]
    unknown = {node for node, address, port in ports if node not in known and answers(address, port)}
    print(json.dumps({"cache": row["cache"], "unknown": sorted(unknown), "passwords": passwords()}))
