"""Print how the database server of this machine replicates, as JSON. It changes nothing.

The output has these keys:

version   The server's version. It is empty if no server runs, or if root cannot log in over the socket.
sources   The host names or addresses of the servers from which it replicates.
cluster   The UUID of its Galera cluster or the name of its MySQL group. It is empty if there is neither.
"""

import json
import re
import subprocess

CLIENTS = (("mariadb", "--no-defaults", "--skip-ssl"), ("mysql", "--no-defaults"))
REPLICATION = ("SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS")  # MariaDB, MySQL
CLUSTER = "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_state_uuid'", "SELECT 1, @@group_replication_group_name"


def answer(client: "tuple[str, ...]", statement: str, *options: str) -> str:
    """Return the answer to a statement; empty if it fails."""
    words = [*client, "--connect-timeout=3", *options, "-e", statement]
    try:
        done = subprocess.run(words, capture_output=True, text=True, errors="replace", timeout=20)
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return done.stdout if done.returncode == 0 else ""


def report() -> "dict[str, object]":
    """Return the JSON document that this program prints."""
    for number, client in enumerate(CLIENTS):
        version = answer(client, "SELECT VERSION()", "-BN").strip()
        if version and ("MariaDB" in version) == (number == 0):
            status = answer(client, REPLICATION[number], "--vertical")
            cluster = answer(client, CLUSTER[number], "-BN").split("\t")
            sources = re.findall(r"^\s*(?:Master|Source)_Host: (\S+)", status, re.MULTILINE)
            return {"version": version, "sources": sources, "cluster": cluster[-1].strip()}
    return {"version": "", "sources": [], "cluster": ""}


if __name__ == "__main__":
    print(json.dumps(report()))
