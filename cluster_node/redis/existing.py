"""Print, as JSON, which cache this node already runs. The arguments are the nodes of the topology.

The output has the keys:
    cache: The name of the cache, or "" if the node runs none.
    unknown: The cache's nodes that are not in the topology, but whose server or Sentinel responds.
    passwords: The SHA-256 digests of the passwords that the account `cluster` accepts.
    memcached: Whether a running Memcached demands a `login` and `tls`, and its `clients`; empty if none runs.
"""

import json
import os
import socket
import subprocess
import sys
from pathlib import Path

FOLDER, MEMCACHED = Path("/etc/cluster/redis"), Path("/etc/cluster/memcached/node.json")
ENABLED_UNIT_LINK = "/etc/systemd/system/multi-user.target.wants/cluster-{}.service"
SENTINEL_PORT, CONNECT_SECONDS = 26379, 1


def is_listening(address: str, port: int) -> bool:
    """Return whether a program listens on this port."""
    try:
        socket.create_connection((address, port), CONNECT_SECONDS).close()
    except OSError:
        return False
    return True


def password_digests() -> "list[str]":
    """Return the password digests of the account `cluster` in the server's ACL file."""
    rows = map(str.split, (FOLDER / "server-users.acl").read_text(encoding="utf-8").splitlines())
    return [word[1:] for row in rows if row[:2] == ["user", "cluster"] for word in row if word[0] == "#"]


def memcached() -> "dict[str, object]":
    """Return the value of the key `memcached`."""
    if not (MEMCACHED.exists() and os.path.lexists("/run/systemd/units/invocation:memcached.service")):
        return {}
    settings = json.loads(MEMCACHED.read_text(encoding="utf-8"))
    command = ["ss", "-Htn", "state", "synchronized", f"sport = :{settings['port']}"]
    rows = subprocess.run(command, capture_output=True, text=True, check=False).stdout.splitlines()
    clients = {row.split()[4].rpartition(":")[0] for row in rows} - {settings["address"]}
    return {"login": bool(settings["accounts"]), "tls": bool(settings["authority"]), "clients": sorted(clients)}


def main() -> None:
    """Print the JSON object that the module's docstring describes."""
    topology_nodes = sys.argv[1:]
    is_enabled = any(map(os.path.lexists, map(ENABLED_UNIT_LINK.format, ("cache", "sentinel"))))
    if not is_enabled or not (FOLDER / "node.json").exists():
        print(json.dumps({"cache": "", "unknown": [], "passwords": [], "memcached": memcached()}))
        return
    settings = json.loads((FOLDER / "node.json").read_text(encoding="utf-8"))
    endpoints = [(*item, settings["port"]) for item in settings["servers"].items()]
    endpoints += [(*item, SENTINEL_PORT) for item in settings["sentinels"].items()]
    unknown = {
        node for node, address, port in endpoints if node not in topology_nodes and is_listening(address, port)
    }
    report = {"cache": settings["cache"], "unknown": sorted(unknown), "passwords": password_digests()}
    print(json.dumps({**report, "memcached": memcached()}))
