"""cluster bench"""

import json
from pathlib import Path

import click

from cluster_cli.commands.completion import node_names
from cluster_cli.commands.options import cluster_option, output_option, plain_option, yes_option

SHORTEST, LONGEST, MOST = 3, 300, 256  # the limits of --seconds, and the maximum of --connections


@click.command(short_help="Measure a frontend or a database under load.")
@click.argument("name", metavar="[TARGET]", required=False)
@cluster_option
@click.option(
    "--seconds",
    metavar="SECONDS",
    type=click.IntRange(SHORTEST, LONGEST),
    default=5,
    show_default=True,
    help="Duration of each of the three phases: normal load, load during a reload, load with a drained server.",
)
@click.option(
    "--connections",
    metavar="NUMBER",
    type=click.IntRange(1, MOST),
    default=8,
    show_default=True,
    help="Number of concurrent requests or transactions.",
)
@click.option(
    "--path", metavar="PATH", default="/", show_default=True, help="URL path that the HTTP requests ask for."
)
@click.option("--only-load", is_flag=True, help="Do not reload the load balancer, and do not drain a server.")
@click.option(
    "--clients-on",
    metavar="NODE",
    shell_complete=node_names,
    help="Node that generates the load. It must not be one of the nodes that serve TARGET. Default: this machine.",
)
@click.option("--force", is_flag=True, help="Start even if the cluster has problems.")
@yes_option
@plain_option
@output_option
@click.pass_context
def command(
    context: click.Context,
    name: str | None,
    cluster: Path,
    seconds: int,
    connections: int,
    path: str,
    only_load: bool,
    clients_on: str | None,
    force: bool,
    yes: bool,
    plain: bool,
    output: str,
) -> None:
    """Measure TARGET under load: throughput, latency, and failed requests. Without TARGET, list the targets.

    TARGET is a database, a web server, or a load balancer's frontend. During the test, the
    command reloads the load balancer, takes one server out of rotation (drains it), and puts
    it back. The result also shows how requests are distributed over the servers. The
    command needs wrk for frontends, and sysbench for databases. The exit code is 1 if more
    requests fail than `slo.failed_requests` in the topology permits.

    \b
    cluster bench -C shop                              list what can be measured
    cluster bench -C shop edge/shop                    a frontend
    cluster bench -C shop database/main                a database
    cluster bench -C shop edge/shop --clients-on db1   send the requests from a node
    """
    from cluster_cli.commands.show.bench import next_step, result, target_list
    from cluster_cli.commands.show.console import show
    from cluster_cli.operations.bench import targets
    from cluster_cli.operations.bench.bench import PAGE, bench
    from cluster_cli.operations.bench.generator import refuse_missing
    from cluster_cli.operations.bench.measure import Settings
    from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD
    from cluster_cli.operations.drills.consent import ask, refuse_broken
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import recorded

    workspace = Workspace.open(cluster)
    known = targets.targets(workspace)
    if not name:
        if output == "json":
            click.echo(json.dumps(targets.document(known), indent=1))
        else:
            show(target_list(known))
        return
    target = targets.find(known, name)
    host = workspace.host(clients_on) if clients_on else None
    if host:
        targets.refuse_serving(workspace.topology, target, host.name)
    settings = Settings(connections, seconds, host, only_load, targets.checked_path(path))
    if not force:
        refuse_broken(workspace, "the load")
    refuse_missing("sysbench" if target.database else "wrk", host)
    ask(workspace, targets.consequence(target, only_load=only_load), force=False, yes=yes)
    arguments = {"target": name, "seconds": seconds, "connections": connections}
    stages = [NORMAL] if only_load or not target.balancer else [NORMAL, RELOAD, DRAIN]
    with recorded(workspace, "bench", stages, arguments=arguments, plain=plain) as run:
        document = bench(run, target, settings)
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        show(result(document))
        click.echo(f"report: {run.folder.path / PAGE}", err=True)
        click.echo(f"next: {next_step(workspace, target, document)}", err=True)
    context.exit(int(run.code))
