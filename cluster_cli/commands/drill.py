"""Define `cluster drill`, which injects faults and measures what clients notice."""

import json
from pathlib import Path
from typing import Any

import click

from cluster_cli.commands.completion import node_names
from cluster_cli.commands.options import cluster_option, output_option, plain_option, yes_option
from cluster_cli.operations.drills.limits import MAX_SECONDS


@click.command(short_help="Break something, and measure whether the cluster survives.")
@click.argument("names", metavar="[DRILL]...", nargs=-1)
@cluster_option
@click.option(
    "--all",
    "everything",
    is_flag=True,
    help="Run all drills that the cluster is expected to survive. These are the drills that do not need --force.",
)
@click.option(
    "--random", "number", metavar="NUMBER", type=click.IntRange(1, 1000), help="Run this many random drills."
)
@click.option(
    "--seed",
    metavar="NUMBER",
    type=int,
    help="Use the seed that an earlier run printed, to repeat that run's random choices. Default: a new seed.",
)
@click.option(
    "--seconds",
    metavar="SECONDS",
    type=click.IntRange(5, MAX_SECONDS),
    help="Duration of each fault. Default: 15 seconds. A longer default applies if the topology allows a longer "
    "outage (`slo.outage`), if monitoring needs more time to notice the fault, if the service waits before a "
    "takeover, or if the fault itself needs more time.",
)
@click.option(
    "-n",
    "--node",
    metavar="NODE",
    shell_complete=node_names,
    help="Inject the faults on this node, such as a replica, and skip drills that cannot run there. "
    "Default: the service's active node, such as the primary.",
)
@click.option(
    "--clients-on",
    metavar="NODE",
    shell_complete=node_names,
    help="Node that runs the test clients. Use this option if this machine cannot reach the services. "
    "Default: this machine.",
)
@click.option(
    "--force",
    is_flag=True,
    help="Run the named drills even if they interrupt clients or harm data. This option also lets drills start "
    "when the cluster already has problems. These problems then do not count against a drill.",
)
@yes_option
@plain_option
@output_option
@click.pass_context
def command(context: click.Context, /, cluster: Path, output: str, **options: Any) -> None:
    """Run a drill: inject a fault, and measure what clients notice. Without DRILL, list all drills.

    During the fault, test clients send requests to every frontend and
    database. The command compares what these clients measured with the
    service level objectives (`slo` in the topology). The fault ends by
    itself, even if this command is killed. The exit code is 1 if a drill did
    not meet the objectives, or if none of the drills produced a result.

    In a lab (a cluster of containers), the command never asks for
    confirmation. On other clusters, you must type the cluster's name to
    confirm in two cases: when you use --force, and when you run a drill
    outside the maintenance window. You define that window with `slo.drills`
    in the topology. Without a window, the command always asks.

    \b
    cluster drill -C shop                              list the drills
    cluster drill -C shop database/main/node-killed    run one drill
    cluster drill -C shop database/main                run all drills that this database can survive
    cluster drill -C shop --all --node db3             run all drills with db3 as the target
    cluster drill -C shop --random 10                  run ten random drills
    """
    from cluster_cli.commands.show.console import show
    from cluster_cli.commands.show.drill import drill_list, drill_results
    from cluster_cli.operations.drills.catalogue import drills_document
    from cluster_cli.operations.drills.request import DrillRequest, available_drills, run_drills
    from cluster_cli.render.workspace import Workspace

    workspace, request = Workspace.open(cluster), DrillRequest(**options)
    if not (request.names or request.everything or request.number):
        drills = available_drills(workspace, request)
        if output == "json":
            click.echo(json.dumps(drills_document(drills), indent=1))
        else:
            show(drill_list(drills))
        return
    result = run_drills(workspace, request)
    if output == "json":
        click.echo(json.dumps(result.document, indent=1))
    else:
        show(drill_results(result.document))
        click.echo(f"seed: {result.document['seed']}", err=True)
        click.echo(f"report: {result.report}", err=True)
    context.exit(result.code)
