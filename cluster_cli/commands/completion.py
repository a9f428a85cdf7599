"""Provide the values for shell completion. docs/reference/verbs.md describes how to enable completion."""

from pathlib import Path

import click
from click.shell_completion import CompletionItem

from cluster_cli.commands.verbs import VERBS


def node_names(context: click.Context, _parameter: click.Parameter, prefix: str) -> list[str]:
    """Return the node names that begin with the prefix."""
    return section_keys("nodes", context, prefix)


def database_names(context: click.Context, _parameter: click.Parameter, prefix: str) -> list[str]:
    """Return the database names that begin with the prefix."""
    return section_keys("databases", context, prefix)


def section_keys(section: str, context: click.Context, prefix: str) -> list[str]:
    """Return the keys of a topology section that begin with the prefix. Return [] if the file is unreadable."""
    from cluster_cli.commands.corrected_line import is_cluster
    from cluster_cli.render.designs import merged_file
    from cluster_cli.render.load import find_topology

    # Look for the cluster's path among the unparsed arguments first. click leaves that path unparsed while the
    # user is still typing the value of the last option.
    cluster = next(filter(is_cluster, context.args), context.params["cluster"] or Path())
    try:
        section_names = merged_file(find_topology(cluster)).tree.plain[section]
        return [name for name in section_names if name.startswith(prefix)]
    except Exception:  # stay silent: an error message would appear in the line that the user is typing
        return []


def file_paths(_context: click.Context, _parameter: click.Parameter, prefix: str) -> list[CompletionItem]:
    """Return a special completion item that tells the shell to complete the names of files and directories."""
    return [CompletionItem(prefix, type="file")]


def command_names(_context: click.Context, _parameter: click.Parameter, prefix: str) -> list[str]:
    """Return the commands that begin with the prefix."""
    return [verb for verb in VERBS if verb.startswith(prefix)]
