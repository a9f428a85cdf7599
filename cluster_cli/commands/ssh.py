"""Define the command `cluster ssh`."""

import shlex
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_option, node_argument


@click.command(short_help="Open a shell on a node.", context_settings={"ignore_unknown_options": True})
@cluster_option
@node_argument
@click.argument("words", nargs=-1, metavar="[COMMAND]...", type=click.UNPROCESSED)
@click.pass_context
def command(context: click.Context, cluster: Path, node: str, words: tuple[str, ...]) -> None:
    """Open a shell on NODE, or run COMMAND there, through the SSH connection that Ansible uses.

    The host key is checked. `cluster ssh` exits with the remote shell's exit
    code. `cluster history` records the connection and COMMAND.

    \b
    cluster ssh lb1
    cluster ssh web1 -- journalctl -u nginx -n 50
    """
    import signal
    import subprocess

    from cluster_cli.nodes import ssh
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_command

    workspace = Workspace.open(cluster)
    argv = ssh.argv(workspace.host(node), tty=not words)
    command_line = [words[0] if len(words) == 1 else shlex.join(words)] if words else []
    signal.signal(signal.SIGINT, lambda *_: None)  # ignore Ctrl-C here, because the remote shell handles it
    with record_command(workspace, "ssh", {"node": node, "words": command_line}, locked=False) as record:
        code = subprocess.run([*argv, *command_line], check=False).returncode
        record.code = code
    context.exit(code if code >= 0 else 128 - code)
