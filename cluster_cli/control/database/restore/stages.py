"""Restore a running database, or undo such a restore, in a series of steps called "stages".

The steps that can fail come first, while the database is still unchanged: the data is restored on a backup node
and copied to one database node, the "seed". In a Galera group, the data is also copied to a second node. After
that, writes are blocked (the database is "fenced"), the servers are stopped, and the data is replaced.
Applications can write again as soon as enough nodes are running for a write to survive the loss of one node. The
remaining nodes copy the data while the database is in use.

A file on the nodes, the "note", records the progress. Each stage can be repeated, and does only what is missing.

A restore starts a new "history". Backups and binary logs from before the restore cannot be combined with those
from after it.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import backup_nodes, fetch_binlogs, run_unit
from cluster_cli.control.database import exchange, unfence
from cluster_cli.control.database.active_site import delete_site_history
from cluster_cli.control.database.backup_history import mark_new_history, start_full_backups
from cluster_cli.control.database.exchange import data_states, run_step, run_step_on_all
from cluster_cli.control.database.fence_file import is_fenced, remove_fence, write_fence
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.database.restore.gtid_numbers import MILLION
from cluster_cli.control.database.restore.scratch import NodeRequest, restore_to_scratch
from cluster_cli.control.database.restore.used_gtids import next_sequence, used_gtids
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.runs.run import Run
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_cli.topology.names import domain_id
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.site_pairs import pair_of
from cluster_node.mysql.gtid_sets import GtidSet

ENGINE_NAMES = {"mariadb": "MariaDB", "mysql": "MySQL"}


@dataclass
class Job:
    """A restore in progress.

    Attributes:
        run: The run in which the progress is reported.
        live: The running database.
        source: The backup node.
        note: The progress of the restore, as it is stored on the nodes.
        restore_point: The request that tells the backup node which point to restore.
        results: Values that the stages collect for the command's output.
    """

    run: Run
    live: LiveDatabase
    source: Host
    note: Note
    restore_point: NodeRequest
    results: dict[str, Any]

    @property
    def seed(self) -> str:
        """The first node to get the data."""
        return self.note.seed

    def update_note(self, **changes: Any) -> None:
        """Change fields of the note, and store it on the nodes."""
        self.note = exchange.store_note(self.live, replace(self.note, **changes))


Stage = tuple[str, str, Callable[[Job], None]]


def copy_data(job: Job) -> None:
    """Restore the data on the backup node, and copy it to the nodes that `first_nodes` returns.

    The data that the running database uses is not changed.
    """
    states, nodes = data_states(job.live), first_nodes(job.live, job.note)
    copied = all(states[node]["incoming"] for node in nodes)
    if copied or states[job.seed]["before"] or job.note.phase != notes.RESTORING:
        return
    result = restore_to_scratch(job.run, job.source, job.live.name, complete_request(job, states), serve=False)
    job.results["restored"] = result
    size = exchange.restored_size(job.source, job.live.name)
    for node in nodes:
        refuse_older_server(size["version"], states[node]["version"], node, ENGINE_NAMES[job.live.database.engine])
    job.update_note(to=result["to"], seqno=result["seat"]["seqno"] if job.note.group else 0)
    for node in job.live.nodes:
        run_step(job.live, node, "room", str(size["bytes"]))
    for node in nodes:
        exchange.stream_files(job.source, job.live, node, size["bytes"], job.live.report)
    job.results["bytes"] = size["bytes"]
    run_unit(job.source, "discard", job.live.name, lambda _node, _text: None)


def complete_request(job: Job, states: Mapping[str, exchange.DataState]) -> NodeRequest:
    """Return the request for the backup node. For Galera, add the new group's UUID and first sequence number."""
    if not job.note.group:
        return job.restore_point
    job.update_note(sequence=next_sequence(job.live, [node for node, state in states.items() if state["running"]]))
    return {**job.restore_point, "group": job.note.group, "sequence": job.note.sequence}


