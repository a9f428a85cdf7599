"""Print the replication settings of this machine's database server, as JSON.

This program changes nothing. Its output has these keys:

version   The server's version. It is empty if no server runs, or if root cannot log in over the socket.
sources   The host names or addresses of the servers from which this server replicates.
cluster   The UUID of its Galera cluster or the name of its MySQL group. It is empty if there is neither.
"""

import json
import re
import subprocess

CLIENTS = (("mariadb", "--no-defaults", "--skip-ssl"), ("mysql", "--no-defaults"))
REPLICATION_QUERIES = ("SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS")  # MariaDB, MySQL
CLUSTER_QUERIES = "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_state_uuid'", "SELECT 1, @@group_replication_group_name"


def run_query(client: "tuple[str, ...]", statement: str, *options: str) -> str:
    """Run an SQL statement and return its output, or "" if the statement fails."""
    args = [*client, "--connect-timeout=3", *options, "-e", statement]
    try:
        process = subprocess.run(args, capture_output=True, text=True, errors="replace", timeout=20)
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return process.stdout if process.returncode == 0 else ""


def report() -> "dict[str, object]":
    """Return the JSON document that this program prints."""
    for index, client in enumerate(CLIENTS):
        version = run_query(client, "SELECT VERSION()", "-BN").strip()
        if version and ("MariaDB" in version) == (index == 0):
            status = run_query(client, REPLICATION_QUERIES[index], "--vertical")
            cluster = run_query(client, CLUSTER_QUERIES[index], "-BN").split("\t")
            sources = re.findall(r"^\s*(?:Master|Source)_Host: (\S+)", status, re.MULTILINE)
            return {"version": version, "sources": sources, "cluster": cluster[-1].strip()}
    return {"version": "", "sources": [], "cluster": ""}


if __name__ == "__main__":
    print(json.dumps(report()))
