"""Print what this node knows of a Pacemaker cluster, as JSON."""

import json
import os
import subprocess

DROP_IN = "/etc/systemd/system/pacemaker.service.d/50-cluster.conf"
CIB = "/var/lib/pacemaker/cib/cib.xml"


def has_foreign_resources() -> bool:
    """Return whether this node has stored the resources of a cluster that it is not set up for."""
    if os.path.exists(DROP_IN) or not os.path.exists(CIB):
        return False
    with open(CIB, "rb") as file:
        return b"<primitive" in file.read()


def main() -> None:
    """Print the names of the members, the state of DRBD, and whether the node has another CIB."""
    text = drbd = ""
    if os.path.exists(DROP_IN):
        text = subprocess.run(
            ["timeout", "10", "crm_node", "--list"], capture_output=True, text=True, check=False
        ).stdout
        if os.path.exists("/proc/drbd"):
            words = ["timeout", "10", "drbdsetup", "events2", "--now", "all"]
            drbd = subprocess.run(words, capture_output=True, text=True, check=False).stdout
    rows = map(str.split, text.splitlines())
    members = [row[1] for row in rows if row[2:] == ["member"]]
    print(json.dumps({"members": members, "drbd": drbd, "foreign": has_foreign_resources()}))