def first_nodes(live: LiveDatabase, note: Note) -> tuple[str, ...]:
    """Return the nodes that get the data directly from the backup node, the seed first.

    All other nodes copy the data from these first nodes. In a Galera group, the first nodes all get the same group
    UUID and position. Galera therefore sees that their data is identical, and copies nothing between them.
    """
    return required_nodes(live, note.seed) if note.group else (note.seed,)


def refuse_older_server(
    data_version: str, node_version: str, node: str, engine: str = ENGINE_NAMES["mariadb"]
) -> None:
    """Raise ClusterError if the data was written by a database release that is newer than the node's release.

    Args:
        data_version: The version of the server that wrote the data.
        node_version: The version of the server on the node.
    """
    if release_series(data_version) > release_series(node_version):
        raise ClusterError(
            f"{node} cannot run on the restored data",
            why=f"it has {engine} {node_version}, but the data is from version {data_version}",
            hint="upgrade the database's nodes first, or use a backup node with the same release",
        )


def release_series(version: str) -> tuple[int, ...]:
    """Return the first two numbers of a version, for example (10, 11) for "10.11.6-MariaDB"."""
    return tuple(int(part) for part in version.split("-")[0].split(".")[:2])


def block_writes(job: Job) -> None:
    """Block all writes, and back up the last binary logs, so that the backups of the old data are complete."""
    live, states = job.live, data_states(job.live)
    if job.note.phase == notes.FILLING:
        return  # applications already use the restored data
    write_fence(live, live.nodes)
    if job.note.phase not in notes.REPLACING_PHASES:
        return
    running = [node for node, state in states.items() if state["running"]]
    make_read_only(live, running)
    undoing = job.note.phase == notes.UNDOING
    if running and states[job.seed]["before"] == undoing:  # the data of the running servers will be replaced
        fetch_last_logs(job)
    record_next_numbers(job, running)
    if job.note.group and states[job.seed]["incoming"]:
        avoid_used_numbers(job, next_sequence(live, running))


def make_read_only(live: LiveDatabase, running: Sequence[str]) -> None:
    """Make running servers read-only. A failure is reported but not raised, because the servers will stop soon."""
    try:
        get_mode(live).writes.block(live, running)
    except ClusterError as error:
        live.report("", f"not all servers could be made read-only: {error.why}")


def fetch_last_logs(job: Job) -> None:
    """Back up the last binary logs before the data is replaced.

    A failure is reported but does not stop the restore. Nothing is lost, because the old data is only moved
    aside, not deleted.
    """
    for host in backup_nodes(job.live.workspace, job.live.name):
        outcome = fetch_binlogs(host, job.live.name)
        if not outcome["ok"]:
            job.live.report(host.name, f"the last binary logs were not fetched: {outcome['why']}")


def record_next_numbers(job: Job, running: Sequence[str]) -> None:
    """Record in the note which transaction numbers to use next. They are higher than all numbers used so far."""
    if job.live.database.engine == "mariadb":
        if not job.note.sequence:
            job.update_note(sequence=next_sequence(job.live, running))
    elif job.note.phase == notes.RESTORING:
        if not job.note.spent:
            job.update_note(spent=used_gtids(job.live, running, "").compact())
    elif job.note.spent and not job.note.unspent:
        before = job.note.spent
        job.update_note(unspent=(used_gtids(job.live, running, before) - GtidSet.parse(before)).compact())


def avoid_used_numbers(job: Job, next_number: int) -> None:
    """Choose a higher first transaction number if the running database has meanwhile passed the planned number.

    The backup node has already prepared the restored data with the planned number. So if the number changes, the
    other nodes cannot use the data that they received from the backup node. Only the seed uses that data, and
    all other nodes then copy from the seed.
    """
    if next_number - MILLION > job.note.sequence:
        job.live.report(
            "", f"many transactions were written meanwhile, so the other nodes will copy the data from {job.seed}"
        )
        job.update_note(sequence=next_number, group="", seqno=0)


