"""`cluster up --restore-from`: rebuild a cluster from a copy of a backup repository and the recovery sheet.

The recovery sheet is the printed list of keys that `cluster backup keys --print` creates.

The command does not change what already exists: a directory that contains the topology, a repository that is on
the backup node, a database that has tables, and files on nodes. So you can run the command again after an
interruption. The command also works if the nodes are intact and only the control machine was lost.
"""

import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.base.files import replace as write
from cluster_cli.contract.backed_up import file_sets, stores_by_name
from cluster_cli.contract.host import Host
from cluster_cli.contract.secret_names import backup_repository
from cluster_cli.control.backup_nodes import backup_nodes, list_backups
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.exchange import data_states, find_note, start_piped
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import filesets, in_place, s3
from cluster_cli.operations.backups.bundle import KNOWN_HOSTS, restore_bundle
from cluster_cli.operations.backups.recovery_sheet import UNKNOWN_NODE, Keys
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult, node_request, plan_on_node
from cluster_cli.operations.backups.store import (
    REPOSITORY_PARTS,
    Source,
    Store,
    fetch_source,
    open_repository,
    repository_location,
    restic_error,
    run_restic,
)
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.database import restore_note as notes
from cluster_cli.topology.database_copies import backed_up_databases, backup_nodes_of, databases_backed_up_by
from cluster_node.mysql import positions
from cluster_node.mysql.gtid_sets import GtidSet

STAGE, TITLE = "store", "Copy the repository to its backup node"
DATA_BACKUP_KINDS = ("full", "incremental")
# A marker file in this directory pauses the backups of a database or file set until it has been restored. See
# cluster_node/backup/moved_repository.py.
WAITING_DIR = "/var/lib/cluster-backup/waiting"
COUNT_TABLES = """SELECT COUNT(*) FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys');"""
POSITION_QUERIES = {
    "mariadb": "SELECT @@gtid_binlog_pos;",
    "mysql": "SELECT REPLACE(@@GLOBAL.gtid_executed, '\\n', '');",
}
INSPECT_SCRIPT = (
    "test -e {0}/config && echo there; test -e {0}/.coming/whole && echo whole; ls -A {0} 2>/dev/null | head -3"
)
RECEIVE_SCRIPT = """set -e; mkdir -p -m 700 {0}; rm -rf {0}/.coming; mkdir -m 700 {0}/.coming
tar --extract --no-same-owner --directory={0}/.coming && touch {0}/.coming/whole"""
# `config` is moved last, because the directory counts as a repository as soon as that file exists.
INSTALL_SCRIPT = """\
set -e; install -d -m 700 {1}; for name in {2}; do touch {1}/$name; done; mkdir -p -m 700 {0}/locks
for part in snapshots keys index data config; do [ -e {0}/$part ] || mv {0}/.coming/$part {0}/; done
rm -rf {0}/.coming; sync"""
# This script pauses the backups on a new backup node until the data has been restored. It is used instead of
# INSTALL_SCRIPT for a repository in a bucket, because such a repository is not copied to the node. A node that
# already knows the repository's id is not new, so the script does not pause its backups.
MARK_WAITING = """set -e; test -e $(dirname {0})/repository && echo known && exit
install -d -m 700 {0}; for name in {1}; do touch {0}/$name; done; sync"""


@dataclass(frozen=True)
class RebuiltCluster:
    """A cluster whose topology and secrets have been restored.

    Attributes:
        store: The backup repository, with the name of its node and the location from which it is read.
    """

    workspace: Workspace
    store: Store


