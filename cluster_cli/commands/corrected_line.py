"""Suggest the correct command line when the cluster is given in the wrong place."""

import shlex
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

import click

from cluster_cli.base.topology_file import FILE_NAME

SHORT, LONG = "-C", "--cluster"
Words = Sequence[str]


def is_cluster(word: str) -> bool:
    """Return whether a word is a topology file, or a directory with one."""
    path = Path(word)
    try:
        return (path / FILE_NAME).is_file() or (path.suffix in (".yml", ".yaml") and path.is_file())
    except OSError:  # the word is too long for a file name
        return False


def corrected_line(root: click.Group, words: Words, cluster: Callable[[str], bool] = is_cluster) -> str | None:
    """Return the command line with -C after the command; None if the cluster was not given in the wrong place.

    Two mistakes are corrected: -C before the command, and a cluster in the place of another argument. For each
    required argument that is missing, its name is appended as a placeholder.

    Args:
        words: The arguments after `cluster`.
        cluster: Returns whether a word names a cluster.
    """
    for name, rest in (*option_too_early(root, words), *cluster_as_other_argument(root, words, cluster)):
        command, end = find_command(root, rest)
        if SHORT in options_by_name(command):
            missing = [argument.human_readable_name.upper() for argument in missing_arguments(command, rest[end:])]
            return shlex.join(["cluster", *rest[:end], SHORT, name, *rest[end:], *missing])
    return None


def find_command(root: click.Group, words: Words) -> tuple[click.Command, int]:
    """Return the command that the words name, and the number of words used."""
    command: click.Command = root
    position, context = 0, click.Context(root)
    while position < len(words) and isinstance(command, click.Group):
        word = words[position]
        if word.startswith("-"):
            position += 2 if word in (SHORT, LONG) else 1
            continue
        subcommand = command.get_command(context, word)
        if subcommand is None:
            break
        command, position = subcommand, position + 1
    return command, min(position, len(words))


def option_too_early(root: click.Group, words: Words) -> Iterator[tuple[str, list[str]]]:
    """If -C comes before the command, yield its value, and the words without -C and that value."""
    _, end = find_command(root, words)
    for position, word in enumerate(words[:end]):
        if (
            word in (SHORT, LONG)
            and position + 1 < len(words)
            and SHORT not in options_by_name(find_command(root, words[:position])[0])
        ):
            yield words[position + 1], [*words[:position], *words[position + 2 :]]


def cluster_as_other_argument(
    root: click.Group, words: Words, cluster: Callable[[str], bool]
) -> Iterator[tuple[str, list[str]]]:
    """Yield each word that names a cluster where another argument is expected, with the remaining words."""
    command, end = find_command(root, words)
    before = words[: words.index("--")] if "--" in words else words
    if any(word.startswith((SHORT, LONG)) for word in before):
        return
    for position in argument_positions(command, before):
        if cluster(before[position]) and not (position >= end and takes_cluster_argument(command)):
            yield before[position], [*words[:position], *words[position + 1 :]]


def argument_positions(command: click.Command, words: Words) -> Iterator[int]:
    """Yield the positions of words that are neither options nor values of options."""
    options = options_by_name(command)
    for position, word in enumerate(words):
        option = options.get(words[position - 1]) if position else None
        if not word.startswith("-") and (option is None or option.is_flag):
            yield position


def missing_arguments(command: click.Command, words: Words) -> list[click.Argument]:
    """Return the required arguments that are missing in the words."""
    needed = [
        parameter for parameter in command.params if isinstance(parameter, click.Argument) and parameter.required
    ]
    return needed[len(list(argument_positions(command, words))) :]


def options_by_name(command: click.Command) -> dict[str, click.Option]:
    """Return the options of a command by each of their names."""
    return {
        name: parameter
        for parameter in command.params
        if isinstance(parameter, click.Option)
        for name in parameter.opts
    }


def takes_cluster_argument(command: click.Command) -> bool:
    """Return whether a command takes the cluster as an argument."""
    return any(
        parameter.name == "cluster" for parameter in command.params if isinstance(parameter, click.Argument)
    )
