"""`cluster restore --node`: restore one node of a running database, while its other nodes stay in use.

This module checks the node's state and asks the user for confirmation. The stages are in one_node_stages.py.
A file on the node, the "restore note", records the progress of a restore.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import backup_nodes, selected_databases
from cluster_cli.control.database import exchange, readmit
from cluster_cli.control.database.exchange import MEBIBYTE, DataState, run_step
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.database.restore.one_node_stages import DELETE, RESTORE, UNDO
from cluster_cli.control.database.restore.scratch import NodeRequest
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.control.plan import Plan, refuse_unknown_nodes
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups.in_place import run_stages, selected_database
from cluster_cli.operations.backups.restoring import (
    RestoreRequest,
    RestoreResult,
    only_database,
    plan_lines,
    plan_on_node,
    source_node,
)
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_cli.topology.database_copies import backed_up_databases
from cluster_node.mysql import positions

PLAN_SECONDS = 900.0  # the timeout for planning a restore, which includes fetching the latest binary logs


def restore_node(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Restore a node from the newest backup, or continue an interrupted restore.

    If a check fails, raises ClusterError before anything is changed. The exit code is 2 for an invalid name, 4 if
    the node or all backup nodes are unreachable, and 1 otherwise.
    """
    live, node = selected_node(workspace, request)
    state = node_state(live, node)
    if note := notes.from_document(state["note"]):
        restore_point = resumed_request(note, request)
        if request.dry:
            return RestoreResult(live.name, note.source, True, {"seed": node, "to": note.to})
        return run_stages(workspace, live, note, restore_point, RESTORE)
    refuse_old_data(live, node, state)
    readmission = readmit.make_plan(live, node)
    source, plan, restore_point = latest_source(workspace, request, live)
    tell(*readmission.evidence, *planned_changes(node, state, source.name, plan))
    tell(get_mode(live).readmission.remaining_changes(live, node, restored_position(plan)))
    run_step(live, node, "room", str(plan["bytes"]))
    if request.dry:
        tell(f"planned: {readmission.will}\n{confirmation_warning(readmission, state)}")
        return RestoreResult(live.name, source.name, True, {"seed": node, **plan})
    confirm_name(node, confirmation_warning(readmission, state), request.yes)
    now = datetime.now(UTC).isoformat(timespec="seconds")
    note = Note(
        live.name, notes.RESTORING, node, source.name, plan["to"], "", request.backup or "", began=now, node=node
    )
    return run_stages(workspace, live, note, restore_point, RESTORE)