def restore_own_files(
    target: Path, store: str, keys: Keys, credentials: s3.Credentials | None = None
) -> RebuiltCluster:
    """Restore the topology, secrets and certificate authorities to a directory, unless they are already there.

    Raises ClusterError (exit 2) if the directory belongs to another cluster.

    Args:
        target: The directory to restore to.
        store: The location of the backup repository, in a format that `store.fetch_source` accepts.
        keys: The repository keys from the recovery sheet.
        credentials: The credentials for a repository in a bucket.
    """
    copy_folder = target.absolute().parent / f".{target.name}.store"
    repository = open_repository(fetch_source(store, copy_folder, credentials), keys)
    if target.is_dir() and (target / repository.bundle.topology).is_file():
        workspace = Workspace.open(target / repository.bundle.topology)
    else:
        workspace = Workspace.open(restore_bundle(repository.bundle, target))
    install_host_keys(workspace, target / KNOWN_HOSTS)
    return RebuiltCluster(workspace, replace(repository, node=repository_owner(workspace, repository.node, keys)))


def install_host_keys(workspace: Workspace, restored: Path) -> None:
    """Install the restored SSH host keys of the nodes, unless this machine already has the cluster's host keys."""
    if restored.exists() and not workspace.paths.known_hosts.exists():
        write(workspace.paths.known_hosts, restored.read_bytes())
        restored.unlink()


def repository_owner(workspace: Workspace, node: str, keys: Keys) -> str:
    """Return the backup node whose repository key equals `keys[node]`.

    Raises ClusterError (exit 2) if no node has this key.
    """
    secrets = Secrets.open(workspace.paths.secrets, workspace.paths.name).entries()
    for host in backup_nodes(workspace):
        secret = secrets.get(backup_repository(host.name))
        if secret and secret.value == keys[node]:
            return host.name
    raise ClusterError(
        "the repository does not belong to a backup node of this cluster",
        where=str(workspace.paths.topology),
        why="" if node == UNKNOWN_NODE else f"according to the recovery sheet, it belongs to {node}",
        hint="choose a new directory",
        code=Exit.USAGE,
    )


def install_repository(rebuilt: RebuiltCluster, run: Run, reachable: Sequence[str]) -> None:
    """Copy the repository to its backup node, unless the node already has a repository.

    The backups of each database are then paused until the database has been restored. The repository becomes valid
    only when the copy is complete. Raises ClusterError if the copy fails, or if the target directory contains
    other files.
    """
    node = rebuilt.store.node
    if node not in reachable:
        raise ClusterError(
            f"{node} is unreachable",
            why="the repository must be copied to this node",
            hint="start the node, then run the same command again",
            code=Exit.UNREACHABLE,
        )
    host = rebuilt.workspace.inventory.host(node)
    target = str(host.vars["backup_store"])
    with run.stage(STAGE, TITLE):
        if host.vars.get("backup_s3"):
            find_in_bucket(rebuilt, run, host, target)
            return
        findings = ssh.run(host, INSPECT_SCRIPT.format(target)).out.split()
        if findings[:1] == ["there"]:
            run.emit(Step(STAGE, f"{target} already contains a repository", node, keep=True))
            return
        if "whole" not in findings:
            if set(findings) - {".coming", "lost+found"}:
                raise ClusterError(
                    f"{target} contains other files",
                    where=node,
                    hint="move them away, and run the same command again",
                )
            copy_repository(rebuilt.store.source, host, RECEIVE_SCRIPT.format(target))
        result = ssh.run(host, INSTALL_SCRIPT.format(target, WAITING_DIR, names_to_restore(rebuilt)), timeout=600)
        if result.rc != 0:
            raise copy_error(host, result.err)
        run.emit(Step(STAGE, f"the repository is in {target}", node, keep=True))


def find_in_bucket(rebuilt: RebuiltCluster, run: Run, host: Host, target: str) -> None:
    """Check that the repository is in the node's bucket. On a new node, pause backups until the data is restored.

    Raises ClusterError if the repository is not in the bucket. The user must then copy it there, because this
    command never writes to a bucket.
    """
    secrets = Secrets.open(rebuilt.workspace.paths.secrets, rebuilt.workspace.paths.name)
    key = secrets.entry(backup_repository(host.name)).value
    process = run_restic(s3.bucket_credentials(rebuilt.workspace)[host.name], key, "cat", "config")
    if process.returncode != 0:
        raise ClusterError(
            f"no repository of {host.name} can be read in {target}",
            where=str(rebuilt.workspace.paths.topology),
            why=restic_error(process),
            hint=f"copy {repository_location(rebuilt.store.source)} there first, for example with rclone, "
            "or change `store` in the topology; then run the same command again",
        )
    result = ssh.run(host, MARK_WAITING.format(WAITING_DIR, names_to_restore(rebuilt)))
    if result.rc != 0:
        raise copy_error(host, result.err)
    already_used = result.out.split() == ["known"]
    run.emit(
        Step(STAGE, f"the repository is in {target}{' already' if already_used else ''}", host.name, keep=True)
    )


