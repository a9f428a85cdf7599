"""Print the result of `cluster node` and `cluster upgrade`, and the next step."""

import json
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

import click

from cluster_cli.base.errors import Exit
from cluster_cli.operations.rolling.changes import Options, Result
from cluster_cli.render.workspace import Workspace, command_line, short_path

OPPOSITE_VERBS = {"add": "remove", "drain": "undrain", "undrain": "drain"}
AFTER_DRY_RUN = "next: the same command without --dry-run"


def show_result(options: Options, result: Result, output: str) -> int:
    """With JSON output, print the result. Otherwise, print the next step. Return the exit code."""
    if output == "json":
        show_json(asdict(result))
    elif result.verb == "replace":
        show_next_command(options, "status")
    elif options.dry:
        click.echo(f"nothing was changed; {AFTER_DRY_RUN}", err=True)
    elif result.code != Exit.OK:
        click.echo("the topology file was changed; next: fix the problem, and repeat the command", err=True)
    else:
        if not options.applying:
            show_next_command(options, "up")
        click.echo(undo_advice(options, result), err=True)
    return int(result.code)


def show_json(document: Mapping[str, Any]) -> None:
    """Print a result for scripts (docs/reference/up-json.md)."""
    click.echo(json.dumps({"schema_version": 1, **document}, indent=1))


def show_next_command(options: Options, verb: str) -> None:
    """Print the command to run next. After a dry run, that is the same command."""
    cluster = short_path(Workspace.open(options.cluster))
    click.echo(AFTER_DRY_RUN if options.dry else f"next: cluster {verb} {cluster}", err=True)


def undo_advice(options: Options, result: Result) -> str:
    """Return how to undo a change."""
    if result.verb == "remove":
        label = "to add it again, without its data" if options.applying else "to undo it"
        return f"{label}: put the removed lines back in the file, then run: cluster up"
    workspace = Workspace.open(options.cluster)
    if not result.nodes or result.verb not in OPPOSITE_VERBS:
        return f"to check it: {command_line(workspace, 'status')}"
    opposite = f"node {OPPOSITE_VERBS[result.verb]} {' '.join(result.nodes)}"
    return f"to undo it: {command_line(workspace, opposite)}"
