"""Find the secrets in the user's playbooks. Reject a user's variable if a role already uses its name."""

import re
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.error import YAMLError

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import ClusterPaths, bundled_path
from cluster_cli.security.secrets.vault import Vault, VaultKey
from cluster_cli.security.secrets.vault_format import is_encrypted
from cluster_cli.topology.model import Topology
from cluster_cli.topology.playbook_files import VARIABLE_DIRECTORIES, content, playbook_files

INLINE_VAULT_VALUE = re.compile(
    rb"!vault\s*\|-?\s*\n\s*(\$ANSIBLE_VAULT;\S+(?:\s+[0-9a-f]+[ \t\r]*$)+)", re.MULTILINE
)
VAULT_HEADER = b"$ANSIBLE_VAULT;"
TOP_LEVEL_KEY = re.compile(rb"^(\w+)\s*:", re.MULTILINE)


def refuse_role_variables(topology: Topology, paths: ClusterPaths) -> None:
    """Raise ClusterError if a file in group_vars or host_vars sets a role's variable, or cannot be decrypted.

    `cluster up` computes role variables from the topology, so a value in such a file would have no effect.
    """
    for path in playbook_files(topology, paths.topology):
        if not {*VARIABLE_DIRECTORIES} & {*path.parts}:
            continue
        for name in TOP_LEVEL_KEY.findall(read_decrypted(path, paths.name)):
            if role := role_variables().get(name.decode()):
                raise ClusterError(
                    f"{name.decode()} is a variable of the role {role}",
                    where=str(path),
                    why="the cluster computes it from the topology, so a value set here would have no effect",
                    hint="set it in the topology, or choose another name for your own variable",
                    code=Exit.USAGE,
                )


def vault_values_by_file(topology: Topology, paths: ClusterPaths) -> Mapping[str, tuple[str, ...]]:
    """Return all encrypted values that playbooks use, decrypted and grouped by file name."""
    by_file: dict[str, tuple[str, ...]] = {}
    for path in playbook_files(topology, paths.topology):
        if texts := tuple(vault_values_in(path, paths.name)):
            # files in different directories can share a name
            by_file[path.name] = (*by_file.get(path.name, ()), *texts)
    return by_file


def vault_values_in(path: Path, cluster: str) -> Iterator[str]:
    """Decrypt and yield the encrypted values in a file. Raises ClusterError if the key is wrong."""
    data = content(path)
    if is_encrypted(data):
        yield from scalar_values(decrypt_with_vault_key(data, path, cluster).decode(errors="replace"))
    for block in INLINE_VAULT_VALUE.findall(data):
        yield decrypt_with_vault_key(b"\n".join(block.split()), path, cluster).decode(errors="replace")


def scalar_values(text: str) -> Iterator[str]:
    """Yield the scalar values in a YAML text, or the whole text if it is not YAML."""

    def scalars(node: Any) -> Iterator[str]:
        if node.id == "scalar":
            yield str(node.value)
        for child in node.value if node.id != "scalar" else ():
            yield from scalars(child[1] if isinstance(child, tuple) else child)

    try:
        document = YAML(typ="safe", pure=True).compose(text)
    except YAMLError:
        document = None
    yield from scalars(document) if document else [text]


def read_decrypted(path: Path, cluster: str) -> bytes:
    """Return the content of a file, decrypted if necessary."""
    text = content(path)
    return decrypt_with_vault_key(text, path, cluster) if is_encrypted(text) else text


def decrypt_with_vault_key(ciphertext: bytes, path: Path, cluster: str) -> bytes:
    """Decrypt `ciphertext`. Raises ClusterError if it was not encrypted with the cluster's vault key."""
    key = VaultKey.for_cluster(cluster)
    try:
        return Vault(key).decrypt(ciphertext, path)
    except ClusterError as error:
        raise ClusterError(
            "a file that your playbooks use cannot be decrypted",
            where=str(path),
            why=f"it must be encrypted with the cluster's vault key: {error.why or error.what}",
            hint=f"ansible-vault rekey --new-vault-password-file {key.path} {path}",
            code=Exit.USAGE,
        ) from None


@cache
def role_variables() -> Mapping[str, str]:
    """Return a map from each role variable to the name of its role."""
    return {
        name: path.parts[-3]
        for path in bundled_path("roles").glob("*/defaults/main.yml")
        for name in re.findall(r"^(\w+):", path.read_text(encoding="utf-8"), re.MULTILINE)
    }


def refuse_files_with_old_key(topology: Topology, paths: ClusterPaths) -> None:
    """Refuse to replace the vault key if the user's playbooks use encrypted files: raise ClusterError.

    The new vault key would not decrypt these files.
    """
    if encrypted_files := [
        path for path in playbook_files(topology, paths.topology) if VAULT_HEADER in content(path)
    ]:
        key = VaultKey.for_cluster(paths.name).path
        raise ClusterError(
            "your playbooks use files that are encrypted with the same key as the secrets",
            where=", ".join(map(str, encrypted_files)),
            why="the new key would not decrypt them",
            hint=f"decrypt them first: ansible-vault decrypt --vault-password-file {key} FILE; "
            "then change the key, and encrypt them again",
            code=Exit.USAGE,
        )
