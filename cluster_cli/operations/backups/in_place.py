"""Restore a database in place: `cluster restore` with `--to cluster`, `--undo` or `--delete-previous`.

Each operation checks the database's state, asks the user to confirm, and then runs the stages in stages.py.
A file on the nodes, the "note", records the progress of a restore.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from time import monotonic
from uuid import uuid4

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.backup_nodes import backup_nodes, list_backups, selected_databases
from cluster_cli.control.database import exchange
from cluster_cli.control.database.active_site import refuse_passive
from cluster_cli.control.database.exchange import data_states, find_note, run_step
from cluster_cli.control.database.fence_file import is_fenced
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.database.restore.scratch import NodeRequest
from cluster_cli.control.database.restore.stages import DELETE, RESTORE, UNDO, Job, Stage, first_nodes
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.progress import in_run
from cluster_cli.operations.backups.restoring import (
    RestoreRequest,
    RestoreResult,
    node_request,
    only_database,
    plan_lines,
    plan_on_node,
    source_node,
)
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_cli.services.database.status import describe_database, state_command


def replace_data(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Restore a running database to a point in time, or continue an interrupted restore.

    Raises ClusterError with exit code 2 for an invalid name, 4 if a node is unreachable, and 1 otherwise.
    """
    live = selected_database(workspace, request)
    states = data_states(live)
    if note := current_restore(live, states):
        restore_point = resumed_request(note, request)
    else:
        note, restore_point = new_restore(live, workspace, request, states)
    if request.dry:
        return RestoreResult(
            live.name, note.source, True, {"seed": note.seed, "to": note.to, "at": request.at or ""}
        )
    confirm_name(live.name, confirmation_warning(live, note), request.yes)
    return run_stages(workspace, live, note, restore_point, RESTORE)


