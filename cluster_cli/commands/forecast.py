"""Define `cluster forecast`, which predicts when resources will run out."""

import json
from datetime import timedelta
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, node_option, output_option

MIN_PERIOD, MAX_PERIOD = "1d", "90d"


@click.command(short_help="Predict when disks, memory or connections will run out.")
@cluster_argument
@node_option
@click.option(
    "--within",
    metavar="DURATION",
    default="30d",
    show_default=True,
    help=f"How far to look ahead, from `{MIN_PERIOD}` to `{MAX_PERIOD}`.",
)
@output_option
@click.pass_context
def command(context: click.Context, cluster: Path, nodes: tuple[str, ...], within: str, output: str) -> None:
    """Predict when disks or memory will be full, and when databases or load balancers run out of connections.

    For each resource, the output shows when the resource is expected to run
    out, and what you can change to prevent that. It also shows a range of
    dates that contains the true date with a probability of 90 %. A forecast
    needs seven days of history in Prometheus. If the values are too irregular
    for a forecast, the command says so.

    \b
    Exit codes:
      0  nothing is expected to run out, or no forecast is possible
      1  a resource is expected to run out, or the command itself failed
      4  no monitoring node answers

    To tell the two causes of exit code 1 apart, use `-o json`. If the command failed, the
    output has the key `error`.
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.forecast import forecast_text
    from cluster_cli.operations.forecast.ask import forecast_document
    from cluster_cli.operations.forecast.findings import ALARMING_STATES
    from cluster_cli.render.workspace import Workspace

    period = parse_period(within)
    document = forecast_document(Workspace.open(cluster), period, nodes)
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        from cluster_cli.commands.show.console import show

        show(forecast_text(document))
    alarming = any(row["state"] in ALARMING_STATES for row in document["resources"])
    context.exit(int(Exit.FAILED if alarming else Exit.OK))


def parse_period(text: str) -> timedelta:
    """Parse the forecast period. Raises BadParameter if the text is not a duration in the allowed range."""
    from cluster_cli.topology.fields import DurationRange

    try:
        return timedelta(milliseconds=DurationRange(MIN_PERIOD, MAX_PERIOD).check(text))
    except ValueError as error:
        raise click.BadParameter(str(error), param_hint="--within") from None
