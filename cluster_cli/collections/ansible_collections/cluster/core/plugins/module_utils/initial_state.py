"""The state of a node before the cluster changed it: its units, accounts, host name and time zone.

The state is recorded once, before the first change is written to the ledger (ledger.py). The module `undo`
restores it.
"""

import glob
import grp
import json
import os
import pwd
import subprocess

PATH = "/var/lib/cluster/before.json"
UNIT_TYPES = (".service", ".socket", ".timer", ".path")


def read():
    """Return the recorded state, or None if an older version set up the node and recorded none."""
    try:
        with open(PATH, encoding="utf-8") as handle:
            return json.load(handle)
    except FileNotFoundError:
        return None


def current_state():
    """Return the current state of the node."""
    return {
        "enabled": dict(row[:2] for row in systemctl_rows("list-unit-files") if row[0].endswith(UNIT_TYPES)),
        "active": [
            row[0] for row in systemctl_rows("list-units", "--state=active") if row[0].endswith(UNIT_TYPES)
        ],
        "dangling": broken_links(),
        "accounts": accounts(),
        "hostname": os.uname().nodename,
        "localtime": localtime(),
    }


def accounts():
    """Return the names of all accounts and groups."""
    return sorted({entry.pw_name for entry in pwd.getpwall()} | {entry.gr_name for entry in grp.getgrall()})


def localtime():
    """Return the target of the link /etc/localtime: empty if it does not exist, None if it is a regular file."""
    if os.path.islink("/etc/localtime"):
        return os.readlink("/etc/localtime")
    return None if os.path.exists("/etc/localtime") else ""


def broken_links():
    """Return the broken links among those that start units at boot."""
    links = glob.glob("/etc/systemd/system/*.wants/*") + glob.glob("/etc/systemd/system/*.service")
    return sorted(path for path in links if not os.path.exists(path))


def systemctl_rows(*words):
    """Return the rows of a systemctl list, each split into words."""
    command = ["systemctl", "--plain", "--no-legend", "--no-pager", *words]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, universal_newlines=True)
    return [line.split() for line in done.stdout.splitlines() if len(line.split()) > 1]