def replace_data(job: Job) -> None:
    """Stop the servers, record the new history, and replace the data on the seed, then on the other nodes."""
    live, states = job.live, data_states(job.live)
    if job.note.phase != notes.RESTORING or all_replaced(states):
        return
    stop_servers(live)
    others = [node for node in live.nodes if node != job.seed]
    if not states[job.seed]["before"] or states[job.seed]["incoming"]:
        if not states[job.seed]["incoming"]:
            raise ClusterError(
                f"{job.seed} has no restored data",
                why="the copied data was removed from the node",
                hint="run the command with --undo, then restore again",
            )
        mark_new_history(live, job.note.to, job.seed)
    write_position(job, [node for node in first_nodes(live, job.note) if states[node]["incoming"]])
    aside = run_step(live, job.seed, "put")["aside"]
    run_step_on_all(live, others, "put")
    job.results["aside"] = aside
    live.report("", f"the previous data of {live.name} is in {aside} on each of its nodes")


def all_replaced(states: Mapping[str, exchange.DataState]) -> bool:
    """Return whether the data was replaced on every node."""
    return all(state["before"] and not state["incoming"] for state in states.values())


def write_position(job: Job, nodes: Sequence[str]) -> None:
    """For a Galera group, write the group UUID and the position into the restored data on these nodes."""
    if job.note.group:
        position = RestoredPosition(job.note.to, job.note.group, job.note.seqno)
        run_step_on_all(job.live, nodes, "seat", stdin=position.to_json(()))


def stop_servers(live: LiveDatabase) -> None:
    """Stop all servers and block restarts. Also stop the arbiter, or it would keep the old Galera group alive."""
    if arbiter := getattr(live.database, "arbiter", None):
        unit = platform_of(live.workspace.topology, arbiter).names.garbd_unit
        live.run(arbiter, f"systemctl stop {unit}", seconds=60)
    run_step_on_all(live, live.nodes, "stop")


def start_with_restored_data(job: Job) -> None:
    """Start the seed, and copy its data to enough nodes so that a write survives the loss of a node."""
    live, note = job.live, job.note
    if note.phase == notes.FILLING:
        return
    if note.phase == notes.RESTORING:
        if not data_states(live)[note.seed]["running"]:
            stop_servers(live)  # nodes that already have the seed's data will join again
        start_seed(job)
        live.report("", f"{note.seed} runs with the restored data")
        run_step_on_all(live, live.nodes, "release")
        job.update_note(phase=notes.JOINING)
    join_nodes(live, required_nodes(live, note.seed))
    for node in first_nodes(live, note)[1:]:
        get_mode(live).readmission.check_joined(live, node)
    job.update_note(phase=notes.OPENING)


def required_nodes(live: LiveDatabase, seed: str) -> tuple[str, ...]:
    """Return the nodes that must have the data before applications may write.

    A write must survive the loss of any node. In most database modes, all nodes are required, because the
    primary can be chosen only when all nodes are running.
    """
    others = [node for node in live.nodes if node != seed]
    return (seed, *others[:1]) if get_mode(live).writable_with_two_nodes else live.nodes


def start_seed(job: Job) -> None:
    """Start the seed's server on the restored data, with transaction numbers higher than any used so far."""
    live, note = job.live, job.note
    if live.database.engine == "mariadb":
        domain = domain_id(live.workspace.topology, live.name)
        run_step(live, note.seed, "begin", str(note.sequence), str(domain))
    else:
        run_step(live, note.seed, "begin", stdin=note.spent)
    if live.database.mode != "galera" and pair_of(live.workspace.topology, live.name):
        delete_site_history(live, note.seed)


def join_nodes(live: LiveDatabase, nodes: Sequence[str]) -> None:
    """Make these nodes join the database, by applying the database's Ansible roles as `cluster up` does.

    If `nodes` covers the whole database, the arbiter is included.
    """
    arbiter = getattr(live.database, "arbiter", None) if set(nodes) == set(live.nodes) else None
    live.apply([*nodes, *([arbiter] if arbiter else [])], {})


def reopen_with_restored_data(job: Job) -> None:
    """Let applications write while the other nodes still copy the data."""
    if job.note.phase == notes.FILLING:
        return
    allow_writes_unless_fenced(job)
    job.update_note(phase=notes.FILLING)


