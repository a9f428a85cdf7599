"""Print what a command does with each node, and when."""

import time
from dataclasses import dataclass, field
from typing import Any

import click

from cluster_cli.operations.upgrade.unapplied import has_unapplied_changes
from cluster_cli.render.workspace import Workspace


@dataclass
class Timeline:
    """The steps of a command, with their times.

    Attributes:
        began: The value of time.monotonic() when the command began.
        rows: For each step, the `seconds` since the start, the `node` and a `text`. Part of the JSON output.
    """

    began: float = field(default_factory=time.monotonic)
    rows: list[dict[str, Any]] = field(default_factory=list)

    def tell(self, node: str, text: str) -> None:
        """Add a row, and print it."""
        seconds = round(time.monotonic() - self.began, 1)
        self.rows.append({"seconds": seconds, "node": node, "text": text})
        click.echo(f"{seconds:7.1f}s  {node}  {text}", err=True)


def show_unapplied(workspace: Workspace) -> None:
    """If the topology has unapplied changes, warn that this command will apply them, too."""
    if has_unapplied_changes(workspace):
        name = workspace.paths.topology.name
        click.echo(
            f"{name} changed since the last complete `cluster up`; this command also applies these changes",
            err=True,
        )
