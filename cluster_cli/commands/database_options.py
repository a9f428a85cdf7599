"""Define the options that all database commands share, and the function that runs these commands."""

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from cluster_cli.commands.completion import database_names
from cluster_cli.commands.options import cluster_option, output_option, plain_option, yes_option

if TYPE_CHECKING:
    from cluster_cli.control.commands import Verb

database_argument = click.argument("database", required=False, shell_complete=database_names)
dry_run_option = click.option("--dry-run", "dry", is_flag=True, help="Only show what would be done, and why.")


def operation_options[Function: Callable[..., Any]](function: Function) -> Function:
    """Add the options of all database commands: -C, --dry-run, -y, --plain, -o."""
    for option in (output_option, plain_option, yes_option, dry_run_option, cluster_option):
        function = option(function)
    return function


def run_operation(
    verb: "Verb",
    database: str | None,
    options: Mapping[str, Any],
    *,
    cluster: Path,
    dry: bool,
    yes: bool,
    output: str,
) -> None:
    """Run a database command, and print the result as JSON if requested."""
    from cluster_cli.control.operation import Request, run_operation
    from cluster_cli.control.table import find_target
    from cluster_cli.render.workspace import Workspace

    target = find_target(Workspace.open(cluster), verb, database, options.get("node"), options.get("to"))
    result = run_operation(target, Request(verb, options, yes=yes, dry=dry))
    if output == "json":
        click.echo(json.dumps(result.document(verb), indent=1))
