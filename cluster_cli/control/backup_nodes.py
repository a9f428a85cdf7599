"""Run backups and restore tests on backup nodes over SSH, and list their backups."""

import json
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.backed_up import file_sets
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.backup import OWN_FILES
from cluster_cli.topology.database_copies import backed_up_databases, backup_nodes_of
from cluster_cli.topology.problems import did_you_mean

BACKUP_PROGRAM = "python3 -B /usr/local/lib/cluster/backup"  # on backup nodes
LIST_SECONDS = 120.0
POLL_SECONDS, UNREACHABLE_SECONDS = 1.0, 120.0
JOURNAL_TAIL = "journalctl --sync; journalctl -u {} --since @{} -o cat --no-pager | tail -n 100"
RETRY_SECONDS = 3.0
RUNNING = ("activating", "reloading")
LOCKED = "not started: another process holds the lock"
Notify = Callable[[str, str], None]


def backup_nodes(workspace: Workspace, name: str = "") -> tuple[Host, ...]:
    """Return all backup nodes, or only those that back up `name`.

    Raises ClusterError (exit 2) if backups are not configured.
    """
    if workspace.topology.backup is None:
        raise ClusterError(
            "backups are not configured",
            where=workspace.topology.name,
            hint="add the section `backup` to the topology, then: cluster up",
            code=Exit.USAGE,
        )
    nodes = backup_nodes_of(workspace.topology, name)
    return tuple(workspace.inventory.host(node) for node in nodes)


def selected_databases(workspace: Workspace, database: str | None) -> tuple[str, ...]:
    """Return the named database. If `database` is None, return all databases that are backed up.

    Raises ClusterError (exit 2) if the named database is not backed up.
    """
    databases = backed_up_databases(workspace.topology)
    if database is None:
        return tuple(databases)
    if database not in databases:
        names = [*databases, *file_sets(workspace.topology), *([OWN_FILES] if workspace.topology.backup else [])]
        fallback_hint = (
            f"there are backups of {', '.join(names)}" if names else "add the section `backup` to the topology"
        )
        hint = did_you_mean(database, names) or fallback_hint
        raise ClusterError(f'there are no backups of "{database}"', hint=hint, code=Exit.USAGE)
    return (database,)


@dataclass(frozen=True)
class Selection:
    """The databases and files that a name on the command line selects.

    Attributes:
        databases: The names of the selected databases.
        sets: The names of the selected file sets.
        own_files: Whether the cluster's own files (topology, secrets and keys) are selected.
    """

    databases: tuple[str, ...] = ()
    sets: tuple[str, ...] = ()
    own_files: bool = False


def resolve_selection(workspace: Workspace, name: str | None) -> Selection:
    """Return what a name selects. None selects everything. Raises ClusterError (exit 2) for an unknown name."""
    sets = file_sets(workspace.topology)
    if name is None:
        return Selection(selected_databases(workspace, None), tuple(sets), own_files=True)
    if name == OWN_FILES:
        return Selection(own_files=True)
    return Selection(sets=(name,)) if name in sets else Selection(selected_databases(workspace, name))


def list_backups(hosts: tuple[Host, ...]) -> dict[str, dict[str, Any]]:
    """Return the backups on each node. If a node does not respond, its entry has the reason under `why`."""
    replies = ssh.on_all(hosts, lambda host: ssh.run(host, f"{BACKUP_PROGRAM} list", timeout=LIST_SECONDS))
    return {node: parse_reply(reply) for node, reply in replies.items()}


def parse_reply(reply: ssh.CommandResult) -> dict[str, Any]:
    """Return the parsed output of the node's program. If the program failed, `why` holds the reason."""
    if reply.rc != 0:
        output = reply.err.strip().split("\n")[-1].removeprefix("error: ")
        return {"why": output or f"exit code {reply.rc}", "backups": []}
    result: dict[str, Any] = json.loads(reply.out)
    return result


def run_unit(host: Host, verb: str, database: str, notify: Notify) -> dict[str, Any]:
    """Run a job on a node, as a systemd unit. If a job that excludes it is running, say so and wait for that.

    The unit keeps running if the connection is lost. So if the node becomes unreachable, this function keeps
    trying to reach it for two minutes.

    Returns:
        A dictionary with `ok` (whether the job succeeded), `why` (the error) and `result` (the job's JSON output).
    """
    notify(host.name, f"{verb} of {database}")
    waiting = f"waiting for a running job of {database}"
    unit = f"cluster-backup@{verb}:{database}.service"
    if is_running(host, unit):  # it may have read the data before the caller's last change
        notify(host.name, waiting)
        wait_for_end(host, unit)
    while (outcome := start_and_wait(host, unit))["why"].startswith(LOCKED):
        notify(host.name, waiting)
        time.sleep(RETRY_SECONDS)
    return outcome


def is_running(host: Host, unit: str) -> bool:
    """Return whether a job's unit is running."""
    return unit_state(host, unit) in RUNNING


def unit_state(host: Host, unit: str) -> str:
    """Return the state of a unit."""
    return ssh_run(host, f"systemctl show -P ActiveState {unit}").strip()


def wait_for_end(host: Host, unit: str) -> str:
    """Wait until a job's unit has ended, and return its state."""
    while (state := unit_state(host, unit)) in RUNNING:
        time.sleep(POLL_SECONDS)
    return state


def start_and_wait(host: Host, unit: str) -> dict[str, Any]:
    """Start a job's unit, and return its outcome."""
    command = f"date +%s; systemctl reset-failed {unit}; systemctl start --no-block {unit}"
    start_time = ssh_run(host, command).split()[0]
    state = wait_for_end(host, unit)
    return job_outcome(ssh_run(host, JOURNAL_TAIL.format(unit, start_time)).strip(), failed=state == "failed")


def job_outcome(journal: str, *, failed: bool) -> dict[str, Any]:
    """Return the last result or error in a job's journal. The journal splits a result that exceeds 48 kB."""
    lines = journal.split("\n")
    for number, line in reversed(list(enumerate(lines))):
        if line.startswith(("error: ", "not started: ")):
            return {"ok": False, "why": line.removeprefix("error: "), "result": None}
        if line.startswith('{"verb"') and not failed:
            result, _ = json.JSONDecoder().raw_decode("".join(lines[number:]))
            return {"ok": True, "why": "", "result": result}
    return {"ok": False, "why": "\n".join(lines[-20:]), "result": None}


def fetch_binlogs(host: Host, database: str) -> dict[str, Any]:
    """Copy the latest binary logs to a backup node, and return a result like that of `run_unit`."""
    return run_unit(host, "binlogs", database, lambda _node, _text: None)


def ssh_run(host: Host, command: str, stdin: str = "") -> str:
    """Return the output of a command. Raises ClusterError (exit 4) if the node stays unreachable."""
    deadline = time.monotonic() + UNREACHABLE_SECONDS
    while True:
        reply = ssh.run(host, command, stdin=stdin, options=("ConnectTimeout=5",))
        if reply.reached:
            return reply.out
        if time.monotonic() > deadline:
            raise ClusterError(
                f"{host.name} no longer answers",
                why=reply.err.strip().split("\n")[-1],
                hint="the job continues on that node; see: cluster backups",
                code=Exit.UNREACHABLE,
            )
        time.sleep(POLL_SECONDS)
