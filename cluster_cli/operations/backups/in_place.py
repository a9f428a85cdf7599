"""`cluster restore --to cluster`, `--undo`, `--delete-previous`: check the state, ask the user, run the stages."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from time import monotonic
from uuid import uuid4

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.databases import exchange
from cluster_cli.databases.active_site import refuse_passive
from cluster_cli.databases.exchange import data_states, find_note, step
from cluster_cli.databases.fence_file import is_fenced
from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.operation import progress_reporter, role_applier
from cluster_cli.databases.questions import outcomes
from cluster_cli.operations.backups.nodes import backup_nodes, list_backups, selected_databases
from cluster_cli.operations.backups.restoring import (
    NodeRequest,
    RestoreRequest,
    RestoreResult,
    node_request,
    only_database,
    plan_lines,
    plan_on_node,
    source_node,
)
from cluster_cli.operations.backups.stages import DELETE, RESTORE, UNDO, Job, Stage, first_nodes
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import recorded
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_cli.services.database.status import described, question


def replace_data(workspace: Workspace, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Restore a running database to a point in time, or continue an interrupted restore.

    Raises ClusterError: exit 2 for invalid names, 4 if a node is unreachable, 1 for other reasons.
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
    confirm_name(live.name, consequence(live, note), yes)
    return run_stages(workspace, request, live, note, restore_point, RESTORE)


def undo(workspace: Workspace, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Put back a database's data from before a restore, whether or not the restore finished."""
    live = selected_database(workspace, request)
    states = data_states(live)
    note = current_restore(live, states)
    if note is None or note.phase == notes.UNDONE:
        raise ClusterError(
            f"there is no restore of {live.name} to undo",
            why="its nodes have no record of one" if note is None else "it was already undone",
            hint="see: cluster status" if note is None else f"cluster restore {live.name} --delete-previous",
            code=Exit.USAGE,
        )
    refuse_missing_data(note, states)
    confirm_name(
        live.name,
        f"{live.name} returns to its data from before the restore to {note.to}; later writes are moved aside, and "
        "applications cannot write meanwhile",
        yes,
    )
    return run_stages(workspace, request, live, note, {}, UNDO)


def refuse_missing_data(note: Note, states: Mapping[str, exchange.DataState]) -> None:
    """Raise ClusterError if any node has lost the previous data that the restore moved aside.

    After an undo, that node would still have the restored data while the others had the previous data. The
    database cannot start with such a mix.
    """
    missing = [node for node, state in states.items() if not state["before"]]
    if missing and note.phase in (notes.JOINING, notes.OPENING, notes.FILLING, notes.RESTORED):
        raise ClusterError(
            f"{note.database} cannot return to its previous data",
            why=f"{', '.join(missing)} no longer has it: the node was replaced, or the data was deleted",
            hint=f"nothing was changed; list the backups from before the restore: cluster backups {note.database}",
        )


