"""cluster help"""

import click

from cluster_cli.commands.completion import verb_names


@click.command(name="help", short_help="Show the help of a command.")
@click.argument("words", nargs=-1, metavar="[COMMAND]...", shell_complete=verb_names)
@click.pass_context
def command(context: click.Context, words: tuple[str, ...]) -> None:
    """Show the help of a command, as `cluster COMMAND --help` does. Without a command, list them all.

    \b
    cluster help up
    cluster help certs renew
    """
    command_context = context.find_root()
    rest = list(words)
    while rest and isinstance(command_context.command, click.Group):
        name, subcommand, rest = command_context.command.resolve_command(command_context, rest)
        assert subcommand  # otherwise resolve_command raised UsageError
        command_context = click.Context(subcommand, info_name=name, parent=command_context)
    if rest:
        raise click.UsageError(f"{command_context.command_path} has no command {rest[0]}", command_context)
    click.echo(command_context.get_help())
