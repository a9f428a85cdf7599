"""The reference page of the commands, generated from the click commands."""

from collections.abc import Iterator, Mapping
from inspect import cleandoc

import click

from cluster_cli.commands.main import cluster
from cluster_cli.commands.verbs import VERBS

NOTE = "<!-- Made by `python -m cluster_cli.commands.reference` from the commands. Do not edit. -->"
INTRO = """\
`CLUSTER` is a topology file, or a directory that contains a `topology.yml`. Name it with `-C CLUSTER`. If a
command takes no other argument, you can write it without `-C`. If you name no cluster, the first of these that
exists is used: the environment variable `CLUSTER_TOPOLOGY`, `./topology.yml`, `./inventories/lab/topology.yml`.

A *lab* is a cluster whose nodes are containers on this machine. The *control machine* is the machine on which you
run `cluster`. The *secrets* are the cluster's passwords and keys. A *run* is one execution of a command.

Results go to standard output; progress, hints and errors go to standard error. Every command has `-h`. See also
[exit codes](exit-codes.md), [environment variables](environment.md) and the [topology file](topology.md)."""
COMPLETION = """\
Completion for bash, in `~/.bashrc`: `eval "$(_CLUSTER_COMPLETE=bash_source cluster)"`. For zsh, use `zsh_source`.
For fish: `_CLUSTER_COMPLETE=fish_source cluster | source`."""
NOT_WRAPPED = "\b\n"  # click's marker for a paragraph that must not be wrapped


def verbs_page() -> str:
    """Return the page: what all commands have in common, then a section per command."""
    context = click.Context(cluster, info_name="cluster")
    commands_by_name = commands(context)
    parts = [
        "# Commands",
        NOTE,
        INTRO,
        index(commands_by_name),
        COMPLETION,
        "## Global options",
        *table(cluster, context),
    ]
    for name, command in commands_by_name.items():
        parts += sections(command, click.Context(command, info_name=name, parent=context))
    return "\n\n".join(parts) + "\n"


def commands(context: click.Context) -> dict[str, click.Command]:
    """Return all commands by name."""
    commands_by_name = {name: cluster.get_command(context, name) for name in VERBS}
    return {name: command for name, command in commands_by_name.items() if command}


def index(commands_by_name: Mapping[str, click.Command]) -> str:
    """Return a table of all commands with their short help."""
    rows = [
        f"| [`{name}`](#{name}) | {command.get_short_help_str(200)} |"
        for name, command in commands_by_name.items()
    ]
    return "\n".join(["| Command | Description |", "|---|---|", *rows])


def sections(command: click.Command, context: click.Context, heading: str = "##") -> Iterator[str]:
    """Yield the sections of a command and of its subcommands."""
    yield from section(command, context, heading)
    for name, subcommand in command.commands.items() if isinstance(command, click.Group) else ():
        yield from sections(subcommand, click.Context(subcommand, info_name=name, parent=context), f"{heading}#")


def section(command: click.Command, context: click.Context, heading: str) -> Iterator[str]:
    """Yield the parts of one section: usage, description, options."""
    yield f"{heading} {context.command_path.removeprefix('cluster ')}"
    yield f"```text\n{command.get_usage(context).removeprefix('Usage: ')}\n```"
    for paragraph in cleandoc(command.help or "").split("\n\n"):
        if paragraph.startswith(NOT_WRAPPED):
            yield f"```text\n{paragraph.removeprefix(NOT_WRAPPED)}\n```"
        else:
            yield paragraph
    yield from table(command, context)


def table(command: click.Command, context: click.Context) -> Iterator[str]:
    """Yield the options of a command as a Markdown table, without --help; nothing if there are none."""
    options = (option for option in command.get_params(context) if isinstance(option, click.Option))
    records = [option.get_help_record(context) for option in options if "--help" not in option.opts]
    rows = [f"| `{cell(record[0])}` | {cell(record[1])} |" for record in records if record]
    if rows:
        yield "\n".join(["| Option | Description |", "|---|---|", *rows])


def cell(text: str) -> str:
    """Return text, escaped for a cell of a table."""
    return text.replace("|", "\\|")
