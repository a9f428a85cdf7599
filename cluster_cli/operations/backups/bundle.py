"""An archive of the cluster's own files. Another control machine can use it to take over.

The "own files" are what the control machine needs to manage the cluster: the topology, the files that it refers
to, the secrets, the vault keys and the known host keys.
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
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import VaultKey
from cluster_cli.security.secrets.vault_format import HEADER
from cluster_cli.topology.files import certificate_files, resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.playbook_files import is_large, playbook_files
from cluster_cli.topology.site_pairs import all_pairs

FORMAT = 1
MAX_BYTES = 16 << 20
ABOUT, FOLDER, SECRETS, KNOWN_HOSTS, VAULT_KEY = (
    "about.json",
    "cluster/",
    "secrets.yml",
    "known_hosts",
    "vault-key",
)
OLD_KEY = f"{VAULT_KEY}.old-"  # followed by a number


@dataclass(frozen=True)
class Bundle:
    """The files that the control machine needs to manage a cluster.

    Attributes:
        cluster: The name of the cluster.
        topology: The name of the topology file.
        files: The contents of the topology file and of the files that it refers to, by relative path.
        secrets: All secrets as plain text.
        known_hosts: The stored SSH host keys.
        vault_key: The current vault key. It is empty if `cluster` does not manage the key and no file needs it.
        old_keys: The earlier vault keys, the newest first.
    """

    cluster: str
    topology: str
    files: Mapping[str, bytes]
    secrets: bytes = field(repr=False)
    known_hosts: bytes = b""
    vault_key: bytes = field(default=b"", repr=False)
    old_keys: tuple[bytes, ...] = field(default=(), repr=False)

    def packed(self) -> bytes:
        """Return the archive. The same files always give the same bytes."""
        about = {"format": FORMAT, "cluster": self.cluster, "topology": self.topology}
        entries = {ABOUT: json.dumps(about).encode(), SECRETS: self.secrets, KNOWN_HOSTS: self.known_hosts}
        entries |= {VAULT_KEY: self.vault_key} | {FOLDER + name: content for name, content in self.files.items()}
        entries |= {f"{OLD_KEY}{number:03}": key for number, key in enumerate(self.old_keys)}
        target = io.BytesIO()
        with tarfile.open(fileobj=target, mode="w", format=tarfile.PAX_FORMAT) as tar:
            for name in sorted(entries):
                info = tarfile.TarInfo(name)
                info.size, info.mode = len(entries[name]), 0o600
                tar.addfile(info, io.BytesIO(entries[name]))
        return target.getvalue()


def digest(packed: bytes) -> str:
    """Return the hash that identifies a version of the archive.

    The hash does not help to guess the content, because the archive contains random keys.
    """
    return hashlib.sha256(packed).hexdigest()


def compressed(packed: bytes) -> bytes:
    """Return the compressed archive."""
    return gzip.compress(packed, mtime=0)


def read(compressed: bytes, where: str) -> Bundle:
    """Return the bundle in an archive. Raises ClusterError if it is invalid or from a newer version."""
    try:
        with tarfile.open(fileobj=io.BytesIO(gzip.decompress(compressed))) as tar:
            members = {info.name: file.read() for info in tar if (file := tar.extractfile(info))}
        about = json.loads(members[ABOUT])
        if about["format"] != FORMAT:
            raise ClusterError(
                "these files were backed up by another version of cluster",
                where=where,
                why=f"they have format {about['format']}, and this version supports {FORMAT}",
                hint="use the version that backed them up",
            )
        files = {
            name.removeprefix(FOLDER): content for name, content in members.items() if name.startswith(FOLDER)
        }
        return Bundle(
            about["cluster"],
            about["topology"],
            files,
            members[SECRETS],
            members[KNOWN_HOSTS],
            members[VAULT_KEY],
            tuple(members[name] for name in sorted(members) if name.startswith(OLD_KEY)),
        )
    except (OSError, EOFError, tarfile.TarError, ValueError, KeyError) as error:
        what, hint = "the cluster's own files cannot be read", "use another copy, such as that of another node"
        raise ClusterError(what, where=where, why=str(error), hint=hint) from None


def gather(workspace: Workspace) -> Bundle:
    """Return the cluster's files on this machine. Raises ClusterError if they are too large."""
    paths, folder = workspace.paths, workspace.paths.topology.parent
    named = [path for path in (*files_inside(workspace.topology, paths.topology), paths.grants) if path.is_file()]
    contents = {os.path.relpath(path, folder): path.read_bytes() for path in [paths.topology, *named]}
    if (count := sum(map(len, contents.values()))) > MAX_BYTES:
        raise ClusterError(
            "the files that the topology names are too large for a backup",
            where=str(folder),
            why=f"they have {count >> 20} MB, and the maximum is {MAX_BYTES >> 20} MB",
            hint="copy large sites to the nodes in another way, and remove `site` from the topology",
        )
    key = VaultKey.of(paths.name)
    is_needed = key.is_managed or has_encrypted(contents)
    return Bundle(
        cluster=paths.name,
        topology=paths.topology.name,
        files=contents,
        secrets=Secrets.open(paths.secrets, paths.name).plain(),
        known_hosts=paths.known_hosts.read_bytes() if paths.known_hosts.exists() else b"",
        vault_key=key.existing(paths.secrets) if is_needed and key.path.exists() else b"",
        old_keys=tuple(old.existing(paths.secrets) for old in key.old) if is_needed else (),
    )


