"""Report what this machine has of any Hadoop. The arguments are the directories that are to hold blocks."""

import json
import os
import sys
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from pathlib import Path

CLIENT_FILE, SETTINGS = Path("/etc/hadoop/conf/core-site.xml"), Path("/etc/cluster/hadoop/settings.json")
OWN_MARK = ".cluster"  # the role creates this directory beside the blocks
STALE_SECONDS = 30


def foreign_paths(folders: list[str]) -> list[str]:
    """Return another installation's configuration, and the directories that have other content."""
    is_foreign = CLIENT_FILE.exists() and b"Written by cluster" not in CLIENT_FILE.read_bytes()
    contents = {it: {*os.listdir(it)} - {"lost+found"} for it in folders if os.path.isdir(it)}
    used = [it for it, names in contents.items() if names and OWN_MARK not in names]
    return [*([str(CLIENT_FILE)] if is_foreign else []), *used]


def serving_datanodes() -> list[str]:
    """Return the DataNodes that this node's NameNode hears from, and that are not decommissioned."""
    try:
        address = json.loads(SETTINGS.read_text(encoding="utf-8"))["address"]
        with closing(HTTPConnection(address, 9870, timeout=20)) as connection:
            connection.request("GET", "/jmx?qry=Hadoop:service=NameNode,name=NameNode*")
            beans = {
                key: value for bean in json.load(connection.getresponse())["beans"] for key, value in bean.items()
            }
    except (OSError, HTTPException, ValueError):
        return []
    rows = json.loads(beans["LiveNodes"]) if beans.get("State") == "active" else {}
    return [
        name.rpartition(":")[0]
        for name, row in rows.items()
        if row["adminState"] != "Decommissioned" and row["lastContact"] < STALE_SECONDS
    ]


def main() -> None:
    """Print the report as JSON."""
    running = "/run/systemd/units/invocation:cluster-hadoop-{}.service"
    servers = [server for server in ("namenode", "journalnode") if os.path.lexists(running.format(server))]
    datanodes = serving_datanodes() if "namenode" in servers else []
    print(json.dumps({"foreign": foreign_paths(sys.argv[1:]), "servers": servers, "datanodes": datanodes}))
