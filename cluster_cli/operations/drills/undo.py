"""Undo what a drill has changed. Each function is safe to repeat, even if there is nothing to undo."""

from collections.abc import Callable, Mapping

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.live import CLIENTS, LiveDatabase
from cluster_cli.control.database.shell import find_writer
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.writer_questions import NOT_READ_ONLY, PRIMARY_QUERIES
from cluster_cli.providers.interface import RUNNING
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.workspace import Workspace
from cluster_node.drill.fault import DRILL_DIR, REQUEST_FILE

# A leftover describes a change to undo. Its key "what" selects a function in UNDO_FUNCTIONS, and its other keys
# are that function's arguments.
Leftover = Mapping[str, str]
SCHEMA = ACCOUNT = "cluster_drill"
PROBE_TABLE = "probes"  # the table for test writes, which show whether a node is writable
REMOVE_SQL = f"DROP USER IF EXISTS {ACCOUNT}; DROP DATABASE IF EXISTS {SCHEMA};"
# A timer on the database nodes removes the drill's schema and user if the control machine fails.
TIMER, CLEANUP_DELAY_SECONDS = "cluster-drill-rows", 900  # the delay must be longer than a drill
TIMEOUT_SECONDS = 60
STOP = "systemctl stop cluster-drill"
# Ending a fault deletes its request file. If the file still exists, the fault has not ended, so this command
# tries again to end it. If the file is missing, no fault is active, and only the directory is removed.
RETRY_END = f"if [ -e {REQUEST_FILE} ]; then exec python3 -IB {DRILL_DIR}/program end; fi; rm -rf {DRILL_DIR}"


def start_node(workspace: Workspace, leftover: Leftover) -> None:
    """Start a node that a drill has switched off."""
    provider = open_provider(workspace)
    if provider.states().get(leftover["node"]) != RUNNING:
        provider.power_on(leftover["node"])


def end_fault(workspace: Workspace, leftover: Leftover) -> None:
    """End a fault on a node before the fault's time limit. If an earlier attempt to end it failed, try again."""
    host = workspace.host(leftover["node"])
    reply = ssh.run(host, STOP, timeout=TIMEOUT_SECONDS)
    if reply.rc == 0 or "not loaded" in reply.err:
        reply = ssh.run(host, RETRY_END, timeout=TIMEOUT_SECONDS)
    if reply.rc:
        hint = f"reboot the node to end all faults: cluster ssh {host.name} -- sudo reboot"
        raise ClusterError("the fault did not end", where=host.name, why=reply.err.strip(), hint=hint)


def if_writable_command(client: str, sql: str, query: str = NOT_READ_ONLY) -> str:
    """Return a shell command that runs `sql` only if `query` shows that the server accepts writes.

    On a replica, `sql` would create errant GTIDs, which are transactions that the primary does not have.
    """
    return f'[ "$({client} -e {ssh.shell_quote(query)} | cut -f1)" != 1 ] || {client} -e {ssh.shell_quote(sql)}'


def removal_query(live: LiveDatabase) -> str:
    """Return the query that checks whether a server can drop the test user.

    In mode `replication`, the primary needs a replica to confirm DROP USER. Without a replica, that statement
    hangs, and on MySQL it also blocks all logins.
    """
    return PRIMARY_QUERIES[live.database.engine] if live.database.mode == "replication" else NOT_READ_ONLY


def remove_rows(workspace: Workspace, leftover: Leftover) -> None:
    """Remove the test schema and the test user of a drill from a database."""
    name = leftover["database"]
    live = active_site(LiveDatabase(name, workspace.topology.databases[name], workspace))
    node = find_writer(live)
    if live.database.mode == "replication" and live.query(node, removal_query(live))[0][0] != "1":
        message, reason = f"the test rows of {name} were not removed", "no replica confirms writes"
        raise ClusterError(
            message, where=node, why=reason, hint="see `cluster status`; the next drill will remove them"
        )
    live.query(node, REMOVE_SQL)
    live.on_all(live.nodes, lambda node: live.run(node, f"systemctl stop {TIMER}.timer"))


def remove_rows_later(live: LiveDatabase) -> None:
    """Start a timer on the database's nodes that removes the test schema and user. `remove_rows` cancels it."""
    command = if_writable_command(CLIENTS[live.database.engine], REMOVE_SQL, removal_query(live))
    unit = (
        f"systemd-run --quiet --collect --unit={TIMER} --on-active={CLEANUP_DELAY_SECONDS} "
        f"sh -c {ssh.shell_quote(command)}"
    )
    live.on_all(live.nodes, lambda node: live.run(node, f"systemctl stop {TIMER}.timer; {unit}"))


def remove_copy(workspace: Workspace, leftover: Leftover) -> None:
    """Stop the restore that a drill started on a backup node, and delete the restored copy."""
    host, name = workspace.host(leftover["node"]), leftover["database"]
    units = f"cluster-backup@restore:{name} cluster-backup-scratch@{name}"
    command = (
        f"systemctl stop {units}; systemctl reset-failed {units}; systemctl start cluster-backup@discard:{name}"
    )
    if (reply := ssh.run(host, command, timeout=TIMEOUT_SECONDS)).rc:
        message, hint = f"the restored copy of {name} was not deleted", f"cluster restore {name} --discard"
        raise ClusterError(message, where=host.name, why=reply.err.strip().split("\n")[-1], hint=hint)


UNDO_FUNCTIONS: Mapping[str, Callable[[Workspace, Leftover], None]] = {
    "start": start_node,
    "end": end_fault,
    "rows": remove_rows,
    "copy": remove_copy,
}


def undo(workspace: Workspace, leftover: Leftover) -> None:
    """Undo one change. Raises ClusterError if the change cannot be undone at the moment."""
    UNDO_FUNCTIONS[leftover["what"]](workspace, leftover)