def undo(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Put back a node's data from before the restore, whether or not the restore finished."""
    live, node = selected_node(workspace, request)
    note = node_note(live, node, "to undo")
    if note.phase == notes.UNDONE:
        hint = f"to delete the restored data: cluster restore {live.name} --node {node} --delete-previous"
        raise ClusterError(f"the restore of {node} was already undone", hint=hint, code=Exit.USAGE)
    confirm_name(
        node,
        f"{node} will return to its data from before the restore; the restored data will be moved aside",
        request.yes,
    )
    return run_stages(workspace, live, note, {}, UNDO)


def delete_previous(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Delete the data that a node keeps from before the restore."""
    live, node = selected_node(workspace, request)
    note = node_note(live, node, "to delete")
    if note.phase not in notes.FINISHED_PHASES:
        raise ClusterError(
            f"there is no previous data to delete on {node}",
            why=notes.describe(note),
            hint="first run one of these commands",
            code=Exit.USAGE,
        )
    description = "the previous data" if note.phase == notes.RESTORED else "the restored data"
    confirm_name(node, f"{description} on {node} will be permanently deleted", request.yes)
    return run_stages(workspace, live, note, {}, DELETE)


def selected_node(workspace: Workspace, request: RestoreRequest) -> tuple[LiveDatabase, str]:
    """Return the selected database and node. Raises ClusterError (exit 2) if either does not exist."""
    name, node = database_name(workspace, request), str(request.target)
    live = selected_database(workspace, replace(request, database=name))
    refuse_unknown_nodes(live, node)
    return live, node


def database_name(workspace: Workspace, request: RestoreRequest) -> str:
    """Return the database that the user named, or else the first database that runs on the requested node.

    Raises ClusterError (exit 2) if the database is not backed up.
    """
    databases = backed_up_databases(workspace.topology)
    with_node = [name for name, database in databases.items() if request.target in database.nodes]
    return (
        with_node[0]
        if with_node and not request.database
        else only_database(selected_databases(workspace, request.database))
    )


def node_state(live: LiveDatabase, node: str) -> DataState:
    """Return the state of the node's data. Raises ClusterError if the node is unreachable or not set up yet."""
    reply = live.run(node, f"test -e {exchange.EXCHANGE_PROGRAM.split()[-1]}", seconds=60)
    if reply.reached and reply.rc != 0:
        raise ClusterError(
            f"{node} is not set up yet, so it cannot receive the data",
            why="a new machine gets its data from the other nodes",
            hint=f"run `cluster trust {node}`, then `cluster up`",
        )
    return run_step(live, node, "look", seconds=60)


def refuse_old_data(live: LiveDatabase, node: str, state: Mapping[str, Any]) -> None:
    """Raise ClusterError if the node has moved-aside data that belongs to no known restore."""
    if state["before"] or state["undone"] or state["moving"]:
        raise ClusterError(
            f"{node} already has data from before another restore",
            where=state["place"],
            why="the current data would be moved to the same place",
            hint="check that data, and move it away; or, to delete it after a finished restore: "
            f"cluster restore {live.name} --delete-previous",
        )


def node_note(live: LiveDatabase, node: str, purpose: str) -> Note:
    """Return the node's restore note. Raises ClusterError (exit 2) if the node was not restored separately.

    `purpose` completes the error message "there is nothing ...", for example with "to undo".
    """
    note = notes.from_document(node_state(live, node)["note"])
    if note is None or not note.node:
        raise ClusterError(
            f"there is nothing {purpose} on {node}",
            why=notes.describe(note) if note else "the node was not restored separately",
            hint="see: cluster status",
            code=Exit.USAGE,
        )
    return note


def resumed_request(note: Note, request: RestoreRequest) -> NodeRequest:
    """Return the request of the interrupted restore.

    Raises ClusterError if that restore has ended, or if the user requests a different restore.
    """
    if not note.node or note.phase not in (notes.RESTORING, notes.JOINING):
        raise ClusterError(
            f"{request.target} cannot be restored now",
            where=f"database {note.database}",
            why=notes.describe(note),
            hint="first run one of these commands",
        )
    if request.backup and request.backup != note.backup:
        raise ClusterError(
            f"{note.node} is being restored from {note.backup or 'the newest backup'}",
            hint="to continue that restore, omit --backup; to revert it, use --undo instead",
        )
    tell(f"continuing the restore of {note.node} that started at {note.began}")
    return latest_request(note.backup)


def latest_request(backup: str | None) -> NodeRequest:
    """Return a request that asks a backup node to restore data that is as recent as possible.

    The restore ends at the latest replication position from which the restored node can catch up with the other
    nodes. `"seat": True` asks the backup node to report that position. Its reply has the position under `seat`.
    """
    return {"backup": backup or "", "gtid": "", "at": "", "seat": True}


def latest_source(
    workspace: Workspace, request: RestoreRequest, live: LiveDatabase
) -> tuple[Host, dict[str, Any], NodeRequest]:
    """Return the backup node to restore from, its restore plan, and the request to send to it.

    If the user selected no backup node, the backup node with the latest data is chosen. If no backup node can do
    the restore, the ClusterError of the first backup node is raised.
    """
    hosts = (source_node(workspace, request),) if request.node else backup_nodes(workspace, live.name)
    restore_point = latest_request(request.backup)

    def plan_or_error(host: Host) -> dict[str, Any] | ClusterError:
        try:
            return plan_on_node(host, live.name, restore_point, PLAN_SECONDS)
        except ClusterError as error:
            return error

    results = ssh.on_all(hosts, plan_or_error)
    plans = {name: plan for name, plan in results.items() if isinstance(plan, dict)}
    if not plans:
        raise next(result for result in results.values() if isinstance(result, ClusterError))
    latest = node_with_latest_data({name: str(plan["seat"]["gtid"]) for name, plan in plans.items()})
    return next(host for host in hosts if host.name == latest), plans[latest], restore_point


def node_with_latest_data(node_positions: Mapping[str, str]) -> str:
    """Return the backup node with the latest data. If several have the same position, return the first of them.

    `node_positions` has the GTID position up to which each node can restore. If two positions have diverged, the
    position with more transactions is chosen.
    """
    latest = next(iter(node_positions))
    for name, position in node_positions.items():
        if positions.distance(position, node_positions[latest]) > positions.distance(
            node_positions[latest], position
        ):
            latest = name
    return latest


def restored_position(plan: Mapping[str, Any]) -> RestoredPosition:
    """Return the position that the restored data would have. The Galera group's UUID is not yet known."""
    position = plan["seat"]
    return RestoredPosition(position["gtid"], position.get("group", ""), position["seqno"])


def planned_changes(node: str, state: DataState, source: str, plan: Mapping[str, Any]) -> Sequence[str]:
    """Return lines for the user that name the backup node and the required disk space."""
    return (
        f"from {source}: {', '.join(plan_lines(plan))}",
        f"{node}: {state['data'] // MEBIBYTE} MB will be moved aside, {state['room'] // MEBIBYTE} MB are free, "
        f"about {plan['bytes'] // MEBIBYTE} MB will be copied",
    )


def confirmation_warning(readmission: Plan, state: Mapping[str, Any]) -> str:
    """Return the warning that the user must confirm before the restore."""
    return f"{readmission.stake}; the previous data stays on the node, in {state['place']}, until you delete it"