def undo(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Put back a database's data from before a restore, whether or not the restore finished."""
    live = selected_database(workspace, request)
    states = data_states(live)
    note = current_restore(live, states)
    if note is None or note.phase == notes.UNDONE:
        raise ClusterError(
            f"there is no restore of {live.name} to undo",
            why="its nodes have no record of a restore" if note is None else "the restore was already undone",
            hint="see: cluster status" if note is None else f"cluster restore {live.name} --delete-previous",
            code=Exit.USAGE,
        )
    refuse_missing_data(note, states)
    confirm_name(
        live.name,
        f"{live.name} will get back the data that it had before it was restored to {note.to}; later writes will "
        "be moved aside, and applications cannot write during the undo",
        request.yes,
    )
    return run_stages(workspace, live, note, {}, UNDO)


def refuse_missing_data(note: Note, states: Mapping[str, exchange.DataState]) -> None:
    """Raise ClusterError if any node has lost the previous data that the restore moved aside.

    After an undo, that node would still have the restored data, but the other nodes would have the previous data.
    The database cannot start with such a mix.
    """
    missing = [node for node, state in states.items() if not state["before"]]
    if missing and note.phase in (notes.JOINING, notes.OPENING, notes.FILLING, notes.RESTORED):
        raise ClusterError(
            f"{note.database} cannot return to its previous data",
            why=f"{', '.join(missing)} no longer has that data: the node was replaced, or the data was deleted",
            hint=f"nothing was changed; list the backups from before the restore: cluster backups {note.database}",
        )


def delete_previous(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Delete the data that was moved aside."""
    live = selected_database(workspace, request)
    note = current_restore(live, data_states(live))
    if note is None or note.phase not in notes.FINISHED_PHASES:
        raise ClusterError(
            f"{live.name} has no previous data to delete",
            why="its nodes have no record of a restore" if note is None else notes.describe(note),
            hint="see: cluster status",
            code=Exit.USAGE,
        )
    description = "the previous data" if note.phase == notes.RESTORED else "the restored data"
    confirm_name(live.name, f"{description} on {', '.join(live.nodes)} will be permanently deleted", request.yes)
    return run_stages(workspace, live, note, {}, DELETE)


def has_unfinished_restore(workspace: Workspace, request: RestoreRequest) -> bool:
    """Return whether a restore of the whole database, or its undo, was interrupted."""
    live = selected_database(workspace, request)
    note = current_restore(live, data_states(live))
    return note is not None and note.phase not in notes.FINISHED_PHASES


def current_restore(live: LiveDatabase, states: dict[str, exchange.DataState]) -> Note | None:
    """Return the note that records a restore of the whole database, or None if there is none.

    Raises ClusterError if one node was restored separately and still has its previous data.
    """
    if database_note := find_note(states):
        return database_note
    if note := notes.most_important(
        node_note for state in states.values() if (node_note := notes.from_document(state["note"]))
    ):
        raise ClusterError(
            f"{note.node} was restored separately",
            where=f"database {live.name}",
            why=notes.describe(note),
            hint="first run one of the commands above",
            code=Exit.USAGE,
        )
    return None


def selected_database(workspace: Workspace, request: RestoreRequest) -> LiveDatabase:
    """Return the selected database. Raises ClusterError (exit 2) if it does not exist."""
    name = only_database(selected_databases(workspace, request.database))
    return LiveDatabase(name, workspace.topology.databases[name], workspace)


def new_restore(
    live: LiveDatabase, workspace: Workspace, request: RestoreRequest, states: Mapping[str, exchange.DataState]
) -> tuple[Note, NodeRequest]:
    """Return the progress note for a new restore, and the request for the backup node.

    Raises ClusterError, before anything is changed, if the restore is not possible.
    """
    refuse_passive(live, f"{live.name} cannot be restored")
    source, restore_point = source_node(workspace, request), node_request(request)
    plan = plan_on_node(source, live.name, restore_point)
    note = Note(
        live.name,
        notes.RESTORING,
        choose_seed_node(live),
        source.name,
        plan["to"],
        request.at or "",
        request.backup or "",
        began=datetime.now(UTC).isoformat(timespec="seconds"),
        group=str(uuid4()) if get_mode(live).writable_with_two_nodes else "",
    )
    tell(*plan_lines(plan), *planned_changes(live, states, note, plan["bytes"]))
    refuse_unreachable(live)
    for node in live.nodes:
        run_step(live, node, "room", str(plan["bytes"]))
    return replace(note, fenced=is_fenced(live)), restore_point


def refuse_unreachable(live: LiveDatabase) -> None:
    """Raise ClusterError (exit 4) unless all backup nodes respond.

    Every backup node must record that a restore took place. Otherwise it might later combine backups from before
    the restore with backups from after it, which do not fit together.
    """
    for node, reply in list_backups(backup_nodes(live.workspace, live.name)).items():
        if reply.get("why"):
            hint = "make the node reachable, or remove it from the topology; nothing was changed"
            raise ClusterError(
                f"{node} cannot list its backups", why=reply["why"], hint=hint, code=Exit.UNREACHABLE
            )


def resumed_request(note: Note, request: RestoreRequest) -> NodeRequest:
    """Return the interrupted restore's request. Raises ClusterError if `request` asks for a different restore."""
    if note.phase not in (notes.RESTORING, notes.JOINING, notes.OPENING, notes.FILLING):
        raise ClusterError(
            f"{note.database} cannot be restored now", why=notes.describe(note), hint="see: cluster status"
        )
    # For the time to restore to, prefer `note.to`, which is in UTC. `note.at` is the time as the user typed it,
    # so it depends on the time zone of the machine that started the restore.
    at = note.to.replace(" UTC", "+00:00") if note.to.endswith(" UTC") else note.at
    restore_point = node_request(RestoreRequest(note.database, at or None, note.backup or None, note.source))
    requested = node_request(request)
    if any(requested[name] and requested[name] != restore_point[name] for name in requested):
        raise ClusterError(
            f"another restore of {note.database} is in progress",
            why=notes.describe(note),
            hint=f"finish that restore first, or undo it: cluster restore {note.database} --undo",
        )
    tell(f"continuing the restore to {note.to}, which started at {note.began}")
    return restore_point


def choose_seed_node(live: LiveDatabase) -> str:
    """Return the node that gets the restored data first: the primary, or else the database's first node."""
    status = describe_database(
        live.workspace.topology, live.name, collect_outcomes(live, live.nodes, state_command(live.database))
    )
    return str(status["primary"] or live.nodes[0])


def planned_changes(
    live: LiveDatabase, states: Mapping[str, exchange.DataState], note: Note, size_bytes: int
) -> Sequence[str]:
    """Return lines that tell the user what will be done on each node."""
    first = first_nodes(live, note)
    others = [node for node in live.nodes if node not in first]
    lines = [f"to: {' and '.join(first)}" + (f"; then copied to {', '.join(others)}" if others else "")]
    for node, state in states.items():
        lines.append(
            f"{node}: about {size_bytes // exchange.MEBIBYTE} MB will be copied, "
            f"{state['room'] // exchange.MEBIBYTE} MB are free, "
            f"{state['data'] // exchange.MEBIBYTE} MB will be moved aside"
        )
    for node in live.database.standby:
        lines.append(
            f"{node}: the standby keeps the previous data until you run: cluster rejoin {node} {live.name}"
        )
    return lines


def confirmation_warning(live: LiveDatabase, note: Note) -> str:
    """Return the warning that the user must confirm before the restore."""
    return (
        f"{live.name} will be restored to {note.to}: later writes will be removed (the previous data stays on "
        f"{', '.join(live.nodes)} until you delete it), and applications cannot use the database "
        "during the restore"
    )


def run_stages(
    workspace: Workspace, live: LiveDatabase, note: Note, restore_point: NodeRequest, stages: Sequence[Stage]
) -> RestoreResult:
    """Run the stages in order, as one recorded run."""
    names, start_time, seconds = [name for name, *_ in stages], monotonic(), {}
    arguments = {"database": live.name, "to": note.to, "stages": names}
    with record_run(workspace, "restore", names, arguments=arguments) as run:
        if exchange.current_note(live, note) not in (None, note):
            raise ClusterError(
                "the database's state has changed since the command started",
                hint="check the state before you try again: cluster status",
            )
        source = next(host for host in backup_nodes(workspace) if host.name == note.source)
        live_in_run = in_run(live, run, "restore")
        job = Job(run, live_in_run, source, note, restore_point, {})
        for name, title, stage in stages:
            stage_start = monotonic()
            with run.stage(name, title.format(note.node or live.name)):
                stage(job)
            seconds[name] = round(monotonic() - stage_start, 1)
    total = round(monotonic() - start_time, 1)
    result = {"to": note.to, "seed": note.seed, "stages": seconds, "seconds": total, **job.results}
    return RestoreResult(live.name, note.source, False, result)
