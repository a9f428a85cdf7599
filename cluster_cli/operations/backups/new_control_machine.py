"""`cluster init --from`: set up a new control machine from a backup on a node.

The backup holds the "cluster's own files": the topology, the files that it refers to, the secrets and the keys.
"""

import subprocess
import tempfile
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.backup_nodes import parse_reply
from cluster_cli.nodes.ssh import CommandResult, shell_quote
from cluster_cli.operations.backups import copies
from cluster_cli.operations.backups.bundle import KNOWN_HOSTS, refuse_not_empty, restore_bundle
from cluster_cli.operations.backups.own_files import decrypt_bundle
from cluster_cli.operations.backups.rebuild import install_host_keys
from cluster_cli.render.workspace import Workspace

AS_ROOT = "if [ $(id -u) = 0 ]; then exec {0}; else exec sudo -n {0}; fi"


def restore_from_node(folder: Path, destination: str, recovery_key: str, ssh_key: Path | None) -> Workspace:
    """Restore the topology, secrets, certificate authorities and host keys to a new directory.

    `destination` is the ssh destination of a node that has a backup of these files. Raises ClusterError if the
    node has no such backup, or if the recovery key is wrong.
    """
    refuse_not_empty(folder)
    reply = parse_reply(fetch_own_files(destination, ssh_key))
    if "why" in reply:
        raise ClusterError(
            "the cluster's own files cannot be fetched",
            where=destination,
            why=reply["why"],
            hint="try another node; the recovery sheet lists the nodes that have a copy",
        )
    bundle = decrypt_bundle(
        reply["sealed"].encode(), recovery_key, reply["digest"], f"{reply['id']} on {destination}"
    )
    workspace = Workspace.open(restore_bundle(bundle, folder))
    install_host_keys(workspace, folder / KNOWN_HOSTS)
    return workspace


def fetch_own_files(destination: str, ssh_key: Path | None) -> CommandResult:
    """Fetch a node's latest backup of the cluster's own files.

    Any SSH host key is accepted. That is safe for two reasons. The recovery key, which decrypts the backup, is
    never sent to the node. And the node's reply is used only if the recovery key decrypts it.
    """
    if destination.startswith("-"):
        raise ClusterError(f'"{destination}" is not a node', hint="give the node as USER@ADDRESS", code=Exit.USAGE)
    with tempfile.TemporaryDirectory() as home:
        options = [
            *("-o", f"UserKnownHostsFile={home}/known_hosts", "-o", "StrictHostKeyChecking=accept-new"),
            *("-o", "PasswordAuthentication=no", "-o", "KbdInteractiveAuthentication=no"),
            *("-o", "ConnectTimeout=10", "-o", "LogLevel=ERROR", "-o", "RemoteCommand=none", "-T"),
            *(("-i", str(ssh_key), "-o", "IdentitiesOnly=yes") if ssh_key else ()),
        ]
        command = "sh -c " + shell_quote(AS_ROOT.format("python3 -I -"))
        process = subprocess.run(
            ["ssh", *options, destination, command],
            input=copies.request_program("give"),
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
    return CommandResult(destination, process.returncode, process.stdout, process.stderr)
