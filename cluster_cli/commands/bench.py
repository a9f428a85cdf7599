"""Define `cluster bench`, which measures a frontend, a web server, a database or compute nodes."""

import json
from pathlib import Path
from typing import Any

import click

from cluster_cli.commands.completion import node_names
from cluster_cli.commands.options import cluster_option, output_option, plain_option, yes_option

MIN_SECONDS, MAX_SECONDS, MAX_CONNECTIONS = 3, 300, 256


@click.command(short_help="Measure a frontend, a database or compute nodes.")
@click.argument("name", metavar="[TARGET]", required=False)
@cluster_option
@click.option(
    "--seconds",
    metavar="SECONDS",
    type=click.IntRange(MIN_SECONDS, MAX_SECONDS),
    default=5,
    show_default=True,
    help="Duration of each of the test's three phases. In the first phase, the cluster runs normally. In the "
    "second, the load balancer is reloaded. In the third, one server is drained (taken out of rotation).",
)
@click.option(
    "--connections",
    metavar="NUMBER",
    type=click.IntRange(1, MAX_CONNECTIONS),
    default=8,
    show_default=True,
    help="Number of concurrent requests or transactions.",
)
@click.option("--path", metavar="PATH", default="/", show_default=True, help="URL path of the HTTP requests.")
@click.option("--only-load", is_flag=True, help="Do not reload the load balancer, and do not drain a server.")
@click.option(
    "--clients-on",
    metavar="NODE",
    shell_complete=node_names,
    help="Node that generates the load. Choose a node that is not part of TARGET. Default: this machine.",
)
@click.option(
    "--size",
    metavar="NUMBER",
    type=click.IntRange(100, 1_000_000),
    help="For compute nodes: the order of HPL's matrix. Default: 1400 times the square root of a node's cores.",
)
@click.option("--force", is_flag=True, help="Start even if the cluster has problems.")
@yes_option
@plain_option
@output_option
@click.pass_context
def command(context: click.Context, /, name: str | None, cluster: Path, output: str, **options: Any) -> None:
    """Measure the throughput, latency and failed requests of TARGET under load. Without TARGET, list the targets.

    TARGET is a database, a web server, or a load balancer's frontend. During
    the test, the command reloads the load balancer, takes one server out of
    rotation (drains it), and puts the server back. The result also shows how
    requests are distributed across the servers.

    The machine that generates the load needs the program `wrk` for frontends,
    and `sysbench` for databases. The exit code is 1 if the percentage of
    failed requests is higher than `slo.failed_requests` in the topology.

    The target `slurm` runs HPL on each idle compute node, and measures the
    latency and bandwidth of MPI between them. The exit code is 1 if a node or
    a link fails, or is much slower than the others.

    \b
    cluster bench -C shop                              list what can be measured
    cluster bench -C shop edge/shop                    measure a frontend
    cluster bench -C shop database/main                measure a database
    cluster bench -C shop edge/shop --clients-on db1   send the requests from a node
    cluster bench -C hpc slurm                         measure the compute nodes
    """
    from cluster_cli.commands.show import bench, compute_bench
    from cluster_cli.commands.show.console import show
    from cluster_cli.operations.bench import targets
    from cluster_cli.operations.bench.bench import BenchRequest, run_bench
    from cluster_cli.operations.bench.compute import run_compute_bench
    from cluster_cli.render.workspace import Workspace

    workspace = Workspace.open(cluster)
    all_targets = targets.list_targets(workspace)
    if not name:
        if output == "json":
            click.echo(json.dumps(targets.targets_document(all_targets), indent=1))
        else:
            show(bench.target_list(all_targets))
        return
    target = targets.find_target(all_targets, name)
    request = BenchRequest(name, **options)
    result = run_compute_bench(workspace, target, request) if target.computes else run_bench(workspace, request)
    if output == "json":
        click.echo(json.dumps(result.document, indent=1))
    else:
        view = compute_bench if target.computes else bench
        show(view.bench_result(result.document))
        click.echo(f"report: {result.report}", err=True)
        click.echo(f"next: {view.next_step(workspace, target, result.document)}", err=True)
    context.exit(result.code)
