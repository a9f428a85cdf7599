"""Print the output at the end of a run. Messages for the user go to stderr, and JSON results go to stdout."""

import json
from collections.abc import Sequence

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Detail, RunSummary, TestEnded, TimingRow
from cluster_cli.commands.colour import paint

MAX_ERRORS_SHOWN = 6


def show_summary(
    summary: RunSummary,
    *,
    as_json: bool = False,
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
    if summary.checks and show_checks and not quiet:
        show_checks_table(summary.checks)
    show_notes(summary.checks)
    show_errors(summary.errors)
    if summary.timings and detail == "verbose":
        show_timings(summary.timings)
    for line in () if quiet or lab_only else summary.endpoints:
        click.echo(line, err=True)
    if summary.code != Exit.OK or not quiet:
        click.echo(f"report: {summary.document['report']}", err=True)
    if as_json:
        click.echo(json.dumps(summary.document, indent=1))
    elif summary.code == Exit.OK and not quiet:
        click.echo(f"next: cluster {'up' if lab_only else 'status'} {summary.cluster}", err=True)
    elif summary.code == Exit.INTERRUPTED:
        click.echo(f"interrupted; to continue: cluster up {summary.cluster}", err=True)


def show_checks_table(results: Sequence[TestEnded]) -> None:
    """Print the results of the checks for each node."""
    from cluster_cli.commands.show.console import show  # rich is slow to import
    from cluster_cli.commands.show.verify import checks_table

    show(checks_table(results), stderr=True)


def show_timings(rows: Sequence[TimingRow]) -> None:
    """Print how long the stages and the slowest tasks took."""
    from rich.console import Console  # slow to import

    from cluster_cli.commands.show.timings import timing_table

    Console(stderr=True).print(timing_table(rows))


def show_errors(errors_to_show: Sequence[ClusterError | str]) -> None:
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
