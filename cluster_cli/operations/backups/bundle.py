"""Pack the cluster's own files into an archive, so that another control machine can take over the cluster.

The "own files" are what the control machine needs to manage the cluster: the topology, the files that the topology
refers to, the secrets, the vault keys and the known host keys.
"""

import gzip
import hashlib
import io
import json
import os
import shutil
import tarfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace, sync_directory
from cluster_cli.base.paths import private_directory
from cluster_cli.operations.backups.design_files import design_contents, is_beside_design, real
from cluster_cli.render.designs import merged_file
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import VaultKey
from cluster_cli.security.secrets.vault_format import HEADER
from cluster_cli.topology.files import module_files, resolve_path
from cluster_cli.topology.local_files import local_files
from cluster_cli.topology.model import Topology
from cluster_cli.topology.path_types import LOGIN_KEY, SOFTWARE
from cluster_cli.topology.playbook_files import is_large, playbook_files

FORMAT = 1
MAX_BYTES = 16 << 20
METADATA_FILE, FILES_PREFIX, SECRETS, KNOWN_HOSTS, VAULT_KEY = (
    "about.json",
    "cluster/",
    "secrets.yml",
    "known_hosts",
    "vault-key",
)
LEFT_OUT = {LOGIN_KEY: "it is a private SSH key", SOFTWARE: "it is software; keep a copy, or fetch it again"}
OLD_KEY_PREFIX = f"{VAULT_KEY}.old-"  # followed by a number


@dataclass(frozen=True)
class Bundle:
    """The files that the control machine needs to manage a cluster.

    Attributes:
        cluster: The name of the cluster.
        topology: The name of the topology file.
        files: The contents of the topology file and of the files that it refers to, by relative path.
        secrets: All secrets as plain text.
        known_hosts: The stored SSH host keys.
        vault_key: The current vault key. If the user supplies the key through CLUSTER_VAULT_KEY_FILE, it is
            included only if something in `files` is encrypted. Otherwise this attribute is empty.
        old_keys: The earlier vault keys, newest first.
    """

    cluster: str
    topology: str
    files: Mapping[str, bytes]
    secrets: bytes = field(repr=False)
    known_hosts: bytes = b""
    vault_key: bytes = field(default=b"", repr=False)
    old_keys: tuple[bytes, ...] = field(default=(), repr=False)

    def to_tar(self) -> bytes:
        """Return the bundle as a tar archive. The same files always give the same bytes."""
        metadata = {"format": FORMAT, "cluster": self.cluster, "topology": self.topology}
        entries = {
            METADATA_FILE: json.dumps(metadata).encode(),
            SECRETS: self.secrets,
            KNOWN_HOSTS: self.known_hosts,
        }
        entries |= {VAULT_KEY: self.vault_key} | {
            FILES_PREFIX + name: content for name, content in self.files.items()
        }
        entries |= {f"{OLD_KEY_PREFIX}{number:03}": key for number, key in enumerate(self.old_keys)}
        buffer = io.BytesIO()
        with tarfile.open(fileobj=buffer, mode="w", format=tarfile.PAX_FORMAT) as tar:
            for name in sorted(entries):
                info = tarfile.TarInfo(name)
                info.size, info.mode = len(entries[name]), 0o600
                tar.addfile(info, io.BytesIO(entries[name]))
        return buffer.getvalue()


def digest(archive: bytes) -> str:
    """Return the hash that identifies a version of the archive.

    The hash does not help an attacker to guess the content, because the archive contains random keys.
    """
    return hashlib.sha256(archive).hexdigest()


def compress_archive(archive: bytes) -> bytes:
    """Return the compressed archive."""
    return gzip.compress(archive, mtime=0)


def read_bundle(data: bytes, where: str) -> Bundle:
    """Read a bundle from an archive. Raises ClusterError if the archive is invalid or its format is not FORMAT."""
    try:
        with tarfile.open(fileobj=io.BytesIO(gzip.decompress(data))) as tar:
            members = {info.name: file.read() for info in tar if (file := tar.extractfile(info))}
        metadata = json.loads(members[METADATA_FILE])
        if metadata["format"] != FORMAT:
            raise ClusterError(
                "these files were backed up by another version of `cluster`",
                where=where,
                why=f"they have format {metadata['format']}, but this version supports format {FORMAT}",
                hint="use the version that backed them up",
            )
        files = {
            name.removeprefix(FILES_PREFIX): content
            for name, content in members.items()
            if name.startswith(FILES_PREFIX)
        }
        return Bundle(
            metadata["cluster"],
            metadata["topology"],
            files,
            members[SECRETS],
            members[KNOWN_HOSTS],
            members[VAULT_KEY],
            tuple(members[name] for name in sorted(members) if name.startswith(OLD_KEY_PREFIX)),
        )
    except (OSError, EOFError, tarfile.TarError, ValueError, KeyError) as error:
        message, hint = "the cluster's own files cannot be read", "use another copy, for example from another node"
        raise ClusterError(message, where=where, why=str(error), hint=hint) from None


def own_contents(workspace: Workspace) -> dict[str, bytes]:
    """Return the topology and its files, by relative path. Raises ClusterError if they are too large."""
    paths, folder = workspace.paths, workspace.paths.topology.parent
    referenced = [
        path for path in (*files_inside(workspace.topology, paths.topology), paths.grants) if path.is_file()
    ]
    contents = {os.path.relpath(path, folder): path.read_bytes() for path in [paths.topology, *referenced]}
    if workspace.topology.extends:
        contents |= design_contents(paths.topology, referenced_files(workspace.topology, paths.topology))
    if (total_bytes := sum(map(len, contents.values()))) > MAX_BYTES:
        raise ClusterError(
            "the files that the topology refers to are too large for a backup",
            where=str(folder),
            why=f"their total size is {total_bytes >> 20} MB, but the maximum is {MAX_BYTES >> 20} MB",
            hint="copy large websites to the nodes in another way, and remove `site` from the topology",
        )
    return contents