def delete_previous(workspace: Workspace, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Delete the data that was moved aside."""
    live = selected_database(workspace, request)
    note = current_restore(live, data_states(live))
    if note is None or note.phase not in notes.ENDED:
        raise ClusterError(
            f"there is no previous data of {live.name} to delete",
            why="its nodes have no record of a restore" if note is None else notes.sentence(note),
            hint="see: cluster status",
            code=Exit.USAGE,
        )
    kept = "the previous data" if note.phase == notes.RESTORED else "the restored data"
    confirm_name(live.name, f"{kept} on {', '.join(live.nodes)} is permanently deleted", yes)
    return run_stages(workspace, request, live, note, {}, DELETE)


def has_unfinished_restore(workspace: Workspace, request: RestoreRequest) -> bool:
    """Return whether a restore of the whole database, or its undo, was interrupted."""
    live = selected_database(workspace, request)
    note = current_restore(live, data_states(live))
    return note is not None and note.phase not in notes.ENDED


def current_restore(live: Live, states: dict[str, exchange.DataState]) -> Note | None:
    """Return the note that records a restore of the whole database, or None if there is none.

    Raises ClusterError if one node was restored separately and still has its previous data.
    """
    if whole := find_note(states):
        return whole
    if note := notes.told(each for state in states.values() if (each := notes.read(state["note"]))):
        raise ClusterError(
            f"{note.node} was restored separately",
            where=f"database {live.name}",
            why=notes.sentence(note),
            hint="first run one of these commands",
            code=Exit.USAGE,
        )
    return None


def selected_database(workspace: Workspace, request: RestoreRequest) -> Live:
    """Return the selected database. Raises ClusterError (exit 2) if it does not exist."""
    name = only_database(selected_databases(workspace, request.database))
    return Live(name, workspace.topology.databases[name], workspace)


def new_restore(
    live: Live, workspace: Workspace, request: RestoreRequest, states: Mapping[str, exchange.DataState]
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
        seed_of(live),
        source.name,
        plan["to"],
        request.at or "",
        request.backup or "",
        began=datetime.now(UTC).isoformat(timespec="seconds"),
        group=str(uuid4()) if mode_of(live).starts_on_two else "",
    )
    for line in (*plan_lines(plan), *planned_changes(live, states, note, plan["bytes"])):
        click.echo(line, err=True)
    refuse_unreachable(live)
    for node in live.nodes:
        step(live, node, "room", str(plan["bytes"]))
    return replace(note, fenced=is_fenced(live)), restore_point


def refuse_unreachable(live: Live) -> None:
    """Raise ClusterError (exit 4) unless all backup nodes answer: each must record that a new history begins."""
    for node, reply in list_backups(backup_nodes(live.workspace, live.name)).items():
        if reply.get("why"):
            hint = "make it reachable, or remove it from the topology; nothing was changed"
            raise ClusterError(
                f"{node} cannot list its backups", why=reply["why"], hint=hint, code=Exit.UNREACHABLE
            )


def resumed_request(note: Note, request: RestoreRequest) -> NodeRequest:
    """Return the request of the interrupted restore. Raises ClusterError if another one is requested now."""
    if note.phase not in (notes.RESTORING, notes.JOINING, notes.OPENING, notes.FILLING):
        raise ClusterError(
            f"{note.database} cannot be restored now", why=notes.sentence(note), hint="see: cluster status"
        )
    # `note.at` is the time as the user typed it, in the time zone of the machine that started the restore.
    # `note.to` has the time in UTC, so it is preferred.
    at = note.to.replace(" UTC", "+00:00") if note.to.endswith(" UTC") else note.at
    restore_point = node_request(RestoreRequest(note.database, at or None, note.backup or None, note.source))
    requested = node_request(request)
    if any(requested[name] and requested[name] != restore_point[name] for name in requested):
        raise ClusterError(
            f"another restore of {note.database} is in progress",
            why=notes.sentence(note),
            hint=f"finish it first, or undo it: cluster restore {note.database} --undo",
        )
    click.echo(f"continuing the restore to {note.to} that started {note.began}", err=True)
    return restore_point


def seed_of(live: Live) -> str:
    """Return the node that gets the restored data first: the primary, or else the database's first node."""
    row = described(live.workspace.topology, live.name, outcomes(live, live.nodes, question(live.database)))
    return str(row["primary"] or live.nodes[0])


def planned_changes(live: Live, states: Mapping[str, exchange.DataState], note: Note, count: int) -> Sequence[str]:
    """Return lines for the user that say what will be done on each node. `count` is the backup's size in bytes."""
    first = first_nodes(live, note)
    others = [node for node in live.nodes if node not in first]
    lines = [f"to: {' and '.join(first)}" + (f"; then copied to {', '.join(others)}" if others else "")]
    for node, state in states.items():
        lines.append(
            f"{node}: about {count // exchange.MEGA} MB are copied, {state['room'] // exchange.MEGA} MB are free, "
            f"{state['data'] // exchange.MEGA} MB are moved aside"
        )
    return lines


def consequence(live: Live, note: Note) -> str:
    """Return the warning that the user must confirm before the restore."""
    return (
        f"{live.name} returns to {note.to}: later writes are removed (the previous data stays on "
        f"{', '.join(live.nodes)} until you delete it), and applications cannot use it meanwhile"
    )


def run_stages(
    workspace: Workspace,
    request: RestoreRequest,
    live: Live,
    note: Note,
    restore_point: NodeRequest,
    stages: Sequence[Stage],
) -> RestoreResult:
    """Run the stages in order, and record them."""
    names, began, seconds = [name for name, *_ in stages], monotonic(), {}
    arguments = {"database": live.name, "to": note.to, "stages": names}
    with recorded(workspace, "restore", names, arguments=arguments, plain=request.plain) as run:
        if exchange.current_note(live, note) not in (None, note):
            raise ClusterError(
                "the state of the database changed meanwhile", hint="check it, and try again: cluster status"
            )
        source = next(host for host in backup_nodes(workspace) if host.name == note.source)
        live_in_run = replace(live, tell=progress_reporter(run, "restore"), apply=role_applier(run))
        job = Job(run, live_in_run, source, note, restore_point, {})
        for name, title, stage in stages:
            start = monotonic()
            with run.stage(name, title.format(note.node or live.name)):
                stage(job)
            seconds[name] = round(monotonic() - start, 1)
    total = round(monotonic() - began, 1)
    click.echo(", ".join(f"{name} {each:.1f} s" for name, each in seconds.items()) + f": {total:.1f} s", err=True)
    result = {"to": note.to, "seed": note.seed, "stages": seconds, "seconds": total, **job.results}
    return RestoreResult(live.name, note.source, False, result)
