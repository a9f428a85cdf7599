"""Print the running members of the Pacemaker cluster that `cluster` has set up on this node, as JSON."""

import json
import os
import subprocess

DROP_IN = "/etc/systemd/system/pacemaker.service.d/50-cluster.conf"


def main() -> None:
    """Print the names of the members, and the state of DRBD."""
    text = drbd = ""
    if os.path.exists(DROP_IN):
        text = subprocess.run(
            ["timeout", "10", "crm_node", "--list"], capture_output=True, text=True, check=False
        ).stdout
        if os.path.exists("/proc/drbd"):
            words = ["timeout", "10", "drbdsetup", "events2", "--now", "all"]
            drbd = subprocess.run(words, capture_output=True, text=True, check=False).stdout
    rows = map(str.split, text.splitlines())
    print(json.dumps({"members": [row[1] for row in rows if row[2:] == ["member"]], "drbd": drbd}))
