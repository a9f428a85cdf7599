"""The result of `cluster adopt`."""

import shlex
from collections.abc import Iterable
from pathlib import Path

import click

from cluster_cli.operations.adopt.adopt import Adopted
from cluster_cli.operations.adopt.source import Left


def same_lines(left: Iterable[Left]) -> dict[tuple[str, int, str, str], list[str]]:
    """Map each configuration line that the topology cannot express to the machines that have this line."""
    found: dict[tuple[str, int, str, str], list[str]] = {}
    for row in left:
        nodes = found.setdefault((row.source.file, row.source.line, row.text, row.why), [])
        if row.source.node not in nodes:
            nodes.append(row.source.node)
    return found


def show_adopted(adopted: Adopted, path: Path) -> None:
    """Print the lines that the topology does not express, and what to do next."""
    for (file, line, text, why), nodes in same_lines(adopted.left).items():
        where = f"{file}:{line}" if line else file
        click.echo(f"{', '.join(nodes)}:{where}: {text}\n    {why}")
    click.echo(f"written: {path}")
    for problem in adopted.problems:
        click.echo(f"{path}:{problem.partition(':')[2]}", err=True)
    folder = shlex.quote(str(path.parent))
    if adopted.problems:
        click.echo(f"next: correct the lines above, then: cluster validate {folder}", err=True)
        return
    click.echo(f"next: cluster plan {folder}, then cluster up {folder}", err=True)
