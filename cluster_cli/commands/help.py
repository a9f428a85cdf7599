"""Define `cluster help`, which shows the help of a command."""

import click

from cluster_cli.commands.completion import command_names


@click.command(name="help", short_help="Show the help of a command.")
@click.argument("words", nargs=-1, metavar="[COMMAND]...", shell_complete=command_names)
@click.pass_context
def command(context: click.Context, words: tuple[str, ...]) -> None:
    """Show the help of a command, as `cluster COMMAND --help` does. Without COMMAND, list all commands.

    \b
    cluster help up
    cluster help certs renew
    """
    command_context = context.find_root()
    remaining = list(words)
    while remaining and isinstance(command_context.command, click.Group):
        name, subcommand, remaining = command_context.command.resolve_command(command_context, remaining)
        assert subcommand  # resolve_command raises UsageError for an unknown command
        command_context = click.Context(subcommand, info_name=name, parent=command_context)
    if remaining:
        raise click.UsageError(f"{command_context.command_path} has no command {remaining[0]}", command_context)
    click.echo(command_context.get_help())
