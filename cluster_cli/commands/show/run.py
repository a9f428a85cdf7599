"""Print the output at the end of a run. Messages for the user go to stderr, and JSON results go to stdout."""

import json
from collections.abc import Sequence
from pathlib import Path

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import TestEnded
from cluster_cli.commands.colour import paint
from cluster_cli.render.picture import endpoints
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.history.journal import read
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.history.timing import timing_rows, timing_table
from cluster_cli.runs.outcome import Outcome, collect_errors, json_summary
from cluster_cli.runs.progress import Detail

MAX_ERRORS_SHOWN = 6


def show_outcome(
    workspace: Workspace,
    run: RunDir,
    outcome: Outcome,
    report: Path,
    *,
    as_json: bool,
    detail: Detail = None,
    show_checks: bool = False,
    lab_only: bool = False,
) -> None:
    """Print the errors, timings, addresses and next step after `up` or `verify`. Only JSON goes to stdout.

    Args:
        detail: "quiet" prints only the errors. Only "verbose" prints the timings.
        show_checks: Whether to print the results of the checks for each node.
        lab_only: Whether the run only created the nodes of a lab, and set up no service.
    """
    quiet = detail == "quiet"
    if outcome.verified and outcome.verified.results and show_checks and not quiet:
        show_checks_table(outcome.verified.results)
    show_notes(outcome.verified.results if outcome.verified else ())
    show_errors(collect_errors(outcome, run, short_path(workspace)))
    if outcome.converged.changed and detail == "verbose":
        show_timings(run)
    if outcome.code == Exit.OK and run.verb == "up" and not (quiet or lab_only):
        show_endpoints(workspace)
    if outcome.code != Exit.OK or not quiet:
        click.echo(f"report: {report}", err=True)
    if as_json:
        click.echo(json.dumps(json_summary(outcome, list(read(run.journal)), report), indent=1))
    elif outcome.code == Exit.OK and not quiet:
        click.echo(f"next: cluster {'up' if lab_only else 'status'} {short_path(workspace)}", err=True)
    elif outcome.code == Exit.INTERRUPTED:
        click.echo(f"interrupted; to continue: cluster up {short_path(workspace)}", err=True)


def show_checks_table(results: Sequence[TestEnded]) -> None:
    """Print the results of the checks for each node."""
    from cluster_cli.commands.show.console import show  # rich is slow to import
    from cluster_cli.commands.show.verify import checks_table

    show(checks_table(results), stderr=True)


def show_timings(run: RunDir) -> None:
    """Print how long the stages and the slowest tasks took."""
    from rich.console import Console  # slow to import

    Console(stderr=True).print(timing_table(timing_rows(list(read(run.journal)))))


def show_errors(errors_to_show: Sequence[ClusterError]) -> None:
    """Print at most MAX_ERRORS_SHOWN errors, each with what failed, where, why, and the next step."""
    for error in errors_to_show[:MAX_ERRORS_SHOWN]:
        click.echo(paint("error: ", fg="red", bold=True) + str(error), err=True)
    if len(errors_to_show) > MAX_ERRORS_SHOWN:
        click.echo(f"... and {len(errors_to_show) - MAX_ERRORS_SHOWN} more errors; see the report", err=True)


def show_notes(results: Sequence[TestEnded]) -> None:
    """Print the messages of tests that passed. Each message is printed once, with the nodes that it applies to."""
    nodes: dict[str, list[str]] = {}
    for row in results:
        if row.outcome == "passed" and row.message:
            nodes.setdefault(row.message, []).append(row.node)
    for text, names in nodes.items():
        suffix = f" ({', '.join(filter(None, names))})" if any(names) else ""
        click.echo(paint(f"note: {text}{suffix}", fg="yellow", bold=True), err=True)


def show_endpoints(workspace: Workspace) -> None:
    """Print the addresses that clients connect to."""
    for endpoint in endpoints(workspace.topology, workspace.inventory):
        nodes = ", ".join(endpoint.served_by)
        tls_note = ", TLS only" if endpoint.tls_only else ""
        click.echo(f"{endpoint.name}: {endpoint.url}{tls_note}  (served by {nodes})", err=True)
