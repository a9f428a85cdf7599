"""`cluster restore --node`: restore one node of a running database, while the others stay in use.

This module checks the state and asks for confirmation. The stages are in one_node_stages.py.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.databases import exchange, readmit
from cluster_cli.databases.exchange import MEGA, DataState, step
from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refuse_unknown
from cluster_cli.databases.restored_position import RestoredPosition
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups.in_place import run_stages, selected_database
from cluster_cli.operations.backups.nodes import backup_nodes, selected_databases
from cluster_cli.operations.backups.one_node_stages import DELETE, RESTORE, UNDO
from cluster_cli.operations.backups.restoring import (
    NodeRequest,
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
from cluster_cli.topology.database_copies import backed_up
from cluster_node.mysql import positions

PLAN_SECONDS = 900.0  # includes fetching the latest binary logs


def restore_node(workspace: Workspace, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Restore a node from the newest backup, or continue an interrupted restore.

    Raises ClusterError before anything is changed: exit 2 for invalid names, 4 if the node or all backup nodes are
    unreachable, 1 for other reasons.
    """
    live, node = selected_node(workspace, request)
    state = node_state(live, node)
    if note := notes.read(state["note"]):
        restore_point = resumed_request(note, request)
        if request.dry:
            return RestoreResult(live.name, note.source, True, {"seed": node, "to": note.to})
        return run_stages(workspace, request, live, note, restore_point, RESTORE)
    refuse_old_data(live, node, state)
    readmission = readmit.make_plan(live, node)
    source, plan, restore_point = latest_source(workspace, request, live)
    for line in (*readmission.evidence, *planned_changes(node, state, source.name, plan)):
        click.echo(line, err=True)
    click.echo(mode_of(live).readmission.remaining_changes(live, node, position_of(plan)), err=True)
    step(live, node, "room", str(plan["bytes"]))
    if request.dry:
        click.echo(f"planned: {readmission.will}\n{consequence(readmission, state)}", err=True)
        return RestoreResult(live.name, source.name, True, {"seed": node, **plan})
    confirm_name(node, consequence(readmission, state), yes)
    now = datetime.now(UTC).isoformat(timespec="seconds")
    note = Note(
        live.name, notes.RESTORING, node, source.name, plan["to"], "", request.backup or "", began=now, node=node
    )
    return run_stages(workspace, request, live, note, restore_point, RESTORE)


