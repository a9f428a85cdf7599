"""Report what this machine has of any Hadoop. The arguments are the directories that are to hold blocks."""

import json
import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

CLIENT_FILE, SETTINGS = Path("/etc/hadoop/conf/core-site.xml"), Path("/etc/cluster/hadoop/settings.json")
OWN_MARK = ".cluster"  # the role creates this directory beside the blocks
PROGRAM = "/usr/local/lib/cluster/hadoop"


def foreign_paths(folders: list[str]) -> list[str]:
    """Return another installation's configuration, and the directories that have other content."""
    is_foreign = CLIENT_FILE.exists() and b"Written by cluster" not in CLIENT_FILE.read_bytes()
    contents = {it: {*os.listdir(it)} - {"lost+found"} for it in folders if os.path.isdir(it)}
    used = [it for it, names in contents.items() if names and OWN_MARK not in names]
    return [*([str(CLIENT_FILE)] if is_foreign else []), *used]


def serving_datanodes() -> list[str]:
    """Return the DataNodes that this node's NameNode hears from, and that are not decommissioned."""
    with suppress(subprocess.TimeoutExpired):
        done = subprocess.run(
            [sys.executable, "-IB", PROGRAM, "status"], capture_output=True, timeout=60, check=False
        )
        states = json.loads(done.stdout or "{}").get("datanodes", {})
        return [node for node, state in states.items() if state not in (None, "decommissioned")]
    return []


def clients(settings: dict[str, Any]) -> list[str]:
    """Return the addresses that are connected to this node's NameNode, and that run no server."""
    command = ["ss", "-Htn", "state", "established", "sport = :8020"]
    rows = subprocess.run(command, capture_output=True, text=True, check=False).stdout.splitlines()
    servers = {address for nodes in settings["nodes"].values() for address in nodes.values()}
    return sorted({row.split()[3].rpartition(":")[0] for row in rows} - servers)


def main() -> None:
    """Print the report as JSON. `realm` is that of the servers that ran here, and null if none did."""
    running = "/run/systemd/units/invocation:cluster-hadoop-{}.service"
    servers = [server for server in ("namenode", "journalnode") if os.path.lexists(running.format(server))]
    settings = json.loads(SETTINGS.read_text(encoding="utf-8")) if SETTINGS.exists() else {}
    report = {
        "foreign": foreign_paths(sys.argv[1:]),
        "servers": servers,
        "datanodes": serving_datanodes() if "namenode" in servers else [],
        "realm": settings.get("kerberos", {}).get("realm", "") if settings.get("servers") else None,
        "clients": clients(settings) if "namenode" in servers else [],
    }
    print(json.dumps(report))
