"""Print the output at the end of a run. Messages for the user go to stderr, and JSON results go to stdout."""

import json
from collections.abc import Sequence
from pathlib import Path

import click
from rich.console import Console
from rich.text import Text

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import TestEnded
from cluster_cli.commands.colour import paint
from cluster_cli.commands.show.columns import Columns
from cluster_cli.commands.show.console import show
from cluster_cli.commands.show.verify import checks_table
from cluster_cli.lab.probe import Check
from cluster_cli.render.picture import endpoints
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.history.journal import read
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.history.timing import timing_rows, timing_table
from cluster_cli.runs.outcome import Outcome, collect_errors, json_summary
from cluster_cli.runs.progress import Detail

STATUS_LABELS = {"ok": ("ok", "green"), "warn": ("warn", "yellow"), "fail": ("fail", "red")}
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
) -> None:
    """Print the errors, timings, addresses and next step after `up` or `verify`. Only JSON goes to stdout.

    Args:
        detail: "quiet" prints only the errors.
        show_checks: Whether to print the results of the checks for each node.
    """
    records = list(read(run.journal))
    console, quiet = Console(stderr=True), detail == "quiet"
    if outcome.verified and outcome.verified.results and show_checks and not quiet:
        show(checks_table(outcome.verified.results), stderr=True)
    show_notes(outcome.verified.results if outcome.verified else (), console)
    show_errors(collect_errors(outcome, run, short_path(workspace)))
    if outcome.converged.changed and not quiet:
        console.print(timing_table(timing_rows(records)))
    if outcome.code == Exit.OK and run.verb == "up" and not quiet:
        show_endpoints(workspace, console)
    if outcome.code != Exit.OK or not quiet:
        console.print(Text(f"report: {report}"), soft_wrap=True)
    if as_json:
        click.echo(json.dumps(json_summary(outcome, records, report), indent=1))
    elif outcome.code == Exit.OK and not quiet:
        console.print(f"next: cluster status {short_path(workspace)}", soft_wrap=True, highlight=False)
    elif outcome.code == Exit.INTERRUPTED:
        console.print(
            f"interrupted; to continue: cluster up {short_path(workspace)}", soft_wrap=True, highlight=False
        )


def show_errors(errors_to_show: Sequence[ClusterError]) -> None:
    """Print at most MAX_ERRORS_SHOWN errors, each with what failed, where, why, and the next step."""
    for error in errors_to_show[:MAX_ERRORS_SHOWN]:
        click.echo(paint("error: ", fg="red", bold=True) + str(error), err=True)
    if len(errors_to_show) > MAX_ERRORS_SHOWN:
        click.echo(f"... and {len(errors_to_show) - MAX_ERRORS_SHOWN} more errors; see the report", err=True)


def show_notes(results: Sequence[TestEnded], console: Console) -> None:
    """Print the messages of tests that passed. Each message is printed once, with the nodes that it applies to."""
    nodes: dict[str, list[str]] = {}
    for row in results:
        if row.outcome == "passed" and row.message:
            nodes.setdefault(row.message, []).append(row.node)
    for text, names in nodes.items():
        suffix = f" ({', '.join(filter(None, names))})" if any(names) else ""
        console.print(Text(f"note: {text}{suffix}", style="bold yellow"), soft_wrap=True)


def show_endpoints(workspace: Workspace, console: Console) -> None:
    """Print the addresses that clients connect to."""
    for endpoint in endpoints(workspace.topology, workspace.inventory):
        nodes = ", ".join(endpoint.served_by)
        tls_note = ", TLS only" if endpoint.tls_only else ""
        console.print(
            f"{endpoint.name}: {endpoint.url}{tls_note}  (served by {nodes})", soft_wrap=True, highlight=False
        )


def doctor_table(checks: Sequence[Check]) -> Columns:
    """Return a table of the checks that `cluster doctor` ran, with a hint for each check that is not ok."""
    rows = []
    for check in checks:
        label, style = STATUS_LABELS[check.status]
        next_step = f"; next: {check.hint}" if check.status != "ok" and check.hint else ""
        rows.append((Text(label, style=style), check.name, f"{check.detail}{next_step}"))
    return Columns(rows)