def undo(workspace: Workspace, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Put back a node's data from before the restore, whether or not the restore finished."""
    live, node = selected_node(workspace, request)
    note = node_note(live, node, "to undo")
    if note.phase == notes.UNDONE:
        hint = f"to delete the restored data: cluster restore {live.name} --node {node} --delete-previous"
        raise ClusterError(f"the restore of {node} was already undone", hint=hint, code=Exit.USAGE)
    confirm_name(
        node, f"{node} returns to its data from before the restore; the restored data is moved aside", yes
    )
    return run_stages(workspace, request, live, note, {}, UNDO)


def delete_previous(workspace: Workspace, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Delete the data that a node keeps from before the restore."""
    live, node = selected_node(workspace, request)
    note = node_note(live, node, "to delete")
    if note.phase not in notes.ENDED:
        raise ClusterError(
            f"there is no previous data to delete on {node}",
            why=notes.sentence(note),
            hint="first run one of these commands",
            code=Exit.USAGE,
        )
    kept = "the previous data" if note.phase == notes.RESTORED else "the restored data"
    confirm_name(node, f"{kept} on {node} is permanently deleted", yes)
    return run_stages(workspace, request, live, note, {}, DELETE)


def selected_node(workspace: Workspace, request: RestoreRequest) -> tuple[Live, str]:
    """Return the selected database and node. Raises ClusterError (exit 2) if they do not exist."""
    name, node = database_name(workspace, request), str(request.target)
    live = selected_database(workspace, replace(request, database=name))
    refuse_unknown(live, node)
    return live, node


def database_name(workspace: Workspace, request: RestoreRequest) -> str:
    """Return the named database, or else the first one that runs on the requested node.

    Raises ClusterError (exit 2) if the database is not backed up.
    """
    databases = backed_up(workspace.topology)
    with_node = [name for name, database in databases.items() if request.target in database.nodes]
    return (
        with_node[0]
        if with_node and not request.database
        else only_database(selected_databases(workspace, request.database))
    )


def node_state(live: Live, node: str) -> DataState:
    """Return the state of the node. Raises ClusterError if it does not answer or lacks the required program."""
    answer = live.run(node, f"test -e {exchange.EXCHANGE_PROGRAM.split()[-1]}", seconds=60)
    if answer.reached and answer.rc != 0:
        raise ClusterError(
            f"{node} is not set up yet, so it cannot receive the data",
            why="a new machine gets its data from the other nodes",
            hint=f"cluster trust {node}, then: cluster up",
        )
    return step(live, node, "look", seconds=60)


def refuse_old_data(live: Live, node: str, state: Mapping[str, Any]) -> None:
    """Raise ClusterError if the node has moved-aside data that belongs to no known restore."""
    if state["before"] or state["undone"] or state["moving"]:
        raise ClusterError(
            f"{node} already has data from before another restore",
            where=state["place"],
            why="the current data would be moved to the same place",
            hint=f"check it, and move it away; after a restore: cluster restore {live.name} --delete-previous",
        )


def node_note(live: Live, node: str, what: str) -> Note:
    """Return the node's restore note. Raises ClusterError (exit 2) if the node was not restored separately."""
    note = notes.read(node_state(live, node)["note"])
    if note is None or not note.node:
        raise ClusterError(
            f"there is nothing {what} on {node}",
            why=notes.sentence(note) if note else "the node was not restored separately",
            hint="see: cluster status",
            code=Exit.USAGE,
        )
    return note


def resumed_request(note: Note, request: RestoreRequest) -> NodeRequest:
    """Return the request of the interrupted restore.

    Raises ClusterError if that restore has ended, or if the user now requests a different one.
    """
    if not note.node or note.phase not in (notes.RESTORING, notes.JOINING):
        raise ClusterError(
            f"{request.target} cannot be restored now",
            where=f"database {note.database}",
            why=notes.sentence(note),
            hint="first run one of these commands",
        )
    if request.backup and request.backup != note.backup:
        raise ClusterError(
            f"{note.node} is being restored from {note.backup or 'the newest backup'}",
            hint="to continue, omit --backup; to go back, use --undo instead",
        )
    click.echo(f"continuing the restore of {note.node} that started {note.began}", err=True)
    return latest_request(note.backup)


def latest_request(backup: str | None) -> NodeRequest:
    """Return the request to restore to the latest position from which a database node can catch up.

    The key `seat` asks the backup node to report this replication position. The reply has it under `seat` too.
    """
    return {"backup": backup or "", "gtid": "", "at": "", "seat": True}


def latest_source(
    workspace: Workspace, request: RestoreRequest, live: Live
) -> tuple[Host, dict[str, Any], NodeRequest]:
    """Return the backup node to restore from, its restore plan, and the request to send to this node.

    The backup node is the one that the user selected, or else the one with the latest data. If no node can do the
    restore, the first node's ClusterError is raised.
    """
    hosts = (source_node(workspace, request),) if request.node else backup_nodes(workspace, live.name)
    restore_point = latest_request(request.backup)

    def plan_or_error(host: Host) -> dict[str, Any] | ClusterError:
        try:
            return plan_on_node(host, live.name, restore_point, PLAN_SECONDS)
        except ClusterError as error:
            return error

    answers = ssh.on_all(hosts, plan_or_error)
    plans = {name: plan for name, plan in answers.items() if isinstance(plan, dict)}
    if not plans:
        raise next(answer for answer in answers.values() if isinstance(answer, ClusterError))
    latest = node_with_latest_data({name: str(plan["seat"]["gtid"]) for name, plan in plans.items()})
    return next(host for host in hosts if host.name == latest), plans[latest], restore_point


def node_with_latest_data(reached: Mapping[str, str]) -> str:
    """Return the backup node with the latest data. Of several equal ones, the first is returned.

    `reached` has the GTID position that each node can restore. If each of two positions has transactions that the
    other lacks, the one with more transactions is chosen.
    """
    latest = next(iter(reached))
    for name, position in reached.items():
        if positions.distance(position, reached[latest]) > positions.distance(reached[latest], position):
            latest = name
    return latest


def position_of(plan: Mapping[str, Any]) -> RestoredPosition:
    """Return the position that the restored data would have. Its group UUID is only known after the restore."""
    position = plan["seat"]
    return RestoredPosition(position["gtid"], position.get("group", ""), position["seqno"])


def planned_changes(node: str, state: DataState, source: str, plan: Mapping[str, Any]) -> Sequence[str]:
    """Return lines for the user that name the backup node and the required disk space."""
    return (
        f"from {source}: {', '.join(plan_lines(plan))}",
        f"{node}: {state['data'] // MEGA} MB are moved aside, {state['room'] // MEGA} MB are free, "
        f"about {plan['bytes'] // MEGA} MB are copied",
    )


def consequence(readmission: Plan, state: Mapping[str, Any]) -> str:
    """Return the warning that the user must confirm before the restore."""
    return f"{readmission.stake}; the previous data stays on the node, in {state['place']}, until you delete it"
