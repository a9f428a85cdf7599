"""Define `cluster exec`, which runs a shell command on several nodes in parallel."""

import json
import shlex
from pathlib import Path

import click
from click.core import ParameterSource

from cluster_cli.commands.colour import paint
from cluster_cli.commands.options import cluster_option, node_option, output_option


@click.command(name="exec", short_help="Run a command on all nodes or on selected nodes.")
@cluster_option
@node_option
@click.option(
    "-g",
    "--role",
    "group",
    metavar="ROLE",
    default="all",
    show_default=True,
    help="Run only on nodes with this Ansible role, such as `haproxy`.",
)
@click.option("--sudo/--no-sudo", default=True, help="Run as root (default), or as the SSH user.")
@click.option(
    "--timeout",
    metavar="SECONDS",
    type=float,
    default=60,
    show_default=True,
    help="Time limit per node, in seconds.",
)
@output_option
@click.argument("words", nargs=-1, metavar="COMMAND...", required=True, type=click.UNPROCESSED)
@click.pass_context
def command(
    context: click.Context,
    cluster: Path,
    nodes: tuple[str, ...],
    group: str,
    sudo: bool,
    timeout: float,
    output: str,
    words: tuple[str, ...],
) -> None:
    """Run a shell command on all nodes, or on the selected ones, in parallel.

    The exit code is 1 if COMMAND failed on any node.

    \b
    cluster exec -- uptime
    cluster exec 'df -h / | tail -1'
    cluster exec -g haproxy -- systemctl is-active haproxy
    """
    from dataclasses import asdict

    from cluster_cli.base.errors import Exit
    from cluster_cli.contract.host import Host
    from cluster_cli.nodes import ssh
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_command

    if nodes and context.get_parameter_source("group") is ParameterSource.COMMANDLINE:
        click.echo("warning: --role is ignored, because --node already selects the nodes", err=True)
    workspace = Workspace.open(cluster)
    hosts = [workspace.host(name) for name in nodes] or list(workspace.group(group))
    shell_command = words[0] if len(words) == 1 else shlex.join(words)

    def run_on(host: Host) -> ssh.CommandResult:
        line = ssh.with_sudo(host, shell_command) if sudo else shell_command  # keeps the machine's umask
        return ssh.run(host, line, sudo=False, timeout=timeout, partial_output=True)

    with record_command(
        workspace, "exec", {"nodes": [host.name for host in hosts], "words": shell_command}, locked=False
    ) as record:
        results = ssh.on_all(hosts, run_on)
        record.code = Exit.OK if all(result.rc == 0 for result in results.values()) else Exit.FAILED
    if output == "json":
        rows = {name: asdict(result) for name, result in results.items()}
        click.echo(json.dumps({"schema_version": 1, "nodes": rows}, indent=1))
    else:
        for name, result in results.items():
            status = "" if result.rc == 0 else paint(f"  exit {result.rc}", fg="red")
            click.echo(paint(name, bold=True) + status)
            click.echo("".join(f"  {line}\n" for line in (result.out + result.err).splitlines()), nl=False)
    context.exit(int(record.code))
