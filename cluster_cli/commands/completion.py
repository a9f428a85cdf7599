"""Values for completion in the shell. docs/reference/verbs.md describes how to enable it."""

from pathlib import Path

import click
from click.shell_completion import CompletionItem

from cluster_cli.commands.verbs import VERBS


def node_names(context: click.Context, _parameter: click.Parameter, prefix: str) -> list[str]:
    """Return the names of nodes that begin with the prefix."""
    return names("nodes", context, prefix)


def database_names(context: click.Context, _parameter: click.Parameter, prefix: str) -> list[str]:
    """Return the names of databases that begin with the prefix."""
    return names("databases", context, prefix)


def names(section: str, context: click.Context, prefix: str) -> list[str]:
    """Return the names in a section of the topology that begin with the prefix; none if the file is unreadable."""
    from cluster_cli.commands.corrected_line import is_cluster
    from cluster_cli.render.load import find
    from cluster_cli.topology.shorthand import read_expanded

    # After an option without its value, click has not yet parsed the cluster from the arguments.
    cluster = next(filter(is_cluster, context.args), context.params["cluster"] or Path())
    try:
        section_names = read_expanded(find(cluster).read_text())[0].plain[section]
        return [name for name in section_names if name.startswith(prefix)]
    except Exception:  # stay silent: an error message would appear in the line that the user is typing
        return []


def files(_context: click.Context, _parameter: click.Parameter, prefix: str) -> list[CompletionItem]:
    """Return the marker that makes the shell complete files and directories."""
    return [CompletionItem(prefix, type="file")]


def verb_names(_context: click.Context, _parameter: click.Parameter, prefix: str) -> list[str]:
    """Return the commands that begin with the prefix."""
    return [verb for verb in VERBS if verb.startswith(prefix)]
