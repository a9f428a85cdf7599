"""Back up and restore the cluster's own files: the topology, the files it refers to, the secrets and the keys.

They are encrypted on the control machine, and no node can decrypt them.
"""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.contract.secret_names import RECOVERY
from cluster_cli.databases.exchange import BACKUP_PROGRAM
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import copies
from cluster_cli.operations.backups.bundle import (
    Bundle,
    compressed,
    digest,
    files_not_stored,
    gather,
    read,
    refuse_not_empty,
    restore_bundle,
)
from cluster_cli.operations.backups.nodes import parsed_answer
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run, recorded
from cluster_cli.security.secrets.declared import value_of
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import decrypt, encrypt
from cluster_cli.services.backup.own_files import all_copy_nodes
from cluster_cli.topology.backup import OWN_FILES

STAGE, TITLE = "own", "Back up the cluster's own files"
SECONDS = 300.0
Reply = dict[str, Any]  # a node's answer; for its keys, see cluster_node/backup/cluster_files.py


def copy_hosts(workspace: Workspace) -> tuple[Host, ...]:
    """Return the nodes that keep the cluster's own files. Raises ClusterError (exit 2) if there are none."""
    if not (names := all_copy_nodes(workspace.topology)):
        raise ClusterError(
            "no node keeps the cluster's own files",
            where=workspace.topology.name,
            hint="name some in the topology: own_files: {nodes: [NODE]}; then: cluster up",
            code=Exit.USAGE,
        )
    return tuple(workspace.inventory.host(name) for name in names)


def has_repository(host: Host) -> bool:
    """Return whether a node is a backup node."""
    return "backup" in host.groups


def back_up(workspace: Workspace, hosts: Sequence[Host]) -> dict[str, Reply]:
    """Back up the cluster's own files to these nodes, and return each node's reply.

    A reply has `id` (the backup's id) and `new` (whether a new version was stored), or `why` (the error).
    """
    key = recovery_key(workspace)  # create the key before the secrets are read, so that they include it
    packed = gather(workspace).packed()
    version = {"digest": digest(packed)}
    others = [host for host in hosts if not has_repository(host)]
    replies = ssh.on_all(others, lambda host: parsed_answer(copies.ask(host, "last")))
    unchanged = {node: reply for node, reply in replies.items() if reply.get("digest") == version["digest"]}
    done = {node: {**reply, "new": False} for node, reply in unchanged.items()}
    if len(done) == len(hosts):
        return done  # nothing changed; skip the encryption, which takes half a second
    version["sealed"] = encrypt(compressed(packed), key.encode()).decode()

    def store(host: Host) -> Reply:
        if has_repository(host):
            answer = ssh.run(host, f"{BACKUP_PROGRAM} own", stdin=json.dumps(version), timeout=SECONDS)
            return parsed_answer(answer)
        return done.get(host.name) or parsed_answer(copies.ask(host, "store", **version)) | {"new": True}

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
                    hint="make the node reachable, or update it with cluster up; then: cluster backup run cluster",
                )
            if reply["new"]:
                changed = True
                run.emit(Step(STAGE, f"backed up as {reply['id']}", node))
        for path, why in files_not_stored(run.workspace.topology, run.workspace.paths.topology):
            run.emit(Step(STAGE, f"{path} is not backed up: {why}", keep=True))
    return changed


def recovery_key(workspace: Workspace) -> str:
    """Return the key that encrypts the cluster's own files. Create it if it is missing."""
    paths = workspace.paths
    return value_of(Secrets.open(paths.secrets, paths.name), RECOVERY).value


def fetch(host: Host, key: str, chosen: str = "") -> tuple[str, Bundle]:
    """Return the id and content of a backup of the cluster's own files, by default the latest.

    Raises ClusterError if there is none, if the key is wrong, or if the content is damaged.
    """
    if has_repository(host):
        command = f"{BACKUP_PROGRAM} own-give {ssh.quoted(chosen) if chosen else ''}"
        answer = ssh.run(host, command, timeout=SECONDS)
    else:
        answer = copies.ask(host, "give", chosen=chosen)
    reply = parsed_answer(answer)
    if "why" in reply:
        raise ClusterError(
            "the cluster's own files cannot be fetched",
            where=host.name,
            why=reply["why"],
            hint="list the backups: cluster backups cluster",
            code=answer.exit_code,
        )
    return reply["id"], decrypted(reply["sealed"].encode(), key, reply["digest"], f"{reply['id']} on {host.name}")


def decrypted(sealed: bytes, key: str, expected: str, where: str) -> Bundle:
    """Return the decrypted bundle. Raises ClusterError if the key is wrong, or if the content was changed."""
    try:
        bundle = read(decrypt(sealed, key.encode(), Path(where)), where)
    except ClusterError as error:
        raise ClusterError(
            "the recovery key does not open the cluster's own files",
            where=where,
            why=error.why or error.what,
            hint="compare the key with the recovery sheet; an old sheet may have an old key",
        ) from None
    if digest(bundle.packed()) != expected:
        raise ClusterError(
            "the cluster's own files differ from the backup",
            where=where,
            why="their digest differs",
            hint="choose an older backup with --backup, or another node with --from",
        )
    return bundle


def results_by_node(run: Run, hosts: Sequence[Host], step: str) -> list[dict[str, Any]]:
    """Back up or verify the cluster's own files on these nodes, and return a result for each node.

    If `step` is "verify", the result says whether the node's latest backup can be decrypted.
    """

    def check(host: Host) -> dict[str, Any]:
        try:
            backup, bundle = fetch(host, key)
        except ClusterError as error:
            return {"ok": False, "why": f"{error.what}: {error.why}", "result": None}
        return {"ok": True, "why": "", "result": {"id": backup, "files": len(bundle.files)}}

    if step == "verify":
        key = recovery_key(run.workspace)
        rows: Mapping[str, dict[str, Any]] = ssh.on_all(hosts, check)
    else:
        reply = back_up(run.workspace, hosts)
        rows = {
            node: {"ok": "why" not in each, "why": each.get("why", ""), "result": None if "why" in each else each}
            for node, each in reply.items()
        }
    return [{"step": step, "database": OWN_FILES, "node": node, **row} for node, row in rows.items()]


def source_host(workspace: Workspace, name: str | None) -> Host:
    """Return the node to restore from: the named one, or else the first that keeps the cluster's own files.

    Raises ClusterError (exit 2) if the named node does not keep them.
    """
    hosts = {host.name: host for host in copy_hosts(workspace)}
    if name and name not in hosts:
        what = f"{name} has no copy of the cluster's own files"
        raise ClusterError(what, hint=f"name one of {', '.join(hosts)}", code=Exit.USAGE)
    return hosts[name] if name else next(iter(hosts.values()))


def restore_into(workspace: Workspace, request: RestoreRequest, folder: Path) -> RestoreResult:
    """Restore topology, secrets and related files to a directory on this machine.

    Raises ClusterError (exit 2) if the directory is not empty.
    """
    refuse_not_empty(folder)
    host = source_host(workspace, request.node)
    arguments = {"database": OWN_FILES, "into": str(folder), "backup": request.backup, "node": host.name}
    with (
        recorded(workspace, "restore", ["restore"], arguments=arguments, plain=request.plain) as run,
        run.stage("restore", "Restore the cluster's own files"),
    ):
        backup, bundle = fetch(host, recovery_key(workspace), request.backup or "")
        if not request.dry:
            restore_bundle(bundle, folder)
    result = {"id": backup, "into": str(folder), "files": sorted(bundle.files)}
    return RestoreResult(OWN_FILES, host.name, request.dry, result)
