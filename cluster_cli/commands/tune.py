"""Define `cluster tune`, which proposes changes of the topology from measurements, and tries them."""

import json
from typing import Any

import click

from cluster_cli.commands.options import (
    LazyChoice,
    cluster_argument,
    is_on_command_line,
    output_option,
    plain_option,
    yes_option,
)


def kind_names() -> tuple[str, ...]:
    """Return the kinds of proposals."""
    from cluster_cli.operations.tune.survey import KINDS

    return KINDS


def seconds(_context: click.Context, _parameter: click.Parameter, text: str) -> int:
    """Return a duration in seconds. Raises BadParameter if it is not one from 10 seconds to 14 days."""
    from cluster_cli.topology.fields import SECOND, DurationRange

    try:
        return DurationRange("10s", "14d").check(text) // SECOND
    except ValueError as error:
        raise click.BadParameter(str(error)) from None


@click.command(short_help="Propose changes from measurements, and try them.")
@cluster_argument
@click.option(
    "--over",
    metavar="DURATION",
    default="1h",
    show_default=True,
    callback=seconds,
    help="The period to look at. It begins no earlier than the last change of the topology.",
)
@click.option("--apply", "applying", is_flag=True, help="Try the changes, one at a time.")
@click.option(
    "--watch",
    metavar="DURATION",
    default="10m",
    show_default=True,
    callback=seconds,
    help="With --apply: how long to measure before and after each change.",
)
@click.option(
    "--only",
    "kinds",
    type=LazyChoice(kind_names),
    multiple=True,
    help="Only this kind of change. Can be repeated.",
)
@click.option(
    "--force",
    is_flag=True,
    help="With --apply: also on a cluster that is not healthy, and also changes that did not help before.",
)
@yes_option
@plain_option
@output_option
@click.pass_context
def command(context: click.Context, /, output: str, **options: Any) -> None:
    """Propose changes of the topology, each with its evidence, and name the slowest routes and statements.

    It looks at connection limits, buffer pools, the memory of caches, the
    weights of unequal servers, PHP workers, and the number of web servers. It
    needs `monitoring`, and says so when it has too little data.

    With --apply, it edits the topology and applies one change at a time. It
    compares the periods before and after, and takes the change back if
    clients are worse off. It never changes a setting that protects data. If a
    run is interrupted, the next one first takes back the unjudged change.

    \b
    cluster tune                                 only propose
    cluster tune --apply                         ask before each change
    cluster tune --apply --only servers --yes    for a timer: add and remove web servers
    """
    from cluster_cli.operations.tune.tune import TuneRequest, tune

    for option in context.command.params if not options["applying"] else ():
        if option.name in ("watch", "force", "yes") and is_on_command_line(context, option):
            raise click.UsageError(f"--{option.name} has no effect without --apply")
    document = tune(TuneRequest(**options, debug=context.obj.debug))
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        from cluster_cli.commands.show.console import show
        from cluster_cli.commands.show.tune import tune_text
        from cluster_cli.render.workspace import Workspace, command_line

        show(tune_text(document))
        if not options["applying"] and any(not row["by_hand"] for row in document["proposals"]):
            click.echo(f"next: {command_line(Workspace.open(options['cluster']), 'tune --apply')}", err=True)
