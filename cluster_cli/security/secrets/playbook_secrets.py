"""Check the variables of the user's playbooks: refuse names that the cluster's roles use, and find secrets."""

import re
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.error import YAMLError

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import ClusterPaths, shipped
from cluster_cli.security.secrets.vault import Vault, VaultKey
from cluster_cli.security.secrets.vault_format import is_encrypted
from cluster_cli.topology.model import Topology
from cluster_cli.topology.playbook_files import VARIABLES, content, playbook_files

INLINE = re.compile(rb"!vault\s*\|-?\s*\n\s*(\$ANSIBLE_VAULT;\S+(?:\s+[0-9a-f]+[ \t\r]*$)+)", re.MULTILINE)
VAULTED = b"$ANSIBLE_VAULT;"
KEY = re.compile(rb"^(\w+)\s*:", re.MULTILINE)


def refuse_variables_of_roles(topology: Topology, paths: ClusterPaths) -> None:
    """Raise ClusterError if group_vars or host_vars have a variable of a role, or cannot be decrypted.

    `cluster up` computes these variables from the topology, and would ignore other values.
    """
    for path in playbook_files(topology, paths.topology):
        if not {*VARIABLES} & {*path.parts}:
            continue
        for name in KEY.findall(decrypted_file(path, paths.name)):
            if role := role_variables().get(name.decode()):
                raise ClusterError(
                    f"{name.decode()} is a variable of the role {role}",
                    where=str(path),
                    why="the cluster computes it from the topology, and other values would have no effect",
                    hint="set it in the topology, or choose another name for your own variable",
                    code=Exit.USAGE,
                )


def vaulted_texts(topology: Topology, paths: ClusterPaths) -> Mapping[str, tuple[str, ...]]:
    """Return all encrypted values that playbooks use, by the name of their file."""
    found: dict[str, tuple[str, ...]] = {}
    for path in playbook_files(topology, paths.topology):
        if texts := tuple(texts_in(path, paths.name)):
            found[path.name] = (*found.get(path.name, ()), *texts)  # several directories can have a vault.yml
    return found


def texts_in(path: Path, cluster: str) -> Iterator[str]:
    """Yield the encrypted values in a file. Raises ClusterError if the key is wrong."""
    sealed = content(path)
    if is_encrypted(sealed):
        yield from values(decrypted(sealed, path, cluster).decode(errors="replace"))
    for block in INLINE.findall(sealed):
        yield decrypted(b"\n".join(block.split()), path, cluster).decode(errors="replace")


def values(text: str) -> Iterator[str]:
    """Yield the values of a YAML text, or the text itself if it has another format."""

    def scalars(node: Any) -> Iterator[str]:
        if node.id == "scalar":
            yield str(node.value)
        for each in node.value if node.id != "scalar" else ():
            yield from scalars(each[1] if isinstance(each, tuple) else each)

    try:
        document = YAML(typ="safe", pure=True).compose(text)
    except YAMLError:
        document = None
    yield from scalars(document) if document else [text]


def decrypted_file(path: Path, cluster: str) -> bytes:
    """Return the content of a file, decrypted if necessary."""
    text = content(path)
    return decrypted(text, path, cluster) if is_encrypted(text) else text


def decrypted(sealed: bytes, path: Path, cluster: str) -> bytes:
    """Return a decrypted text. Raises ClusterError if it was not encrypted with the cluster's vault key."""
    key = VaultKey.of(cluster)
    try:
        return Vault(key).decrypt(sealed, path)
    except ClusterError as error:
        raise ClusterError(
            "a file of your playbooks cannot be decrypted",
            where=str(path),
            why=f"it must be encrypted with the key of the cluster's secrets: {error.why or error.what}",
            hint=f"ansible-vault rekey --new-vault-password-file {key.path} {path}",
            code=Exit.USAGE,
        ) from None


@cache
def role_variables() -> Mapping[str, str]:
    """Return the variables of all roles, with the name of their role."""
    return {
        name: path.parts[-3]
        for path in shipped("roles").glob("*/defaults/main.yml")
        for name in re.findall(r"^(\w+):", path.read_text(encoding="utf-8"), re.MULTILINE)
    }


def refuse_files_with_old_key(topology: Topology, paths: ClusterPaths) -> None:
    """Raise ClusterError if playbooks use encrypted files, because a new key would not decrypt them."""
    if found := [path for path in playbook_files(topology, paths.topology) if VAULTED in content(path)]:
        key = VaultKey.of(paths.name).path
        raise ClusterError(
            "files of your playbooks are encrypted with the same key",
            where=", ".join(map(str, found)),
            why="the new key would not decrypt them",
            hint=f"decrypt them first: ansible-vault decrypt --vault-password-file {key} FILE; "
            "then change the key, and encrypt them again",
            code=Exit.USAGE,
        )
