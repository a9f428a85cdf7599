"""Print the result of `cluster adopt`."""

import shlex
from collections.abc import Iterable
from pathlib import Path

import click

from cluster_cli.operations.adopt.adopt import AdoptResult
from cluster_cli.operations.adopt.source import ReviewNote


def group_by_line(unsupported: Iterable[ReviewNote]) -> dict[tuple[str, int, str, str], list[str]]:
    """Map each configuration line that the topology cannot express to the machines that have this line."""
    nodes_by_line: dict[tuple[str, int, str, str], list[str]] = {}
    for row in unsupported:
        nodes = nodes_by_line.setdefault((row.source.file, row.source.line, row.text, row.why), [])
        if row.source.node not in nodes:
            nodes.append(row.source.node)
    return nodes_by_line


def show_adopted(adopted: AdoptResult, path: Path) -> None:
    """Print the configuration lines that the topology does not express, and what to do next."""
    for (file, line, text, reason), nodes in group_by_line(adopted.notes).items():
        location = f"{file}:{line}" if line else file
        click.echo(f"{', '.join(nodes)}:{location}: {text}\n    {reason}")
    for name, defaults in adopted.defaults.items():
        click.echo("\n    ".join([f"load balancer {name} has other defaults than before:", *defaults]))
    click.echo(f"written: {path}")
    for problem in adopted.problems:
        click.echo(f"{path}:{problem.partition(':')[2]}", err=True)
    folder = shlex.quote(str(path.parent))
    if adopted.problems:
        click.echo(f"next: correct the lines above, then: cluster validate {folder}", err=True)
        return
    click.echo(f"next: cluster plan {folder}, then cluster up {folder}", err=True)