def names_to_restore(rebuilt: RebuiltCluster) -> str:
    """Return the names of the databases and file sets to restore from the repository, separated by spaces."""
    return " ".join([*repository_databases(rebuilt), *file_sets(rebuilt.workspace.topology)])


def copy_repository(source: Source, host: Host, command: str) -> None:
    """Copy a repository to a node as a tar stream. Raises ClusterError if the repository is in a bucket."""
    if isinstance(source, s3.Credentials):
        raise ClusterError(
            f"the repository is in a bucket, but {host.name} needs it in {host.vars['backup_store']}",
            where=source.repository,
            hint="copy the bucket to a directory, for example with rclone, and pass that directory to "
            "--restore-from; or set the node's `store` in the topology to the bucket, "
            "and run the same command again",
        )
    sender = subprocess.Popen(
        ["tar", "--create", "--file=-", "--directory", str(source), *REPOSITORY_PARTS], stdout=subprocess.PIPE
    )
    receiver = start_piped(host, command, stdin=sender.stdout)
    assert sender.stdout
    sender.stdout.close()
    _, stderr = receiver.communicate()
    if sender.wait() != 0 or receiver.returncode != 0:
        raise copy_error(host, stderr.decode(errors="replace"))


def copy_error(host: Host, stderr: str) -> ClusterError:
    """Return the error for an incomplete copy of the repository."""
    reason = stderr.strip().split("\n")[-1]
    return ClusterError(
        "the repository was not copied", where=host.name, why=reason, hint="run the same command again"
    )


def finish_restores(rebuilt: RebuiltCluster) -> Mapping[str, str]:
    """Finish interrupted restores of whole databases.

    While a restore is unfinished, the database's servers do not start, not even with `cluster up`.
    """
    return {
        name: restore_database(rebuilt, name, ())
        for name in backed_up_databases(rebuilt.workspace.topology)
        if has_unfinished_restore(rebuilt.workspace, name)
    }


def repository_databases(rebuilt: RebuiltCluster) -> tuple[str, ...]:
    """Return the databases that are backed up in this repository."""
    return tuple(databases_backed_up_by(rebuilt.workspace.topology, rebuilt.store.node))


def has_unfinished_restore(workspace: Workspace, name: str) -> bool:
    """Return whether a database has an unfinished restore. Return False if its nodes do not respond yet."""
    try:
        note = find_note(data_states(LiveDatabase(name, workspace.topology.databases[name], workspace)))
    except ClusterError:
        return False
    return note is not None and note.phase not in notes.FINISHED_PHASES


def restore(rebuilt: RebuiltCluster) -> Mapping[str, str]:
    """Restore missing databases and file sets. Return a description of each outcome, by name.

    A failure does not stop the other restores. If any restore failed, the results are printed at the end, and
    then the first ClusterError is raised.
    """
    workspace, source = rebuilt.workspace, rebuilt.store.node
    reply = list_backups((workspace.inventory.host(source),))[source]
    if reason := reply.get("why"):
        raise ClusterError(
            f"{source} cannot list its backups", why=reason, hint="fix the cause, then run the same command again"
        )
    results: dict[str, str] = {}
    errors: list[ClusterError] = []
    for name in (*backed_up_databases(workspace.topology), *file_sets(workspace.topology)):
        try:
            results[name] = restore_by_name(rebuilt, name, reply["backups"])
        except ClusterError as error:
            errors.append(error)
            results[name] = f"was not restored: {error.what}"
    if errors:
        report_results(results)
        raise errors[0]
    return results


