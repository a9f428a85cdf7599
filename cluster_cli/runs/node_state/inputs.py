"""Digests of everything that the result of a role depends on: program, variables, secrets and files."""

import hashlib
import json
import re
from collections.abc import Iterable, Mapping
from functools import cache
from threading import Thread
from typing import Any

from cluster_cli.base.paths import PACKAGE, shipped
from cluster_cli.contract.host import Host
from cluster_cli.runs.node_state.given_files import GivenFiles

ALWAYS = {"cluster_name", "ansible_user", "ansible_become"}  # inputs of every role, because plugins read them
NOTHING: Mapping[str, str] = {}
SECRETS = "cluster_secrets"  # only the path of the secrets; their content has its own hash


def role_digests(
    host: Host, secrets: bytes, files: GivenFiles, shared: Mapping[str, str] = NOTHING
) -> dict[str, str]:
    """Return the digest of each role of a node.

    Args:
        secrets: All secrets of the cluster, as plain text.
        files: The user's files that variables can name.
        shared: The digests of the variables that have the same value on all nodes.
    """
    own = {name: value for name, value in host.vars.items() if name not in shared}
    known = {**shared, **variable_digests(own, files)}
    return {role: role_digest(role, known, secrets) for role in host.groups}


def role_digest(role: str, variables: Mapping[str, str], secrets: bytes) -> str:
    """Return the digest of everything that the result of a role depends on.

    Args:
        variables: The digest of each variable of the node, by name.
    """
    names = words_of(role)
    used = {name: digest for name, digest in variables.items() if name in names}
    found = hashlib.sha256(program_digest())
    found.update(hashlib.sha256(secrets).digest())
    found.update(json.dumps(used, sort_keys=True).encode())
    return found.hexdigest()


def variable_digests(variables: Mapping[str, Any], files: GivenFiles) -> dict[str, str]:
    """Return the digest of each variable: of its value, and of the files that it names."""
    return {name: value_digest(value, files) for name, value in variables.items()}


def value_digest(value: object, files: GivenFiles) -> str:
    """Return the digest of a value and of the files that it names."""
    text = json.dumps(value, sort_keys=True, default=str)
    found = hashlib.sha256(text.encode())
    for fingerprint in files.fingerprints(value) if '"/' in text else ():
        found.update(fingerprint.encode())
    return found.hexdigest()


def read_program(roles: Iterable[str]) -> Thread:
    """Start to read and cache the files of this program and of these roles. Return the thread."""

    def read() -> None:
        program_digest()
        for role in roles:
            words_of(role)

    thread = Thread(target=read, daemon=True)
    thread.start()
    return thread


@cache
def program_digest() -> bytes:
    """Return the digest of this program with its roles, playbooks and programs for nodes."""
    found = hashlib.sha256()
    for root in dict.fromkeys((PACKAGE, shipped("cluster_node"), shipped("roles"), shipped("playbooks"))):
        for path in sorted(root.rglob("*")):
            if path.is_file() and path.suffix != ".pyc":
                found.update(f"{path.relative_to(root)}\0".encode())
                found.update(path.read_bytes())
    return found.digest()


@cache
def words_of(role: str) -> frozenset[str]:
    """Return all words in the files of a role. Every variable that the role can use is among these words."""
    texts = (
        path.read_text(errors="replace") for path in shipped("roles").joinpath(role).rglob("*") if path.is_file()
    )
    words = frozenset(word for text in texts for word in re.findall(r"\w+", text))
    return (words | ALWAYS) - {SECRETS}
