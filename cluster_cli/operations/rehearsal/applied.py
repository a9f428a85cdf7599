"""Keep the files that a cluster last got, which are where a rehearsal starts."""

import io
import json
import os
import tarfile
from collections.abc import Mapping
from pathlib import Path

from cluster_cli.base import files
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import FILE_NAME
from cluster_cli.operations.backups.bundle import LEFT_OUT, files_not_stored, own_contents
from cluster_cli.render.designs import content_digest
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.node_state.given_files import fingerprint
from cluster_cli.topology.files import STATE_FOLDER, module_files, resolve_path
from cluster_cli.topology.local_files import local_files
from cluster_cli.topology.path_types import TLS_KEY
from cluster_cli.topology.playbook_files import used_files

ARCHIVE = "applied.tar"
DIGESTS = ".digests.json"  # stands beside the files, and also covers those that are not kept
Contents = Mapping[str, bytes]


def present_files(workspace: Workspace) -> Contents:
    """Return the topology and its files, without secrets. Raises ClusterError if they are too large."""
    paths = workspace.paths
    keys = (resolve_path(paths.topology, it.name) for it in local_files(workspace.topology) if it.kind == TLS_KEY)
    private = {key.read_bytes() for key in keys}
    left_out = (paths.grants.name, paths.secrets.name, STATE_FOLDER)
    contents = own_contents(workspace)
    topology = contents.pop(paths.topology.name)
    kept = {
        name: data
        for name, data in contents.items()
        if Path(name).parts[0] not in left_out and data not in private
    }
    return kept | {FILE_NAME: topology, DIGESTS: json.dumps(field_digests(workspace), sort_keys=True).encode()}


def field_digests(workspace: Workspace) -> dict[str, dict[str, object]]:
    """Return a digest of the files of each field, and whether some of them are not kept because of their place."""
    topology, path = workspace.topology, workspace.paths.topology
    not_kept, digests = {Path(name) for name, _ in files_not_stored(topology, path)}, {}
    for file in (file for file in local_files(topology) if file.kind not in LEFT_OUT):
        found = resolve_path(path, file.name)
        if file.field[0] == "playbooks":
            used = used_files(found, path)
        elif file.field[-1] == "module":
            used = [it for it in module_files(topology, path) if STATE_FOLDER not in it.parts]
        else:
            used = [found]
        # What is not kept can be large, so its content is not read.
        unread = [fingerprint(it) for it in used if it in not_kept]
        digest = content_digest([it for it in used if it not in not_kept]) + "".join(unread)
        digests[".".join(map(str, file.field))] = {"digest": digest, "is_outside": bool(unread)}
    return digests


def store_applied(workspace: Workspace) -> None:
    """Store the present files as those that the cluster has."""
    try:
        contents = present_files(workspace)
    except (ClusterError, OSError):  # `rehearse` says why
        (workspace.paths.state / ARCHIVE).unlink(missing_ok=True)
        return
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, data in contents.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))
    files.replace(workspace.paths.state / ARCHIVE, buffer.getvalue())


def applied_files(workspace: Workspace) -> Contents:
    """Return the files that the cluster last got. Raises ClusterError if this machine does not have them."""
    try:
        with tarfile.open(workspace.paths.state / ARCHIVE) as archive:
            return {info.name: file.read() for info in archive if (file := archive.extractfile(info))}
    except (OSError, tarfile.TarError) as error:
        raise ClusterError(
            "this control machine does not know which topology the cluster last got",
            why="no `cluster up` has stored it" if isinstance(error, FileNotFoundError) else str(error),
            hint=f"name a copy of the old topology: cluster rehearse {short_path(workspace)} --before PATH",
            code=Exit.USAGE,
        ) from None


def unpack(contents: Contents, folder: Path, *, replacing: Contents) -> None:
    """Write files into a directory, after deleting those of the version before."""
    for name in replacing:
        (folder / name).unlink(missing_ok=True)
    for name, data in contents.items():
        if os.path.commonpath([folder, os.path.normpath(folder / name)]) == str(folder):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(data)
