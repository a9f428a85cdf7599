"""Back up and restore the cluster's own files: the topology, the files that it refers to, the secrets and keys.

These files are encrypted on the control machine, and no node can decrypt them.
"""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.contract.secret_names import RECOVERY_KEY
from cluster_cli.control.backup_nodes import BACKUP_PROGRAM, parse_reply
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import copies
from cluster_cli.operations.backups.bundle import (
    Bundle,
    collect_bundle,
    compress_archive,
    digest,
    files_not_stored,
    read_bundle,
    refuse_not_empty,
    restore_bundle,
)
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import secrets_of
from cluster_cli.runs.run import Run, record_run
from cluster_cli.security.secrets.declared import get_or_create_secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import decrypt, encrypt
from cluster_cli.services.backup.own_files import all_copy_nodes
from cluster_cli.topology.backup import OWN_FILES

STAGE, TITLE = "own", "Back up the cluster's own files"
TIMEOUT_SECONDS = 300.0
Reply = dict[str, Any]  # a node's reply; for its keys, see cluster_node/backup/cluster_files.py


def copy_hosts(workspace: Workspace) -> tuple[Host, ...]:
    """Return the nodes that keep the cluster's own files. Raises ClusterError (exit 2) if there are none."""
    if not (names := all_copy_nodes(workspace.topology)):
        raise ClusterError(
            "no node keeps the cluster's own files",
            where=workspace.topology.name,
            hint="add `own_files: {nodes: [NODE]}` to the topology, then run `cluster up`",
            code=Exit.USAGE,
        )
    return tuple(workspace.inventory.host(name) for name in names)


def has_repository(host: Host) -> bool:
    """Return whether a node has a backup repository, that is, whether it is a backup node."""
    return "backup" in host.groups


def back_up(workspace: Workspace, hosts: Sequence[Host]) -> dict[str, Reply]:
    """Back up the cluster's own files to these nodes, and return each node's reply.

    After a success, the reply has `id` (the backup's id) and `new` (whether a new version was stored). After a
    failure, it has `why` (the error).
    """
    key = recovery_key(workspace)  # create the key first, so that the backed-up secrets include it
    archive = collect_bundle(workspace).to_tar()
    version = {"digest": digest(archive)}
    plain_hosts = [host for host in hosts if not has_repository(host)]
    replies = ssh.on_all(plain_hosts, lambda host: parse_reply(copies.send_request(host, "last")))
    unchanged = {node: reply for node, reply in replies.items() if reply.get("digest") == version["digest"]}
    up_to_date = {node: {**reply, "new": False} for node, reply in unchanged.items()}
    if len(up_to_date) == len(hosts):
        return up_to_date  # nothing changed, so skip the encryption, which takes half a second
    version["sealed"] = encrypt(compress_archive(archive), key.encode()).decode()

    def store(host: Host) -> Reply:
        if has_repository(host):
            output = ssh.run(host, f"{BACKUP_PROGRAM} own", stdin=json.dumps(version), timeout=TIMEOUT_SECONDS)
            return parse_reply(output)
        return up_to_date.get(host.name) or parse_reply(copies.send_request(host, "store", **version)) | {
            "new": True
        }

    return ssh.on_all(hosts, store)


def back_up_in_stage(run: Run, hosts: Sequence[Host]) -> bool:
    """Back up the cluster's own files as a stage of a run. Return whether a node stored a new version.

    Raises ClusterError if a node fails.
    """
    changed = False
    with run.stage(STAGE, TITLE):
        for node, reply in back_up(run.workspace, hosts).items():
            if "why" in reply:
                raise ClusterError(
                    "the cluster's own files were not backed up",
                    where=node,
                    why=reply["why"],
                    hint="make the node reachable, or update it with `cluster up`; "
                    "then run: cluster backup run cluster",
                )
            if reply["new"]:
                changed = True
                run.emit(Step(STAGE, f"backed up as {reply['id']}", node))
        for path, reason in files_not_stored(run.workspace.topology, run.workspace.paths.topology):
            run.emit(Step(STAGE, f"{path} is not backed up: {reason}", keep=True))
    return changed


def recovery_key(workspace: Workspace) -> str:
    """Return the key that encrypts the cluster's own files. Create it if it is missing."""
    paths = workspace.paths
    return get_or_create_secret(Secrets.open(paths.secrets, paths.name), RECOVERY_KEY).value


