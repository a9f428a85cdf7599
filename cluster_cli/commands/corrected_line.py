"""Suggest the correct command line when the CLUSTER argument is in the wrong place."""

import shlex
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

import click

from cluster_cli.base.topology_file import FILE_NAME

SHORT_OPTION, LONG_OPTION = "-C", "--cluster"
Args = Sequence[str]


def is_cluster(arg: str) -> bool:
    """Return whether an argument names a topology file, or a directory that contains a topology file."""
    path = Path(arg)
    try:
        return (path / FILE_NAME).is_file() or (path.suffix in (".yml", ".yaml") and path.is_file())
    except OSError:  # the argument is too long for a file name
        return False


def corrected_line(root: click.Group, args: Args, names_cluster: Callable[[str], bool] = is_cluster) -> str | None:
    """Return the command line with `-C CLUSTER` after the command. Return None if the cluster is not misplaced.

    The function corrects two mistakes: -C comes before the command, or a cluster is given where another argument
    is expected. If a required argument is missing, its name is appended as a placeholder.

    Args:
        args: The arguments after the program name.
        names_cluster: A function that returns whether an argument names a cluster.
    """
    for name, remaining in (
        *find_early_cluster_option(root, args),
        *find_misplaced_clusters(root, args, names_cluster),
    ):
        command, end = find_command(root, remaining)
        if SHORT_OPTION in options_by_name(command):
            missing = [
                argument.human_readable_name.upper() for argument in missing_arguments(command, remaining[end:])
            ]
            return shlex.join(["cluster", *remaining[:end], SHORT_OPTION, name, *remaining[end:], *missing])
    return None


def find_command(root: click.Group, args: Args) -> tuple[click.Command, int]:
    """Return the command that the arguments select, and the number of arguments that were consumed to find it."""
    command: click.Command = root
    position, context = 0, click.Context(root)
    while position < len(args) and isinstance(command, click.Group):
        arg = args[position]
        if arg.startswith("-"):
            position += 2 if arg in (SHORT_OPTION, LONG_OPTION) else 1
            continue
        subcommand = command.get_command(context, arg)
        if subcommand is None:
            break
        command, position = subcommand, position + 1
    return command, min(position, len(args))


def find_early_cluster_option(root: click.Group, args: Args) -> Iterator[tuple[str, list[str]]]:
    """If -C comes before the command, yield the option's value and the remaining arguments."""
    _, end = find_command(root, args)
    for position, arg in enumerate(args[:end]):
        if (
            arg in (SHORT_OPTION, LONG_OPTION)
            and position + 1 < len(args)
            and SHORT_OPTION not in options_by_name(find_command(root, args[:position])[0])
        ):
            yield args[position + 1], [*args[:position], *args[position + 2 :]]


def find_misplaced_clusters(
    root: click.Group, args: Args, names_cluster: Callable[[str], bool]
) -> Iterator[tuple[str, list[str]]]:
    """Yield (cluster, remaining arguments) for each cluster that is given where another argument is expected."""
    command, end = find_command(root, args)
    leading_args = args[: args.index("--")] if "--" in args else args
    if any(arg.startswith((SHORT_OPTION, LONG_OPTION)) for arg in leading_args):
        return
    for position in argument_positions(command, leading_args):
        if names_cluster(leading_args[position]) and not (position >= end and takes_cluster_argument(command)):
            yield leading_args[position], [*args[:position], *args[position + 1 :]]


def argument_positions(command: click.Command, args: Args) -> Iterator[int]:
    """Yield the indexes of the arguments that are neither options nor option values."""
    options = options_by_name(command)
    for position, arg in enumerate(args):
        option = options.get(args[position - 1]) if position else None
        if not arg.startswith("-") and (option is None or option.is_flag):
            yield position


def missing_arguments(command: click.Command, args: Args) -> list[click.Argument]:
    """Return the command's required arguments that are missing from `args`."""
    required = [
        parameter for parameter in command.params if isinstance(parameter, click.Argument) and parameter.required
    ]
    return required[len(list(argument_positions(command, args))) :]


def options_by_name(command: click.Command) -> dict[str, click.Option]:
    """Map each option name, short or long, to the command's option."""
    return {
        name: parameter
        for parameter in command.params
        if isinstance(parameter, click.Option)
        for name in parameter.opts
    }


def takes_cluster_argument(command: click.Command) -> bool:
    """Return whether a command accepts the cluster as a positional argument."""
    return any(
        parameter.name == "cluster" for parameter in command.params if isinstance(parameter, click.Argument)
    )
