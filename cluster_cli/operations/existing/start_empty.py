"""Require `--start-empty` before a store that has backups starts without its data."""

import json
import socket
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from shlex import quote
from urllib.parse import urlsplit

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.contract.secret_names import backup_repository
from cluster_cli.contract.stores import Directory
from cluster_cli.control.backup_nodes import BACKUP_PROGRAM, LIST_SECONDS, parse_reply
from cluster_cli.nodes import ssh
from cluster_cli.operations.existing.empty_stores import EmptyStore, backed_up_stores
from cluster_cli.operations.rehearsal.applied import ARCHIVE
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import secrets_of
from cluster_cli.services import SERVICES
from cluster_cli.topology.database_copies import backup_nodes_of
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean
from cluster_node.backup.backup import COPY_KINDS, FILES

ALL = "all"
PROGRAM_PATH = BACKUP_PROGRAM.split()[-1]
CONNECT_SECONDS = 5
NOT_INSTALLED = 99  # an exit code
Newest = Mapping[str, str]  # the id of the newest backup, by the name of the store


@dataclass(frozen=True)
class LostStore:
    """An empty store that has backups, or may have. `backup` is the id of the newest, or "" if that is unknown."""

    empty: EmptyStore
    backup_node: str
    backup: str

    def __str__(self) -> str:
        state = "has backups of it" if self.backup else "may have backups of it, but they could not be listed"
        return f"{self.empty.name}: no data was found on {', '.join(self.empty.nodes)}; {self.backup_node} {state}"

    @property
    def restore_command(self) -> str:
        """The command that restores it. It names the backup, because later ones will be of the empty store."""
        store = self.empty.store
        has_one_series = store is not None and (not isinstance(store, Directory) or store.shared)
        option = f" --backup {self.backup}" if self.backup and has_one_series else ""
        return f"cluster restore {self.empty.name} --to cluster{option}"

    @property
    def waits_for_restore(self) -> bool:
        """Whether its stage can prepare the nodes for a restore without starting the service."""
        return bool(self.empty.store and self.empty.store.finished_by)


def expand_names(topology: Topology, names: Sequence[str]) -> Sequence[str]:
    """Return the databases and stores that `--start-empty` names. Raises ClusterError (exit 2) for other names."""
    declared = [store.name for service in SERVICES for store in service.stores(topology)]
    known = list(dict.fromkeys([*topology.databases, *backed_up_stores(topology), *declared]))
    for name in (name for name in names if name not in (*known, ALL)):
        raise ClusterError(f'no database or store "{name}"', hint=did_you_mean(name, known), code=Exit.USAGE)
    return known if ALL in names else names


def lost_stores(
    workspace: Workspace, stores: Sequence[EmptyStore], set_up: Mapping[str, bool]
) -> tuple[LostStore, ...]:
    """Return those of these empty stores that have backups. `set_up` is as in `Machines`."""
    nodes = {store.name: backup_nodes_of(workspace.topology, store.name) for store in stores}
    hosts = map(workspace.host, {node for names in nodes.values() for node in names})
    listed = ssh.on_all(hosts, lambda host: newest_backups(workspace, host, set_up.get(host.name)))
    has_existed = any(set_up.values()) or (
        not workspace.topology.traits.disposable and (workspace.paths.state / ARCHIVE).exists()
    )

    def candidates(store: EmptyStore) -> Iterator[LostStore]:
        for node in nodes[store.name]:
            if backup := (listed[node] or {}).get(store.name):
                yield LostStore(store, node, backup)
        # On machines that were set up, an empty store is most likely one that is being added.
        if has_existed and not any(map(set_up.get, store.nodes)):
            yield from (LostStore(store, node, "") for node in nodes[store.name] if listed[node] is None)

    return tuple(lost for store in stores if (lost := next(candidates(store), None)))


def newest_backups(workspace: Workspace, host: Host, is_set_up: bool | None) -> Newest | None:
    """Return the newest backups in a backup node's repository, or None if they cannot be listed."""
    if is_set_up is None:
        return None
    if not is_set_up and workspace.topology.traits.disposable:
        return {}
    # A new machine may have the disk with the repository, but cannot read it yet.
    repository = quote(f"{host.vars['backup_store']}/config")
    command = f"[ -e {PROGRAM_PATH} ] || [ -e {repository} ] || exit {NOT_INSTALLED}; {BACKUP_PROGRAM} list"
    reply = ssh.run(host, command, timeout=LIST_SECONDS)
    if reply.rc == NOT_INSTALLED:
        return newest_in_bucket(workspace, host) if host.vars.get("backup_s3") else {}
    listing = parse_reply(reply)
    return None if "why" in listing else newest_of(listing["backups"])


def newest_in_bucket(workspace: Workspace, host: Host) -> Newest | None:
    """Return the newest backups in the bucket of a backup node that is not set up, or None if that fails."""
    from cluster_cli.operations.backups import s3, store  # slow to import
    from cluster_node.backup.backup import parse_snapshots

    try:
        bucket, key = s3.bucket_credentials(workspace)[host.name], backup_repository(host.name)
        # Perhaps only the nodes reach the bucket, and restic would try for minutes.
        url = urlsplit(bucket.repository.removeprefix(s3.SCHEME))
        socket.create_connection(
            (url.hostname, url.port or socket.getservbyname(url.scheme)), CONNECT_SECONDS
        ).close()
        result = store.run_restic(bucket, secrets_of(workspace).get(key), "snapshots", "--json")
    except (ClusterError, OSError):
        return None
    if result.returncode:
        return {} if "does not exist" in store.restic_error(result) else None
    return newest_of([vars(backup) for backup in parse_snapshots(json.loads(result.stdout or b"[]") or [])[0]])


def newest_of(backups: Sequence[Mapping[str, str]]) -> Newest:
    """Return the id of the newest backup of each database and store."""
    in_order = sorted((row for row in backups if row["kind"] in (*COPY_KINDS, FILES)), key=lambda row: row["at"])
    return {row.get("files") or row["database"]: row["id"] for row in in_order}


def require_consent(
    lost: Sequence[LostStore], allowed: Collection[str], replaced: Collection[str] = ()
) -> list[str]:
    """Raise ClusterError (exit 6) unless these stores may start empty. Return those that wait for a restore.

    Args:
        replaced: The nodes that the user has agreed to replace, and so to lose what only they have.
    """
    missing = [it for it in lost if it.empty.name not in allowed and not {*it.empty.nodes} <= {*replaced}]
    if refused := [store for store in missing if not store.waits_for_restore]:
        names = [store.empty.name for store in refused]
        options = " ".join(f"--start-empty {name}" for name in dict.fromkeys([*allowed, *names]))
        steps = [f"cluster up {options}", *(store.restore_command for store in refused)]
        raise ClusterError(
            f"{', '.join(names)} would start empty in place of data that has backups; nothing was changed",
            why="\n         ".join(map(str, refused)),
            hint="if machines or disks with the data still exist, bring them back. Otherwise keep applications "
            "stopped, and restore (without the data, run only the first command):"
            + "".join(f"\n           {step}" for step in steps),
            code=Exit.SERVICES_IN_USE,
        )
    return [store.empty.name for store in missing]
