"""Define the command `cluster runners`."""

import json
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, group_cluster_option, output_option, pass_to_subcommands


@click.group(invoke_without_command=True, short_help="Show and set up the machines that carry out commands.")
@group_cluster_option
@output_option
@click.pass_context
def command(context: click.Context, cluster: str | None, output: str) -> None:
    """Show and set up the runners: the machines near the nodes that carry out a cluster's commands.

    If the topology has the section `runners`, commands such as `up` and
    `status` run on a runner, and this machine needs no route to the nodes.
    """
    pass_to_subcommands(context, cluster, output)


@command.command("list", short_help="Show whether each runner is ready.")
@cluster_argument
@output_option
@click.pass_context
def list_runners(context: click.Context, cluster: Path, output: str) -> None:
    """Show whether each runner is ready for work. The exit code is 1 if one is not."""
    from cluster_cli.operations.runners.site import Site
    from cluster_cli.render.workspace import Workspace

    site = Site.of(Workspace.open(cluster))
    rows = [
        {"name": name, "address": site.runners[name].address, "state": probe.state, "why": probe.why}
        for name, probe in site.probe_all().items()
    ]
    if output == "json":
        click.echo(json.dumps({"schema_version": 1, "runners": rows}, indent=1))
    else:
        widths = {key: max(len(row[key]) for row in rows) for key in rows[0]}
        for row in rows:
            click.echo("  ".join(text.ljust(widths[key]) for key, text in row.items()).rstrip())
    context.exit(int(any(row["state"] != "ready" for row in rows)))


@command.command("setup", short_help="Install or repair the runners.")
@cluster_argument
@click.option(
    "--new-keys", is_flag=True, help="Also set up runners that trust other keys than those in the secrets."
)
def setup(cluster: Path, new_keys: bool) -> None:
    """Install Receptor and this version of `cluster` on every runner, by SSH.

    Other commands do this themselves if a runner refuses the connection, or
    has another version. Use this command if a runner does not answer at all.
    """
    from cluster_cli.operations.runners.site import Site
    from cluster_cli.render.workspace import Workspace

    site = Site.of(Workspace.open(cluster), new_keys=new_keys)
    if errors := site.set_up(list(site.runners)):
        raise next(iter(errors.values()))
    click.echo(f"ready: {', '.join(site.runners)}")
