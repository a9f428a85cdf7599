"""Undo what a drill has changed. Each function is safe to repeat, even if there is nothing to undo."""

from collections.abc import Callable, Mapping

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.active_site import active_site
from cluster_cli.databases.live import CLIENTS, Live
from cluster_cli.databases.shell import writer
from cluster_cli.lab.workspace_lab import lab_of
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.writer_questions import NOT_READ_ONLY, PRIMARY_QUESTIONS
from cluster_cli.render.workspace import Workspace
from cluster_node.drill.fault import FOLDER, REQUEST

# a change to undo: "what" names a function in UNDO, and the other keys are its arguments
Leftover = Mapping[str, str]
SCHEMA = ACCOUNT = "cluster_drill"
PROBES = "probes"  # the table for the writes that show whether a node accepts writes
REMOVE = f"DROP USER IF EXISTS {ACCOUNT}; DROP DATABASE IF EXISTS {SCHEMA};"
# A timer on the database nodes removes the drill's schema and user if the control machine fails.
TIMER, LATER_SECONDS = "cluster-drill-rows", 900  # longer than a drill
END_SECONDS = 60
STOP = "systemctl stop cluster-drill"
# Ending a fault deletes its request file. If the file still exists, the last attempt failed, so try again. If the
# file is missing, no fault is active, and only the directory is removed.
END_AGAIN = f"if [ -e {REQUEST} ]; then exec python3 -IB {FOLDER}/program end; fi; rm -rf {FOLDER}"


def start(workspace: Workspace, leftover: Leftover) -> None:
    """Start a node of a lab that a drill has stopped."""
    lab = lab_of(workspace)
    if lab.states().get(leftover["node"]) != "running":
        lab.start(leftover["node"])


def end(workspace: Workspace, leftover: Leftover) -> None:
    """End a fault on a node now, without waiting for its time limit. If an earlier attempt failed, try again."""
    host = workspace.host(leftover["node"])
    answer = ssh.run(host, STOP, timeout=END_SECONDS)
    if answer.rc == 0 or "not loaded" in answer.err:
        answer = ssh.run(host, END_AGAIN, timeout=END_SECONDS)
    if answer.rc:
        hint = f"reboot it, which ends every fault: cluster ssh {host.name} -- sudo reboot"
        raise ClusterError("the fault did not end", where=host.name, why=answer.err.strip(), hint=hint)


def on_writer(client: str, sql: str, question: str = NOT_READ_ONLY) -> str:
    """Return a shell command that runs statements only if the server accepts writes, according to `question`.

    On a replica, the statements would create errant GTIDs.
    """
    return f'[ "$({client} -e {ssh.quoted(question)} | cut -f1)" != 1 ] || {client} -e {ssh.quoted(sql)}'


def removal_question(live: Live) -> str:
    """Return the query that says whether a server can remove the test user.

    A primary needs a replica for that. Otherwise the statement hangs, and on MySQL it blocks all logins.
    """
    return PRIMARY_QUESTIONS[live.database.engine] if live.database.mode == "replication" else NOT_READ_ONLY


def remove_rows(workspace: Workspace, leftover: Leftover) -> None:
    """Remove the test schema and the test user of a drill from a database."""
    name = leftover["database"]
    live = active_site(Live(name, workspace.topology.databases[name], workspace))
    node = writer(live)
    if live.database.mode == "replication" and live.ask(node, removal_question(live))[0][0] != "1":
        what, why = f"the test rows of {name} were not removed", "no replica confirms writes"
        raise ClusterError(what, where=node, why=why, hint="see: cluster status; the next drill removes them")
    live.ask(node, REMOVE)
    live.on_all(live.nodes, lambda node: live.run(node, f"systemctl stop {TIMER}.timer"))


def remove_rows_later(live: Live) -> None:
    """Start a timer on the database's nodes that removes the test schema and user. `remove_rows` cancels it."""
    command = on_writer(CLIENTS[live.database.engine], REMOVE, removal_question(live))
    unit = f"systemd-run --quiet --collect --unit={TIMER} --on-active={LATER_SECONDS} sh -c {ssh.quoted(command)}"
    live.on_all(live.nodes, lambda node: live.run(node, f"systemctl stop {TIMER}.timer; {unit}"))


def remove_copy(workspace: Workspace, leftover: Leftover) -> None:
    """Stop the restore of a drill on a backup node, and delete the restored copy."""
    host, name = workspace.host(leftover["node"]), leftover["database"]
    units = f"cluster-backup@restore:{name} cluster-backup-scratch@{name}"
    command = (
        f"systemctl stop {units}; systemctl reset-failed {units}; systemctl start cluster-backup@discard:{name}"
    )
    if (answer := ssh.run(host, command, timeout=END_SECONDS)).rc:
        what, hint = f"the restored copy of {name} was not deleted", f"cluster restore {name} --discard"
        raise ClusterError(what, where=host.name, why=answer.err.strip().split("\n")[-1], hint=hint)


UNDO: Mapping[str, Callable[[Workspace, Leftover], None]] = {
    "start": start,
    "end": end,
    "rows": remove_rows,
    "copy": remove_copy,
}


def undo(workspace: Workspace, leftover: Leftover) -> None:
    """Undo one change. Raises ClusterError if it is not possible now."""
    UNDO[leftover["what"]](workspace, leftover)
