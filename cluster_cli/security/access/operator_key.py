"""Manage the operator's SSH key for a lab, which is a test cluster in local containers.

The key is stored with the cluster's secrets. It is also copied to a file, so that ssh can use it.
"""

from pathlib import Path

from cluster_cli.base.files import write_private
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.access.ssh_authority import SshAuthority
from cluster_cli.security.secrets.store import Secrets


def ssh_authority_of(workspace: Workspace) -> SshAuthority:
    """Return the cluster's SSH CAs."""
    return SshAuthority(Secrets.open(workspace.paths.secrets, workspace.topology.name), workspace.topology.name)


def ensure_operator_key(workspace: Workspace) -> str:
    """Create the operator's key if necessary, write it to its file, and return the public key.

    While the key is being rotated, the .pub file lists the old and the new key, and nodes accept both.
    """
    private_key, public_keys = ssh_authority_of(workspace).operator_key()
    path = workspace.paths.operator_key
    write_if_changed(path, private_key)
    write_if_changed(Path(f"{path}.pub"), "\n".join(public_keys) + "\n")
    return public_keys[0]


def write_if_changed(path: Path, text: str) -> None:
    """Write a file that only its owner can read, unless the file already has this content."""
    if not path.exists() or path.read_text() != text:
        write_private(path, text)
