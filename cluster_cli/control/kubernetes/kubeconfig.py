"""Give an operator a short-lived certificate for the API of Kubernetes."""

import os
import re
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

from cluster_cli.base import kubernetes_keys
from cluster_cli.base.certificates import now
from cluster_cli.base.current_user import account_name, login_account
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import write_private
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.runs.run import record_command
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.kubernetes.network import endpoint
from cluster_cli.services.kubernetes.precheck import AUTHORITY
from cluster_cli.topology.kubernetes import Kubernetes

# kubectl drops comments when it changes a file, so the mark is the name of an extension.
MARK = "written-by-cluster"
EXTENSION = f"extensions:\n  - {{name: {MARK}, extension: {{}}}}\n"
USER = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.@-]{0,63}")  # without a colon, so not one of Kubernetes' own


@dataclass(frozen=True)
class Written:
    """A new configuration. The fields form the command's JSON output."""

    file: str
    user: str
    group: str
    server: str
    expires: str


def kubernetes_of(workspace: Workspace) -> Kubernetes:
    """Return the section `kubernetes`. Raises ClusterError (exit 2) if there is none."""
    if not workspace.topology.kubernetes:
        hint = "add a section `kubernetes`; for an example: cluster init DIR --template kubernetes"
        raise ClusterError(f"{workspace.topology.name} has no Kubernetes", hint=hint, code=Exit.USAGE)
    return workspace.topology.kubernetes


def refuse_foreign_file(path: Path) -> None:
    """Raise ClusterError (exit 2) if a file has anything but one configuration of this command."""
    text = path.read_text(errors="replace") if path.exists() else ""
    if text.strip() and (MARK not in text or text.count("server:") > 1):
        raise ClusterError(
            f"{path} has other settings, which would be lost",
            hint="name another file; KUBECONFIG can list several, separated by colons",
            code=Exit.USAGE,
        )


def write_kubeconfig(
    cluster: Path, file: Path | None, user: str | None, hours: int, *, read_only: bool
) -> Written:
    """Write a configuration for kubectl. Raises ClusterError."""
    workspace, user = Workspace.open(cluster), user or login_account() or account_name(os.getuid())
    topology, group = workspace.topology, "cluster:viewers" if read_only else "cluster:operators"
    server, path = endpoint(topology, kubernetes_of(workspace)), (file or workspace.paths.state / "kubeconfig")
    if not USER.fullmatch(user):
        hint = 'pass --user with letters, digits and "_.@-"'
        raise ClusterError(f'"{user}" cannot be the name of a user', hint=hint, code=Exit.USAGE)
    authority = Secrets.open(workspace.paths.secrets, topology.name).entries().get(AUTHORITY)
    if not authority:
        raise ClusterError("Kubernetes has not been set up yet", hint=command_line(workspace, "up"))
    life, arguments = timedelta(hours=hours), {"user": user, "group": group, "hours": hours}
    with record_command(workspace, "kubeconfig", arguments, locked=False):
        client = kubernetes_keys.new_client(authority.value, user, group, life)
        text = kubernetes_keys.kubeconfig(topology.name, server, authority.value, user, client)
        try:
            refuse_foreign_file(path)
            write_private(path.resolve(), text + EXTENSION)
        except OSError as error:
            raise ClusterError(
                f"{path} cannot be written", why=str(error.strerror), hint="name another file"
            ) from None
    return Written(
        str(path.absolute()), user, group, f"https://{server}", (now() + life).isoformat(timespec="seconds")
    )
