"""Open the database client on a node, with the operator's terminal or standard input."""

import subprocess
import sys
from pathlib import Path

from cluster_cli.databases import balancers
from cluster_cli.databases.active_site import active_site
from cluster_cli.databases.live import Live
from cluster_cli.databases.operation import Request, database_name
from cluster_cli.databases.plan import refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import noted
from cluster_cli.services.database.sql import CLIENT_COMMANDS
from cluster_cli.services.database.status import described, question


def open_shell(cluster: Path, database: str | None, node: str | None) -> int:
    """Open the database client on `node`, and return its exit code. The default is the node that takes writes.

    Raises ClusterError if there is no such database or node, or if no node accepts writes.
    """
    workspace = Workspace.open(cluster)
    options = {"node": workspace.host(node).name} if node else {}
    name = database_name(workspace, Request("shell", database, options))
    live = Live(name, workspace.topology.databases[name], workspace)
    chosen = node or writer(live)
    terminal = sys.stdin.isatty()
    sudo = "sudo -n " if live.host(chosen).vars["ansible_become"] else ""
    socket = f" --socket=/run/mysqld/{name}.sock" if chosen in live.database.standby else ""
    words = [*ssh.argv(live.host(chosen), tty=terminal), sudo + CLIENT_COMMANDS[live.database.engine] + socket]
    with noted(workspace, "db-shell", {"database": name, "node": chosen}, locked=False) as link:
        link.code = subprocess.run(words, check=False).returncode
    return int(link.code)


def writer(live: Live) -> str:
    """Return the node that takes writes, according to the servers. It may be at the other site."""
    live = active_site(live)
    answers = outcomes(live, live.nodes, question(live.database))
    row = described(live.workspace.topology, live.name, answers, balancers.writer(live))
    if row["primary"]:
        return str(row["primary"])
    running: list[str] = [node for node, state in row["replicas"].items() if state["running"]]
    if row["writable"] and running:  # any of them takes writes
        return running[0]
    raise refused("no node takes writes", row["guarantee"], "choose a node: cluster db shell -n NODE")
