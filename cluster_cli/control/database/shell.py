"""Open the database client on a node, with the operator's terminal or standard input."""

import subprocess
from pathlib import Path

from cluster_cli.control.database import balancers
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.live import LiveDatabase, databases
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import refusal_error
from cluster_cli.control.selection import select_instance
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_command
from cluster_cli.services.database.sql import CLIENT_COMMANDS
from cluster_cli.services.database.status import describe_database, state_command


def open_shell(cluster: Path, database: str | None, node: str | None, *, is_terminal: bool) -> int:
    """Open the database client on `node`, by default on the node that accepts writes. Return the exit code.

    Raises ClusterError if there is no such database or node, or if no node accepts writes.
    """
    workspace = Workspace.open(cluster)
    live = select_instance(databases(workspace), "database", database, node and workspace.host(node).name)
    name, target_node = live.name, node or find_writer(live)
    sudo = "sudo -n " if live.host(target_node).vars["ansible_become"] else ""
    socket = f" --socket=/run/mysqld/{name}.sock" if target_node in live.database.standby else ""
    argv = [
        *ssh.argv(live.host(target_node), tty=is_terminal),
        sudo + CLIENT_COMMANDS[live.database.engine] + socket,
    ]
    with record_command(
        workspace, "db-shell", {"database": name, "node": target_node}, locked=False
    ) as history_link:
        history_link.code = subprocess.run(argv, check=False).returncode
    return int(history_link.code)


def find_writer(live: LiveDatabase) -> str:
    """Ask the servers which node accepts writes, and return it. With two sites, ask only the active site."""
    live = active_site(live)
    results = collect_outcomes(live, live.nodes, state_command(live.database))
    row = describe_database(live.workspace.topology, live.name, results, balancers.current_writer(live))
    if row["primary"]:
        return str(row["primary"])
    running: list[str] = [node for node, state in row["replicas"].items() if state["running"]]
    if row["writable"] and running:  # every running node accepts writes
        return running[0]
    raise refusal_error("no node accepts writes", row["guarantee"], "choose a node: cluster db shell -n NODE")