def restore_by_name(rebuilt: RebuiltCluster, name: str, rows: Sequence[Mapping[str, Any]]) -> str:
    """Restore a database or a file set, and return a description of the outcome."""
    topology = rebuilt.workspace.topology
    if name in file_sets(topology):
        return restore_file_set(rebuilt, name, rows)
    if (active := active_site(LiveDatabase(name, topology.databases[name], rebuilt.workspace)).name) != name:
        resume_backups(rebuilt, name)
        return f"gets its data from {active}"
    if name in repository_databases(rebuilt):
        return restore_database(rebuilt, name, rows)
    return f"is not in this repository; it is backed up on {', '.join(backup_nodes_of(topology, name))}"


def restore_database(rebuilt: RebuiltCluster, name: str, rows: Sequence[Mapping[str, Any]]) -> str:
    """Restore a database to the latest position in the repository, preferably from a tested backup."""
    workspace, source = rebuilt.workspace, rebuilt.store.node
    live = LiveDatabase(name, workspace.topology.databases[name], workspace)
    note = find_note(data_states(live))
    unfinished = note is not None and note.phase not in notes.FINISHED_PHASES
    tables = 0 if unfinished else int(live.query(in_place.choose_seed_node(live), COUNT_TABLES)[0][0])
    if tables and note is None:
        refuse_other_data(live, rows, source)
    if tables or (note and not unfinished):
        resume_backups(rebuilt, name)
        return f"has {tables} tables, and was not changed"
    request: RestoreRequest | None = RestoreRequest(name, node=source)
    if not unfinished and (request := best_request(rebuilt, name, rows)) is None:
        resume_backups(rebuilt, name)
        return "was never backed up, and is empty"
    assert request
    outcome: RestoreResult = in_place.replace_data(workspace, replace(request, yes=True))
    return f"was restored to {outcome.result['to']}"


def refuse_other_data(live: LiveDatabase, rows: Sequence[Mapping[str, Any]], backup_node: str) -> None:
    """Raise ClusterError if a database already has tables, but lacks transactions that are in its backups.

    This happens if an application creates its tables in the new, empty database before the restore begins.
    """
    for _, backup_position in restore_points(rows, live.name)[:1]:
        query = POSITION_QUERIES[live.database.engine]
        position = "".join(row[0] for row in live.query(in_place.choose_seed_node(live), query))
        if not positions.reaches(position, backup_position):
            raise ClusterError(
                "the database already has tables, but not the data of its backups",
                where=f"database {live.name}",
                why=f"it is at position {position or 'none'}, and the backups reach {backup_position}; "
                "an application may have created the tables",
                hint=f"to restore it and set these tables aside: cluster restore {live.name} --to cluster; "
                "to keep them and resume its backups: "
                f"cluster exec -n {backup_node} -- rm {WAITING_DIR}/{live.name}",
            )


def best_request(rebuilt: RebuiltCluster, name: str, rows: Sequence[Mapping[str, Any]]) -> RestoreRequest | None:
    """Return the request for the best restore point that the backup node is able to restore.

    `restore_points` defines which point is best. Returns None if there is no backup. Raises ClusterError if
    backups exist, but the node can restore none of the points.
    """
    refuse_unclear_history(rows, name, rebuilt.store.node)
    source = rebuilt.workspace.inventory.host(rebuilt.store.node)
    first_error: ClusterError | None = None
    for backup_id, position in restore_points(rows, name):
        request = RestoreRequest(name, position, backup_id, source.name)
        try:
            plan_on_node(source, name, node_request(request))
        except ClusterError as error:
            first_error = first_error or error
        else:
            return request
    if first_error:
        raise first_error
    return None