def allow_writes_unless_fenced(job: Job) -> None:
    """Let the running servers accept writes, unless the database was fenced before this operation began."""
    live = job.live
    if job.note.fenced:
        live.report(
            "",
            f"the database was fenced before, and stays fenced; to allow writes: cluster db unfence {live.name}",
        )
        return
    remove_fence(live, live.nodes)
    unfence.carry_out(live, unfence.make_plan(live))


def copy_to_others(job: Job) -> None:
    """Make the other nodes copy the data while applications use the database. Then start a full backup."""
    live = job.live
    if set(required_nodes(live, job.note.seed)) != set(live.nodes):
        join_nodes(live, live.nodes)
    job.update_note(phase=notes.RESTORED)
    start_full_backups(live)


def put_back_data(job: Job) -> None:
    """Put each node's previous data back."""
    live = job.live
    states = data_states(live)
    if job.note.phase != notes.UNDOING or not any_replaced(states):
        return
    stop_servers(live)
    if states[job.seed]["before"]:
        mark_new_history(live, f"before {job.note.to}", job.seed)
    results = run_step_on_all(live, live.nodes, "back")
    job.results["aside"] = results[job.seed]["aside"]


def any_replaced(states: Mapping[str, exchange.DataState]) -> bool:
    """Return whether the data of any node was moved."""
    return any(state["before"] or state["undone"] or state["moving"] for state in states.values())


def begin_undo(job: Job) -> None:
    """Record in the note that an undo has begun, and block writes."""
    if job.note.phase not in (notes.UNDOING, notes.REOPENING):
        # `fenced` records whether writes were already blocked before. Until the restored database is in use, the
        # restore itself blocks writes, so `is_fenced` would be misleading. In that case, keep the note's value.
        in_use = job.note.phase in (notes.FILLING, notes.RESTORED)
        job.update_note(phase=notes.UNDOING, fenced=is_fenced(job.live) if in_use else job.note.fenced)
    if job.note.phase == notes.UNDOING and any_replaced(data_states(job.live)):
        block_writes(job)


def start_with_previous_data(job: Job) -> None:
    """Start the servers with their previous data.

    MySQL must not reuse any GTID that writes to the restored data might have used. So these GTIDs are first
    marked as executed, which makes MySQL skip them.
    """
    live, note = job.live, job.note
    if note.phase == notes.UNDOING and note.unspent and any_replaced(data_states(live)):
        run_step_on_all(live, live.nodes, "spend", stdin=note.unspent)
    run_step_on_all(job.live, job.live.nodes, "release")
    job.update_note(phase=notes.REOPENING)
    join_nodes(job.live, job.live.nodes)


def reopen_with_previous_data(job: Job) -> None:
    """Let applications write to the previous data. If no data was replaced, also remove the note."""
    replaced = any_replaced(data_states(job.live))
    allow_writes_unless_fenced(job)
    job.update_note(phase=notes.UNDONE)
    start_full_backups(job.live)
    if not replaced:
        delete_previous(job)


def delete_previous(job: Job) -> None:
    """Delete the data that was moved aside, and the note."""
    run_step_on_all(job.live, job.live.nodes, "forget")


RESTORE: tuple[Stage, ...] = (
    ("restore", "Restore {} on a backup node, and copy the data", copy_data),
    ("fence", "Block the writes to {}", block_writes),
    ("exchange", "Replace the data of {}", replace_data),
    ("start", "Start {} with the restored data", start_with_restored_data),
    ("open", "Allow applications to use {} again", reopen_with_restored_data),
    ("fill", "Copy the data to the other nodes of {}", copy_to_others),
)
UNDO: tuple[Stage, ...] = (
    ("fence", "Block the writes to {}", begin_undo),
    ("exchange", "Return {} to its previous data", put_back_data),
    ("start", "Start {} with its previous data", start_with_previous_data),
    ("open", "Allow applications to use {} again", reopen_with_previous_data),
)
DELETE: tuple[Stage, ...] = (("forget", "Delete the previous data of {}", delete_previous),)
