"""Define `cluster rehearse`, which tries a change on a lab twin."""

import json
from collections.abc import Mapping
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

import click

from cluster_cli.commands.options import cluster_argument, output_option, plain_option

CHANGES = {
    "none": "the files are those that the cluster last got, so the twin saw no change",
    "not_reproduced": "the change is only in parts that the twin lacks, so it was not tried",
    "partly_reproduced": "the rest of the change was tried",
}


def milliseconds(_context: click.Context, _parameter: click.Parameter, text: str) -> int:
    """Return a duration. Raises BadParameter if it is not one of at most an hour."""
    from cluster_cli.topology.fields import DurationRange

    try:
        return DurationRange("0s", "1h").check(text)
    except ValueError as error:
        raise click.BadParameter(str(error)) from None


@click.command(short_help="Try a change on a lab twin, under clients.")
@cluster_argument
@click.option(
    "--before",
    type=click.Path(exists=True, path_type=Path),
    metavar="PATH",
    help="The old topology. Default: the one that this machine last applied.",
)
@click.option(
    "--outage",
    metavar="DURATION",
    default="3s",
    show_default=True,
    callback=milliseconds,
    help="The longest time without an answer that still passes. It is never more than `slo.outage`.",
)
@click.option(
    "--subnet", type=IPv4Network, metavar="CIDR", help="The twin's subnet. Default: one in 10.89.0.0/16."
)
@click.option("--keep", is_flag=True, help="Leave the twin running, to look at it.")
@plain_option
@output_option
@click.pass_context
def command(context: click.Context, /, output: str, **options: Any) -> None:
    """Try the topology file on a lab twin of the cluster, before the cluster sees it.

    The twin has other addresses, new secrets, and no route out. It first gets
    the topology that the cluster last got, and then the present one, while the
    clients of the drills use it. The report says what they noticed, and what
    the twin could not reproduce. No node of the cluster is contacted.

    The exit code is 1 if the run failed, a client was interrupted or got another
    status, a write was lost, or the twin lacks a part of the change.
    """
    from cluster_cli.operations.rehearsal.rehearse import Rehearsal, rehearse

    document = rehearse(Rehearsal(**options))
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        show_report(document)
        step = (
            f"cluster up {options['cluster']}"
            if document["passed"]
            else "try what the twin lacks on a cluster that may fail"
            if len(document["reasons"]) == len(document["untried"])
            else "mend the topology, and repeat the command"
        )
        click.echo(f"next: {step}", err=True)
    context.exit(0 if document["passed"] else 1)


def show_report(document: Mapping[str, Any]) -> None:
    """Print the verdict, the clients, and what the twin lacked."""
    from cluster_cli.commands.show.columns import Columns
    from cluster_cli.commands.show.console import show

    click.echo(f"the rehearsal of {document['cluster']} {'passed' if document['passed'] else 'failed'}")
    for line in filter(None, (*document["reasons"], CHANGES.get(document["change"]))):
        click.echo(f"  {line}")
    rows = [
        (
            it["name"],
            str(it["requests"]),
            str(it["failed"]),
            f"{it['outage']:g} s",
            "-" if it["lost"] is None else str(it["lost"]),
            it["error"],
        )
        for it in document["clients"]
    ]
    click.echo()
    show(Columns([("client", "requests", "failed", "outage", "lost", ""), *rows], right=(1, 2, 3, 4)))
    click.echo("\nnot reproduced:" + "".join(f"\n  {line}" for line in document["not_reproduced"]))
