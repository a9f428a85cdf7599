"""Define `cluster drill`, which injects faults and measures what clients notice."""

import json
from collections.abc import Sequence
from pathlib import Path

import click

from cluster_cli.commands.completion import node_names
from cluster_cli.commands.options import cluster_option, output_option, plain_option, yes_option

SEED_LIMIT = 1_000_000
# The duration of a fault. MAX_SECONDS is low enough that a fault ends within a minute, even if the machine that
# runs `cluster` fails.
DEFAULT_SECONDS, MAX_SECONDS = 15, 45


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
    "outage (`slo.outage`), if monitoring needs more time to notice the fault, or if the fault itself needs more "
    "time.",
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
def command(
    context: click.Context,
    names: tuple[str, ...],
    cluster: Path,
    everything: bool,
    number: int | None,
    seed: int | None,
    seconds: int | None,
    node: str | None,
    clients_on: str | None,
    force: bool,
    yes: bool,
    output: str,
) -> None:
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
    from random import Random, SystemRandom

    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.commands.show.console import show
    from cluster_cli.commands.show.drill import drill_list, drill_results
    from cluster_cli.operations.drills import catalogue
    from cluster_cli.operations.drills.alerts import min_detectable_seconds
    from cluster_cli.operations.drills.cause import Settings
    from cluster_cli.operations.drills.consent import (
        confirm_drills,
        refuse_unhealthy,
        refuse_unrunnable,
        refuse_without_driver,
    )
    from cluster_cli.operations.drills.series import HTML_FILE, run_all
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_run

    workspace = Workspace.open(cluster)
    all_drills: Sequence[catalogue.Drill] = catalogue.list_drills(workspace.topology)
    if node:
        all_drills = catalogue.drills_on_node(all_drills, workspace.host(node).name, names)
    if not (names or everything or number):
        if output == "json":
            click.echo(json.dumps(catalogue.drills_document(all_drills), indent=1))
        else:
            show(drill_list(all_drills))
        return
    if bool(names) + everything + bool(number) > 1:
        message = "use only one of DRILL, --all and --random"
        raise ClusterError(message, hint="keep one of them, and remove the others", code=Exit.USAGE)
    host = workspace.host(clients_on) if clients_on else None
    if host:
        refuse_without_driver(workspace.topology, host.name)
    seed = SystemRandom().randrange(SEED_LIMIT) if seed is None else seed
    selected = catalogue.select_drills(all_drills, names, number, seed)
    refuse_unrunnable(selected, force=force)
    needs_health = any(drill.fault.needs_health for drill in selected)
    allowed_outage = workspace.topology.slo.outage // 1000  # the objective is in milliseconds
    min_durations = (
        max(drill.fault.seconds, min_detectable_seconds(workspace.topology, drill.fault)) for drill in selected
    )
    duration = seconds or min(MAX_SECONDS, max(DEFAULT_SECONDS, allowed_outage, *min_durations))
    settings = Settings(duration, Random(seed), host, node)
    if needs_health or not force:
        refuse_unhealthy(workspace, can_force=not needs_health)
    confirm_drills(workspace, selected, force=force, yes=yes)
    stages = [drill.name for drill in selected]
    description = stages[0] if len(stages) == 1 else f"{len(stages)} drills"
    arguments = {"drill": description, "seed": seed, "seconds": duration}
    with record_run(workspace, "drill", stages, arguments=arguments) as run:
        document = run_all(run, selected, settings, seed=seed, force=force)
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        show(drill_results(document))
        click.echo(f"seed: {seed}", err=True)
        click.echo(f"report: {run.folder.path / HTML_FILE}", err=True)
    context.exit(int(run.code))
