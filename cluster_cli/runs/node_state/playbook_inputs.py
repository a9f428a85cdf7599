"""Digests of everything that the result of a user's playbook depends on: its files, variables and secrets."""

import hashlib
import json
import os
import re
from collections.abc import Sequence
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state.given_files import GivenFiles, fingerprint
from cluster_cli.runs.node_state.inputs import SECRETS, variable_digests
from cluster_cli.runs.node_state.playbook_paths import paths_outside
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.playbook_files import CLUSTERS, content, is_large, used_files

GROUPS = "group_names"  # Ansible's name for the groups of a node
OTHERS = {b"hostvars", b"groups"}  # with one of these, a playbook can use the variables of all nodes
IGNORED = (".git", "__pycache__")
SECRET_LOOKUP = b"cluster"  # a playbook with this word might use the secret lookup of the collection cluster.core


def playbook_digests(
    workspace: Workspace, inventory: Inventory, secrets: bytes, given: GivenFiles
) -> dict[str, dict[str, str]]:
    """Return the digest of each playbook, by node.

    Args:
        secrets: All secrets of the cluster, as plain text.
        given: The user's files that variables can name.
    """
    path, playbooks = workspace.paths.topology, workspace.topology.playbooks
    found: dict[str, dict[str, str]] = {host.name: {} for host in inventory.hosts}
    known = {host.name: facts(host, given) for host in inventory.hosts if playbooks}
    for name, playbook in playbooks.items():
        file = resolve_path(path, playbook.file)
        files = used_files(file, path)
        contents = {os.path.relpath(file, path.parent): content(file) for file in files}
        # A task can compute the name of a template, so all templates count.
        templates = [content(each) for each in file.parent.rglob("*.j2") if each.is_file()]
        words = {word for text in (*contents.values(), *templates) for word in re.findall(rb"\w+", text)}
        common = hashlib.sha256(repr(sorted(contents.items())).encode())
        common.update(other_files(file, files, path).encode())
        common.update(secrets if SECRET_LOOKUP in words else b"")
        common.update(json.dumps(known).encode() if words & OTHERS else b"")
        for node in playbook.nodes or found:
            used = {key: value for key, value in known[node].items() if key == GROUPS or key.encode() in words}
            text = common.hexdigest() + json.dumps(used, sort_keys=True)
            found[node][name] = hashlib.sha256(text.encode()).hexdigest()
    return found


def other_files(playbook: Path, files: Sequence[Path], topology: Path) -> str:
    """Return a fingerprint of the files that a playbook can copy, other than those whose content is compared.

    It covers all files in the playbook's directory, and the paths elsewhere that the playbook names. If the
    playbook computes a path that cannot be determined, the fingerprint is random, so the playbook always runs.

    Args:
        files: The files whose content is compared.
    """
    read = [file for file in files if not is_large(file)]
    known = [*read, topology, *(topology.parent / name for name in CLUSTERS)]
    without = {*IGNORED, *map(str, known)}
    found = [
        path for file in read for path in paths_outside(file, content(file).decode(errors="replace"), playbook)
    ]
    if None in found:
        return os.urandom(16).hex()
    outside = sorted({path for path in found if path} - {*known})
    return " ".join(fingerprint(path, without) for path in (playbook.parent, *outside))


def facts(host: Host, given: GivenFiles) -> dict[str, str]:
    """Return a node's groups and the digests of its variables, except those specific to the control machine."""
    variables = {key: value for key, value in host.vars.items() if not key.startswith(("ansible_", SECRETS))}
    return {GROUPS: " ".join(host.groups), **variable_digests(variables, given)}
