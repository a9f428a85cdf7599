"""Define `cluster history`, which lists past runs and verifies their records."""

import json
from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, output_option

if TYPE_CHECKING:
    from cluster_cli.render.workspace import Workspace


@click.command(short_help="List past runs: who ran them, when, and the result.")
@cluster_argument
@click.option(
    "--last",
    metavar="NUMBER",
    type=click.IntRange(1),
    default=20,
    show_default=True,
    help="Number of runs to list.",
)
@click.option(
    "--verify", "verify_history", is_flag=True, help="Check that no record was edited, removed or reordered."
)
@click.option(
    "--nodes",
    "with_nodes",
    is_flag=True,
    help="With --verify: also compare the history with the digests in the nodes' systemd journals.",
)
@output_option
@click.pass_context
def command(
    context: click.Context, cluster: Path, last: int, verify_history: bool, with_nodes: bool, output: str
) -> None:
    """List the commands that were run on a cluster from this machine, newest first.

    The history has one record for each run of a command. You can check
    whether somebody has tampered with the records, because each record
    contains the digest (hash) of the previous record. It also contains the
    digests of the run's event log and report. With --verify, the command
    reports the first record whose digests do not match, and exits with code
    5.

    Every run also writes the digest of the newest record to the nodes' systemd journals. With --nodes,
    the command compares the history with those digests. This check detects records that were removed
    from the end of the history.

    \b
    cluster history shop --last 5
    cluster history shop --verify --nodes
    """
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.history import past_runs as history

    workspace = Workspace.open(cluster)
    if with_nodes and not verify_history:
        raise click.UsageError("--nodes requires --verify")
    if verify_history:
        context.exit(int(check_history(workspace, with_nodes, output)))
    rows = history.list_runs(workspace.paths.state, last)
    if output == "json":
        click.echo(json.dumps({"schema_version": 1, "runs": rows}, indent=1))
        return
    from cluster_cli.commands.show.console import show
    from cluster_cli.commands.show.history import history_table as shown

    show(shown(rows))


def check_history(workspace: "Workspace", with_nodes: bool, output: str) -> int:
    """Check the history, print the result, and return the exit code."""
    from dataclasses import asdict

    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.commands.show.run import show_errors
    from cluster_cli.runs.history import chain
    from cluster_cli.runs.history import past_runs as history
    from cluster_cli.runs.history.chain_check import check_history

    node_heads, unreachable = history.heads_on_nodes(workspace.inventory.hosts) if with_nodes else ({}, {})
    verdict = check_history(workspace.paths.state, node_heads)
    code = Exit.VERIFY_FAILED if verdict.fault else Exit.UNREACHABLE if unreachable else Exit.OK
    if output == "json":
        digest_counts = {name: len(heads) for name, heads in node_heads.items()}
        document = {
            "schema_version": 1,
            "code": int(code),
            **asdict(verdict),
            "nodes": digest_counts,
            "silent": unreachable,
        }
        click.echo(json.dumps(document, indent=1))
    for run in verdict.unfinished:
        click.echo(f"{run} did not finish: it was killed, or is still running", err=True)
    show_errors(
        [
            ClusterError(f"the journal of {name} cannot be read", why=reason, hint="see: cluster status")
            for name, reason in unreachable.items()
        ]
    )
    if verdict.fault:
        subject = f"record {verdict.fault.n}" if verdict.fault.n else "the end of the history"
        error = ClusterError(
            f"{subject} does not match" + (f" ({verdict.fault.run})" if verdict.fault.run else ""),
            where=str(chain.history_path(workspace.paths.state)),
            why=verdict.fault.why,
            hint="keep the file; compare it with a copy, and with the nodes' logs: journalctl -t cluster-history",
            code=Exit.VERIFY_FAILED,
        )
        if output != "json":
            raise error
        show_errors([error])  # raising it would print a second JSON document
    if output != "json":
        nodes_note = f", and agree with the digests on {len(node_heads)} nodes" if with_nodes else ""
        click.echo(
            f"all {verdict.records} records are intact{nodes_note}; last digest: {verdict.head[:16] or 'none'}"
        )
    return code
