"""Ask the user before deleting lab nodes, which are containers.

This concerns nodes that were removed from the topology, and stopped nodes that cannot be started again.
"""

import sys
from collections.abc import Callable
from typing import TypeVar

import click

from cluster_cli.base.counts import count
from cluster_cli.operations.removed_nodes import removed_nodes
from cluster_cli.providers.containers.plan import NodesWithDataError
from cluster_cli.render.workspace import Workspace

T = TypeVar("T")


def nodes_to_remove(workspace: Workspace, cluster: str, *, agreed: bool, may_ask: bool) -> list[str]:
    """Return the nodes that `up` should remove. The list is empty unless the user consents.

    Args:
        agreed: Whether the user already gave consent with an option.
        may_ask: Whether the user may be asked. Without a terminal, the user is never asked.
    """
    names = removed_nodes(workspace)
    if not names or agreed:
        return names
    click.echo(f"nodes that are no longer in the topology: {', '.join(names)}", err=True)
    question = f"Remove {count(len(names), 'node')}, including all data?"
    if may_ask and sys.stdin.isatty() and sys.stderr.isatty() and click.confirm(question, err=True):
        return names
    click.echo(f"these nodes were kept; to remove them: cluster up {cluster} --remove-nodes", err=True)
    return []


def run_with_deletion_prompt(run: Callable[[bool], T], *, agreed: bool, may_ask: bool) -> T:
    """Call run(agreed). If `run` needs consent to delete stopped nodes, ask the user and call `run` again.

    Raises NodesWithDataError if the user does not consent.
    """
    try:
        return run(agreed)
    except NodesWithDataError as error:
        if not (may_ask and sys.stdin.isatty() and sys.stderr.isatty()):
            raise
        click.echo(
            f"stopped nodes that cannot restart and must be re-created: {error.where}\n  {error.why}", err=True
        )
        if not click.confirm("Delete these nodes and all their data, and create new nodes?", err=True):
            raise
        return run(True)