def fetch_bundle(host: Host, key: str, backup_id: str = "") -> tuple[str, Bundle]:
    """Return the id and content of a backup of the cluster's own files, by default the latest.

    Raises ClusterError if there is no such backup, if the key is wrong, or if the content is damaged.
    """
    if has_repository(host):
        command = f"{BACKUP_PROGRAM} own-give {ssh.shell_quote(backup_id) if backup_id else ''}"
        output = ssh.run(host, command, timeout=TIMEOUT_SECONDS)
    else:
        output = copies.send_request(host, "give", chosen=backup_id)
    reply = parse_reply(output)
    if "why" in reply:
        raise ClusterError(
            "the cluster's own files cannot be fetched",
            where=host.name,
            why=reply["why"],
            hint="list the backups: cluster backups cluster",
            code=output.exit_code,
        )
    return reply["id"], decrypt_bundle(
        reply["sealed"].encode(), key, reply["digest"], f"{reply['id']} on {host.name}"
    )


def decrypt_bundle(encrypted: bytes, key: str, expected_digest: str, where: str) -> Bundle:
    """Return the decrypted bundle. Raises ClusterError if the key is wrong, or if the content was changed."""
    try:
        bundle = read_bundle(decrypt(encrypted, key.encode(), Path(where)), where)
    except ClusterError as error:
        raise ClusterError(
            "the recovery key does not open the cluster's own files",
            where=where,
            why=error.why or error.what,
            hint="compare the key with the recovery sheet; an old sheet may have an old key",
        ) from None
    if digest(bundle.to_tar()) != expected_digest:
        raise ClusterError(
            "the cluster's own files differ from the backup",
            where=where,
            why="their digest does not match the digest that was stored with the backup",
            hint="choose an older backup with --backup, or another node with --from",
        )
    return bundle


def results_by_node(run: Run, hosts: Sequence[Host], step: str) -> list[dict[str, Any]]:
    """Back up or verify the cluster's own files on these nodes, and return a result for each node.

    If `step` is "verify", the result says whether the node's latest backup can be decrypted.
    """

    def check(host: Host) -> dict[str, Any]:
        try:
            backup, bundle = fetch_bundle(host, key)
        except ClusterError as error:
            return {"ok": False, "why": f"{error.what}: {error.why}", "result": None}
        return {"ok": True, "why": "", "result": {"id": backup, "files": len(bundle.files)}}

    if step == "verify":
        key = recovery_key(run.workspace)
        rows: Mapping[str, dict[str, Any]] = ssh.on_all(hosts, check)
    else:
        replies = back_up(run.workspace, hosts)
        rows = {
            node: {
                "ok": "why" not in result,
                "why": result.get("why", ""),
                "result": None if "why" in result else result,
            }
            for node, result in replies.items()
        }
    return [{"step": step, "database": OWN_FILES, "node": node, **row} for node, row in rows.items()]


def source_host(workspace: Workspace, name: str | None) -> Host:
    """Return the node to restore from: the named node, or else the first node with the cluster's own files.

    Raises ClusterError (exit 2) if the named node does not keep these files.
    """
    hosts = {host.name: host for host in copy_hosts(workspace)}
    if name and name not in hosts:
        message = f"{name} has no copy of the cluster's own files"
        raise ClusterError(message, hint=f"choose one of these nodes: {', '.join(hosts)}", code=Exit.USAGE)
    return hosts[name] if name else next(iter(hosts.values()))


def restore_into(workspace: Workspace, request: RestoreRequest, folder: Path) -> RestoreResult:
    """Restore the topology, the secrets and related files to a directory on this machine.

    Raises ClusterError (exit 2) if the directory is not empty.
    """
    refuse_not_empty(folder)
    host = source_host(workspace, request.node)
    arguments = {"database": OWN_FILES, "into": str(folder), "backup": request.backup, "node": host.name}
    with (
        record_run(workspace, "restore", ["restore"], arguments=arguments, any_secrets=True) as run,
        run.stage("restore", "Restore the cluster's own files"),
    ):
        backup, bundle = fetch_bundle(host, secrets_of(workspace).get(RECOVERY_KEY), request.backup or "")
        if not request.dry:
            restore_bundle(bundle, folder)
    result = {"id": backup, "into": str(folder), "files": sorted(bundle.files)}
    return RestoreResult(OWN_FILES, host.name, request.dry, result)