def refuse_unclear_history(rows: Sequence[Mapping[str, Any]], name: str, backup_node: str) -> None:
    """Raise ClusterError if the data that the user wants might be in backups from before the last restore.

    That is the case if no full or incremental backup was made after that restore. It is also the case if the
    database was replaced by a new, empty one, and both the old and the new database have backups.
    """
    backups = [row for row in rows if row["database"] == name]
    marker = next((row for row in reversed(backups) if row["kind"] == "restored"), None)
    earlier = [
        row for row in backups if marker and row["kind"] in DATA_BACKUP_KINDS and row["history"] != marker["id"]
    ]
    if not marker or not earlier:
        return
    if not restore_points(rows, name):
        reason = f"no full or incremental backup was made after {marker['id']} ({marker['position']})"
    elif marker.get("replaced"):
        reason = f"the database was replaced by a new, empty one ({marker['id']}), and both have backups"
    else:
        return
    raise ClusterError(
        "it is unclear which backup to restore",
        where=f"database {name} on {backup_node}",
        why=reason,
        hint=f"choose a restore point from `cluster backups {name}`, "
        f"then run: cluster restore {name} --to cluster --at POINT",
    )


def restore_points(rows: Sequence[Mapping[str, Any]], name: str) -> list[tuple[str, str]]:
    """Return the possible restore points of a database as pairs (backup id, GTID position), the best first.

    Only backups made after the database's last restore are considered. The latest position is best. If positions
    are equal, a backup that passed a restore test is preferred. Any remaining tie goes to the newer backup.
    """
    backups = [row for row in rows if row["database"] == name]
    history = next((row["id"] for row in reversed(backups) if row["kind"] == "restored"), "")
    current = [row for row in backups if row["history"] == history and row["kind"] != "restored"]
    logs = [row["position"] for row in current if row["kind"] == "binlogs"]
    points = [
        (max([row["position"], *logs[-1:]], key=transaction_count), row)
        for row in current
        if row["kind"] in DATA_BACKUP_KINDS
    ]
    points.sort(key=lambda point: (transaction_count(point[0]), point[1]["proven"], point[1]["at"]), reverse=True)
    return [(row["id"], position) for position, row in points]


def transaction_count(position: str) -> int:
    """Return the number of transactions up to a GTID position.

    For MariaDB, this is the sequence number in the position, or 0 for an empty position. There is only one
    sequence number, because a database has only one GTID domain. For MySQL, it is the size of the GTID set.
    """
    return len(GtidSet.parse(position)) if ":" in position else int(position.rsplit("-", 1)[-1] or 0)


def restore_file_set(rebuilt: RebuiltCluster, name: str, rows: Sequence[Mapping[str, Any]]) -> str:
    """Restore a file set, but only the files that are missing on the nodes."""
    if not any(row["kind"] == "files" and row["files"] == name for row in rows):
        resume_backups(rebuilt, name)
        return "were never backed up"
    store = stores_by_name(rebuilt.workspace.topology).get(name)
    if store and not store.in_rebuild:
        resume_backups(rebuilt, name)
        return "is not needed for a rebuild, and was not restored"
    request = RestoreRequest(name, node=rebuilt.store.node, yes=True)
    outcome = filesets.restore_in_place(rebuilt.workspace, name, request, absent=True)
    resume_backups(rebuilt, name)
    if store and outcome.result["nodes"]:
        return f"was restored from {', '.join(dict.fromkeys(outcome.result['copies'].values()))}"
    if store:
        return f"has data, and was not changed; to replace it: cluster restore {name} --to cluster"
    return f"were restored where they were missing; existing files were not changed, see: cluster backups {name}"


def resume_backups(rebuilt: RebuiltCluster, name: str) -> None:
    """Resume the backups of a database or file set."""
    host = rebuilt.workspace.inventory.host(rebuilt.store.node)
    result = ssh.run(host, f"rm -f {WAITING_DIR}/{name}")
    if result.rc != 0:
        hint = "run the same command again"
        raise ClusterError(
            f"backups of {name} could not be resumed", where=host.name, why=result.err.strip(), hint=hint
        )


def report_results(results: Mapping[str, str]) -> None:
    """Report one line with the outcome for each database or file set."""
    for name, description in results.items():
        tell(f"{name} {description}")