def collect_bundle(workspace: Workspace) -> Bundle:
    """Return the cluster's files on this machine. Raises ClusterError if they are too large."""
    paths, contents = workspace.paths, own_contents(workspace)
    key = VaultKey.for_cluster(paths.name)
    needs_key = key.is_managed or has_encrypted_content(contents)
    return Bundle(
        cluster=paths.name,
        topology=paths.topology.name,
        files=contents,
        secrets=Secrets.open(paths.secrets, paths.name).export_plaintext(),
        known_hosts=paths.known_hosts.read_bytes() if paths.known_hosts.exists() else b"",
        vault_key=key.read(paths.secrets) if needs_key and key.path.exists() else b"",
        old_keys=tuple(old.read(paths.secrets) for old in key.old_keys) if needs_key else (),
    )


def has_encrypted_content(files: Mapping[str, bytes]) -> bool:
    """Return whether any of the files is encrypted with ansible-vault, or contains an encrypted value."""
    return any(HEADER in content for content in files.values())


def referenced_files(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the files and directories that a topology uses, except those of LEFT_OUT. `path` is its file."""
    for file in local_files(topology):
        # Only some files of a module are kept, and a playbook comes with the files that it uses.
        if file.kind not in LEFT_OUT and file.field[0] != "playbooks" and file.field[-1] != "module":
            yield resolve_path(path, file.name)
    yield from module_files(topology, path)
    yield from (file for file in playbook_files(topology, path) if not is_large(file))


def files_inside(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the referenced files that are in the topology's directory or in one of its subdirectories."""
    for referenced in referenced_files(topology, path):
        if not is_outside(referenced, path):
            yield from (
                sorted(file for file in referenced.rglob("*") if file.is_file())
                if referenced.is_dir()
                else (referenced,)
            )


def files_outside(topology: Topology, path: Path) -> list[str]:
    """Return the referenced files that are outside the topology's directory. They are not backed up."""
    outside = [referenced for referenced in referenced_files(topology, path) if is_outside(referenced, path)]
    if topology.extends:
        merged = merged_file(path)
        used = (file for file in playbook_files(topology, path) if is_beside_design(file, merged.designs))
        stored = {*merged.files, *map(real, used)}
        outside = [referenced for referenced in outside if real(referenced) not in stored]
    return list(map(str, outside))


def files_not_stored(topology: Topology, path: Path) -> Iterator[tuple[str, str]]:
    """Yield the files that are not backed up, each with the reason."""
    yield from ((name, "it is outside the topology's directory") for name in files_outside(topology, path))
    yield from ((str(file), "it is larger than 1 MB") for file in playbook_files(topology, path) if is_large(file))
    left_out = (file for file in local_files(topology) if file.kind in LEFT_OUT)
    yield from {str(resolve_path(path, file.name)): LEFT_OUT[file.kind] for file in left_out}.items()
    inside = (folder for folder in referenced_files(topology, path) if not is_outside(folder, path))
    links = (item for folder in inside for item in sorted(folder.rglob("*")) if item.is_symlink())
    yield from ((str(link), "it is a link to a directory") for link in links if link.is_dir())


def is_outside(path: Path, topology: Path) -> bool:
    """Return whether a file is outside the topology's directory."""
    return Path(os.path.relpath(path, topology.parent)).parts[0] == os.pardir


def refuse_not_empty(folder: Path) -> None:
    """Raise ClusterError (exit 2) if a directory is not empty."""
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        raise ClusterError(
            "the directory is not empty", where=str(folder), hint="choose a new directory", code=Exit.USAGE
        )


def install_keys(bundle: Bundle) -> None:
    """Add a backup's vault keys to this machine's keys, because restored files may be encrypted with them."""
    key, keys = (
        VaultKey.for_cluster(bundle.cluster),
        [backup_key for backup_key in (bundle.vault_key, *bundle.old_keys) if backup_key],
    )
    if not keys or not (key.is_managed or has_encrypted_content(bundle.files)):
        return
    if key.is_managed and not key.path.exists():
        private_directory(key.path.parent)
        replace(key.path, keys[0] + b"\n")
    current = key.read(key.path)
    for backup_key in reversed(keys):
        if backup_key != current:
            key.store_old_key(backup_key)


def restore_bundle(bundle: Bundle, folder: Path) -> Path:
    """Restore the cluster's files to a new directory, completely or not at all. Return the topology file.

    The secrets are encrypted with this machine's vault key. If this machine has no vault key, the backup's key
    is used. Raises ClusterError if the directory is not empty.
    """
    refuse_not_empty(folder)
    install_keys(bundle)
    staging = folder.absolute().parent / f".{folder.name}.coming"
    shutil.rmtree(staging, ignore_errors=True)  # an interrupted restore may have left it behind
    private_directory(staging)
    for name, content in {**bundle.files, KNOWN_HOSTS: bundle.known_hosts}.items():
        target = staging / name
        if not target.resolve().is_relative_to(staging.resolve()):
            raise ClusterError(
                "a file would be restored outside of the directory",
                where=name,
                why="the archive was not created by `cluster`",
                hint="use another copy",
            )
        target.parent.mkdir(parents=True, exist_ok=True)
        replace(target, content)
    Secrets.open(staging / SECRETS, bundle.cluster).restore(bundle.secrets)
    staging.replace(folder)
    sync_directory(folder.absolute().parent)
    return folder / bundle.topology
