"""Compute digests of everything that a role's result depends on: `cluster`'s code, variables, secrets, files."""

import hashlib
import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from threading import Thread
from typing import Any

from cluster_cli.base.paths import PACKAGE, bundled_path
from cluster_cli.contract.host import Host
from cluster_cli.runs.node_state.given_files import LocalFiles

# inputs of every role, because plugins read them
COMMON_INPUTS = {"cluster_name", "ansible_user", "ansible_become"}
NO_DIGESTS: Mapping[str, str] = {}
SECRETS_VARIABLE = "cluster_secrets"  # not hashed: it is only the secrets' path; their content is hashed instead


def role_digests(
    host: Host, secrets: bytes, files: LocalFiles, shared: Mapping[str, str] = NO_DIGESTS
) -> dict[str, str]:
    """Return the digest of each role of a node.

    Args:
        secrets: All secrets of the cluster, as plain text.
        files: The user's files that variables can refer to.
        shared: The digests of the variables that have the same value on all nodes.
    """
    host_vars = {name: value for name, value in host.vars.items() if name not in shared}
    digests = {**shared, **variable_digests(host_vars, files)}
    return {role: role_digest(role, digests, secrets) for role in host.groups}


def role_digest(role: str, variables: Mapping[str, str], secrets: bytes) -> str:
    """Return the digest of everything that the result of a role depends on.

    Args:
        variables: The digest of each variable of the node, by name.
    """
    names = words_in_role(role)
    used = {name: digest for name, digest in variables.items() if name in names}
    hasher = hashlib.sha256(program_digest())
    hasher.update(hashlib.sha256(secrets).digest())
    hasher.update(json.dumps(used, sort_keys=True).encode())
    return hasher.hexdigest()


def variable_digests(variables: Mapping[str, Any], files: LocalFiles) -> dict[str, str]:
    """Return the digest of each variable. It covers the value and the files that the value refers to."""
    return {name: value_digest(value, files) for name, value in variables.items()}


def value_digest(value: object, files: LocalFiles) -> str:
    """Return the digest of a value and of the files that it refers to."""
    text = json.dumps(value, sort_keys=True, default=str)
    hasher = hashlib.sha256(text.encode())
    for fingerprint in files.fingerprints(value) if '"/' in text else ():
        hasher.update(fingerprint.encode())
    return hasher.hexdigest()


def preload_program_files(roles: Iterable[str]) -> Thread:
    """Start a thread that reads and caches the files of `cluster` and of these roles. Return the thread."""

    def read() -> None:
        program_digest()
        for role in roles:
            words_in_role(role)

    thread = Thread(target=read, daemon=True)
    thread.start()
    return thread


@cache
def program_digest() -> bytes:
    """Return the digest of `cluster` itself: its code, roles and playbooks, and the programs that run on nodes."""
    hasher = hashlib.sha256()
    for root in dict.fromkeys(
        (PACKAGE, bundled_path("cluster_node"), bundled_path("roles"), bundled_path("playbooks"))
    ):
        for name, content in source_files(str(root)):
            hasher.update(os.fsencode(name) + b"\0" + content)
    return hasher.digest()


def source_files(folder: str, prefix: str = "") -> Iterator[tuple[str, bytes]]:
    """Yield the relative path and the content of each file below a directory, sorted by path. Skip bytecode.

    This function avoids pathlib, because creating a Path for every file is slow.
    """
    for entry in sorted(os.scandir(folder), key=lambda entry: entry.name):
        if entry.is_file():
            with open(entry, "rb", buffering=0) as file:  # noqa: PTH123
                yield prefix + entry.name, file.read()
        elif entry.is_dir(follow_symlinks=False) and entry.name != "__pycache__":
            yield from source_files(entry.path, f"{prefix}{entry.name}/")


@cache
def words_in_role(role: str) -> frozenset[str]:
    """Return all words in the files of a role. Every variable that the role can use is among these words."""
    texts = (
        path.read_text(errors="replace")
        for path in bundled_path("roles").joinpath(role).rglob("*")
        if path.is_file()
    )
    words = frozenset(word for text in texts for word in re.findall(r"\w+", text))
    return (words | COMMON_INPUTS) - {SECRETS_VARIABLE}
