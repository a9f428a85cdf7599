"""Store a secret that the user supplies, and let the user edit the secrets file."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.runs.identity import secrets_of
from cluster_cli.runs.run import record_command
from cluster_cli.security.secrets.declared import declaration_of
from cluster_cli.security.secrets.operator_secrets import secret_problems
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.topology.problems import did_you_mean
from cluster_cli.topology.references import secret_references


def refuse_generated(workspace: Workspace, name: str) -> None:
    """Raise ClusterError (exit 2) for a secret that `cluster` generates. Its nodes and backups depend on it."""
    if declaration_of(name):
        raise ClusterError(
            f"{name} is a secret that `cluster` generates; nothing was stored",
            why="another value would cut off its clients, or lock the data that it encrypts",
            hint=f"for a new value: {command_line(workspace, f'secrets rotate {name}')}; "
            f"for a value of your own: {command_line(workspace, 'secrets edit')}",
            code=Exit.USAGE,
        )


def decode_value(name: str, data: bytes) -> str:
    """Return the text of a file or pipe without its last line end. Raises ClusterError (exit 2) for other data."""
    try:
        return data.decode("utf-8-sig").removesuffix("\n").removesuffix("\r")
    except UnicodeDecodeError:
        raise ClusterError(
            f"the value of {name} is not UTF-8 text; nothing was stored",
            hint=f"save it as UTF-8; for a binary file: base64 -w0 FILE | cluster secrets set {name}",
            code=Exit.USAGE,
        ) from None


def store_secret(workspace: Workspace, name: str, value: str) -> bool:
    """Store a secret, and return whether it replaced another. Raises ClusterError (exit 2) for a bad value."""
    if not value.strip():
        raise ClusterError(f"the value of {name} is empty; nothing was stored", hint="enter it", code=Exit.USAGE)
    fields = dict(secret_references(workspace.topology))
    for problem in secret_problems(workspace.topology, {name: Secret(value=value)}):
        if fields[problem.path] == name:
            raise ClusterError(f"{problem.message}; nothing was stored", hint=problem.hint, code=Exit.USAGE)
    with record_command(workspace, "secrets-set", {"secret": name}):
        replaced = secrets_of(workspace).enter(name, value)
    if name not in fields.values():
        similar = did_you_mean(name, list(fields.values()))
        tell(f"no field of the topology names {name} yet" + f"; {similar}" * bool(similar))
    return replaced


def edit_secrets(workspace: Workspace) -> None:
    """Open the secrets in the user's editor. Raises ClusterError if that fails, or leaves an invalid file."""
    secrets = secrets_of(workspace)
    if not secrets.path.exists():
        hint = f"to add one: {command_line(workspace, 'secrets set NAME')}"
        raise ClusterError("there are no secrets yet", where=str(secrets.path), hint=hint, code=Exit.USAGE)
    argv = secrets.encryptor.edit_arguments(secrets.path)
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', '')}"  # has ansible-vault
    with record_command(workspace, "secrets-edit", {}), secrets.locked():
        if subprocess.run(["env", f"PATH={path}", *argv], check=False).returncode:
            raise ClusterError(f"`{shlex.join(argv)}` failed", hint="see its message above, and check $EDITOR")
        secrets.entries()
