"""Compute digests of everything that a user playbook's result depends on: its files, variables and secrets."""

import hashlib
import json
import os
from collections.abc import Sequence
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.playbooks import stage_name
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state.given_files import LocalFiles, fingerprint
from cluster_cli.runs.node_state.inputs import SECRETS_VARIABLE, variable_digests
from cluster_cli.runs.node_state.playbook_paths import paths_outside
from cluster_cli.services.applications.service import LIST_VARIABLE, PLAYBOOK_VARIABLE
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.playbook_files import CLUSTER_FILES, content, is_large, playbook_words, used_files

GROUPS_VARIABLE = "group_names"  # Ansible's name for the groups of a node
CROSS_NODE_VARIABLES = {b"hostvars", b"groups"}  # with one of these, a playbook can use the variables of all nodes
IGNORED = (".git", "__pycache__")
SECRET_LOOKUP = b"cluster"  # a playbook with this word might use the secret lookup of the collection cluster.core


def playbook_digests(
    workspace: Workspace, inventory: Inventory, secrets: bytes, local_files: LocalFiles
) -> dict[str, dict[str, str]]:
    """Return the digest of each playbook, by node and stage.

    Args:
        secrets: All secrets of the cluster, as plain text.
        local_files: The user's files that variables can refer to.
    """
    path, playbooks = workspace.paths.topology, workspace.topology.playbooks
    digests: dict[str, dict[str, str]] = {host.name: {} for host in inventory.hosts}
    inputs = {host.name: node_inputs(host, local_files) for host in inventory.hosts if playbooks}
    for name, playbook in playbooks.items():
        stage, file = stage_name(workspace.topology, name), resolve_path(path, playbook.file)
        files = used_files(file, path)
        contents = {os.path.relpath(file, path.parent): content(file) for file in files}
        words = playbook_words(file, path)
        if PLAYBOOK_VARIABLE.encode() in words:  # the variable is computed from another one, and from secrets
            words |= {LIST_VARIABLE.encode(), SECRET_LOOKUP}
        common = hashlib.sha256(repr(sorted(contents.items())).encode())
        common.update(other_files_fingerprint(file, files, path).encode())
        common.update(secrets if SECRET_LOOKUP in words else b"")
        common.update(json.dumps(inputs).encode() if words & CROSS_NODE_VARIABLES else b"")
        for node in playbook.nodes or digests:
            used = {
                key: value
                for key, value in inputs[node].items()
                if key == GROUPS_VARIABLE or key.encode() in words
            }
            text = common.hexdigest() + json.dumps(used, sort_keys=True)
            digests[node][stage] = hashlib.sha256(text.encode()).hexdigest()
    return digests


def other_files_fingerprint(playbook: Path, files: Sequence[Path], topology: Path) -> str:
    """Return a fingerprint of the metadata of the files that a playbook can copy. Skip small files in `files`.

    The fingerprint covers the playbook's directory, and all other paths that the playbook refers to. If one of
    these paths is known only at run time, the fingerprint is random, so the playbook is run every time.

    Args:
        files: The files whose content the caller already includes in the playbook's digest.
    """
    small_files = [file for file in files if not is_large(file)]
    handled = [*small_files, topology, *(topology.parent / name for name in CLUSTER_FILES)]
    ignored = {*IGNORED, *map(str, handled)}
    referenced = [
        path
        for file in small_files
        for path in paths_outside(file, content(file).decode(errors="replace"), playbook)
    ]
    if None in referenced:
        return os.urandom(16).hex()
    outside = sorted({path for path in referenced if path} - {*handled})
    return " ".join(fingerprint(path, ignored) for path in (playbook.parent, *outside))


def node_inputs(host: Host, local_files: LocalFiles) -> dict[str, str]:
    """Return a node's groups and the digests of its variables, except those specific to the control machine."""
    variables = {
        key: value for key, value in host.vars.items() if not key.startswith(("ansible_", SECRETS_VARIABLE))
    }
    return {GROUPS_VARIABLE: " ".join(host.groups), **variable_digests(variables, local_files)}