def has_encrypted(files: Mapping[str, bytes]) -> bool:
    """Return whether any of the files is encrypted with ansible-vault, or contains an encrypted value."""
    return any(HEADER in content for content in files.values())


def named_files(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the files and directories that a topology refers to, except SSH keys. `path` is the topology file."""
    yield from (resolve_path(path, web.site) for web in topology.web.values() if web.site)
    yield from (resolve_path(path, each.signed_by) for each in topology.system.repositories.values())
    yield from (resolve_path(path, name) for _, name in certificate_files(topology))
    yield from (resolve_path(path, pair.settings.hook) for pair in all_pairs(topology) if pair.settings.hook)
    yield from (file for file in playbook_files(topology, path) if not is_large(file))


def files_inside(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the files that a topology refers to and that are in its directory or in a subdirectory."""
    for named in named_files(topology, path):
        if not is_outside(named, path):
            yield from sorted(file for file in named.rglob("*") if file.is_file()) if named.is_dir() else (named,)


def files_outside(topology: Topology, path: Path) -> list[str]:
    """Return the files that are outside of the topology's directory, and so not backed up."""
    return [str(named) for named in named_files(topology, path) if is_outside(named, path)]


def files_not_stored(topology: Topology, path: Path) -> Iterator[tuple[str, str]]:
    """Yield the files that are not backed up, each with the reason."""
    yield from ((name, "it is outside of the topology's directory") for name in files_outside(topology, path))
    yield from ((str(file), "it is larger than 1 MB") for file in playbook_files(topology, path) if is_large(file))


def is_outside(path: Path, topology: Path) -> bool:
    """Return whether a file is outside of the topology's directory."""
    return Path(os.path.relpath(path, topology.parent)).parts[0] == os.pardir


def refuse_not_empty(folder: Path) -> None:
    """Raise ClusterError (exit 2) if a directory is not empty."""
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        raise ClusterError(
            "the directory is not empty", where=str(folder), hint="choose a new directory", code=Exit.USAGE
        )


def install_keys(bundle: Bundle) -> None:
    """Add the vault keys of a backup to those of this machine, because restored files may need them."""
    key, keys = VaultKey.of(bundle.cluster), [each for each in (bundle.vault_key, *bundle.old_keys) if each]
    if not keys or not (key.is_managed or has_encrypted(bundle.files)):
        return
    if key.is_managed and not key.path.exists():
        private_directory(key.path.parent)
        replace(key.path, keys[0] + b"\n")
    current = key.existing(key.path)
    for each in reversed(keys):
        if each != current:
            key.keep_old(each)


def restore_bundle(bundle: Bundle, folder: Path) -> Path:
    """Restore the cluster's files to a new directory, completely or not at all. Return the topology file.

    The secrets are encrypted with the vault key of this machine. If this machine has none, the key of the backup
    is used. Raises ClusterError if the directory is not empty.
    """
    refuse_not_empty(folder)
    install_keys(bundle)
    draft = folder.absolute().parent / f".{folder.name}.coming"
    shutil.rmtree(draft, ignore_errors=True)  # from an interrupted restore
    private_directory(draft)
    for name, content in {**bundle.files, KNOWN_HOSTS: bundle.known_hosts}.items():
        target = draft / name
        if not target.resolve().is_relative_to(draft.resolve()):
            raise ClusterError(
                "a file would be outside of the directory",
                where=name,
                why="the archive was not created by cluster",
                hint="use another copy",
            )
        target.parent.mkdir(parents=True, exist_ok=True)
        replace(target, content)
    Secrets.open(draft / SECRETS, bundle.cluster).restore(bundle.secrets)
    draft.replace(folder)
    sync_directory(folder.absolute().parent)
    return folder / bundle.topology
