"""These stages restore one node from a backup, or undo such a restore. The other nodes stay in use.

The node's server is stopped as late as possible, after the steps that are likely to fail. First the data is
restored on a backup node and copied to the database node, and the database is checked again.

A file on the database node, the "restore note", records the progress. Each stage can be repeated.
"""

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.backup_nodes import run_unit
from cluster_cli.control.database import exchange, readmit
from cluster_cli.control.database.exchange import run_step
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.database.restore.scratch import restore_to_scratch
from cluster_cli.control.database.restore.stages import ENGINE_NAMES, Job, Stage, any_replaced, refuse_older_server
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.services.database import restore_note as notes


def restored_position(job: Job) -> RestoredPosition:
    """Return the position of the restored data."""
    return RestoredPosition(job.note.to, job.note.group, job.note.seqno)


def copy_data(job: Job) -> None:
    """Restore the data on the backup node, and copy it to the database node, next to that node's current data."""
    live, node = job.live, job.seed
    state = run_step(live, node, "look")
    if state["incoming"] or state["before"] or job.note.phase != notes.RESTORING:
        return
    result = restore_to_scratch(job.run, job.source, live.name, job.restore_point, serve=False)
    job.results["restored"], reported = result, result["seat"]
    position = RestoredPosition(reported["gtid"], reported.get("group", ""), reported["seqno"])
    live.report("", get_mode(live).readmission.remaining_changes(live, node, position))
    size = exchange.restored_size(job.source, live.name)
    refuse_older_server(size["version"], state["version"], node, ENGINE_NAMES[live.database.engine])
    run_step(live, node, "room", str(size["bytes"]))
    job.update_note(to=position.gtid, group=position.group, seqno=position.seqno)
    exchange.stream_files(job.source, live, node, size["bytes"], live.report)
    job.results["bytes"] = size["bytes"]
    run_unit(job.source, "discard", live.name, lambda _node, _text: None)


def replace_data(job: Job) -> None:
    """Stop the server, move its data aside, and put the restored data in its place."""
    live, node, position = job.live, job.seed, restored_position(job)
    if job.note.phase != notes.RESTORING:
        return
    state = run_step(live, node, "look")
    if not state["before"] and not state["incoming"]:
        raise ClusterError(
            f"{node} has no restored data",
            why="the copied data was removed from the node",
            hint="run the command with --undo, then restore again",
        )
    if not state["before"]:
        readmit.make_plan(live, node)
        get_mode(live).readmission.remaining_changes(live, node, position)
    run_step(live, node, "stop")
    if state["incoming"]:
        run_step(
            live,
            node,
            "seat",
            stdin=position.to_json(get_mode(live).readmission.gtid_history(live, node, position)),
        )
    job.results["aside"] = run_step(live, node, "put")["aside"]
    live.report("", f"the previous data of {node} is in {job.results['aside']}")
    job.update_note(phase=notes.JOINING)


def start_server(job: Job) -> None:
    """Start the node's database server, which then fetches the missing changes from the other nodes."""
    if job.note.phase == notes.JOINING:
        get_mode(job.live).readmission.carry_out(job.live, job.seed, restored_position(job))
        job.update_note(phase=notes.RESTORED)


def put_back_data(job: Job) -> None:
    """Put the node's previous data back. The database server is not stopped if the data was never replaced."""
    live, node = job.live, job.seed
    job.update_note(phase=notes.UNDOING)
    state = run_step(live, node, "look")
    if not state["before"] and not state["moving"]:
        return
    run_step(live, node, "stop")
    job.results["aside"] = run_step(live, node, "back")["aside"]


def start_with_previous_data(job: Job) -> None:
    """Start the server with its previous data, if that is possible."""
    live, node = job.live, job.seed
    run_step(live, node, "release")
    state = run_step(live, node, "look")
    try:
        if not state["running"]:
            get_mode(live).readmission.start_node(live, node)
    except ClusterError as error:
        live.report("", f"{node} has its previous data, but cannot rejoin the database with it: {error.why}")
    if any_replaced({node: state}):
        job.update_note(phase=notes.UNDONE)
    else:
        run_step(live, node, "forget")


def delete_previous(job: Job) -> None:
    """Delete the data that was moved aside, and the restore note."""
    run_step(job.live, job.seed, "forget")


RESTORE: tuple[Stage, ...] = (
    ("restore", "Restore on the backup node, and copy the data to {}", copy_data),
    ("exchange", "Replace the data of {}", replace_data),
    ("start", "Start {}, and fetch the missing changes", start_server),
)
UNDO: tuple[Stage, ...] = (
    ("exchange", "Return {} to its previous data", put_back_data),
    ("start", "Start {} with its previous data", start_with_previous_data),
)
DELETE: tuple[Stage, ...] = (("forget", "Delete the previous data of {}", delete_previous),)
