"""Define the command `cluster kubeconfig`."""

import json
import shlex
from dataclasses import asdict
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_option, output_option


@click.command(short_help="Write a configuration for kubectl and helm.")
@cluster_option
@click.argument("file", required=False, type=click.Path(dir_okay=False, path_type=Path))
@click.option("--user", metavar="NAME", help="Name in the certificate. Default: your login name.")
@click.option(
    "--hours", metavar="HOURS", type=click.IntRange(1, 720), default=12, show_default=True, help="Lifetime."
)
@click.option("--read-only", is_flag=True, help="Allow only reading, and no access to Secrets.")
@output_option
def command(cluster: Path, file: Path | None, user: str | None, hours: int, read_only: bool, output: str) -> None:
    """Write a configuration with a short-lived certificate for the API of Kubernetes to FILE.

    By default, FILE is in the cluster's state directory. A file that this
    command did not write is never replaced. No node is contacted. Kubernetes
    cannot revoke a certificate, so keep its lifetime short. `cluster history`
    records who got one.

    \b
    eval "$(cluster kubeconfig -C shop)"                 set KUBECONFIG in this shell
    cluster kubeconfig --user ci --hours 1 ci.conf       for a job
    """
    from cluster_cli.control.kubernetes.kubeconfig import write_kubeconfig

    written = write_kubeconfig(cluster, file, user, hours, read_only=read_only)
    if output == "json":
        click.echo(json.dumps({"schema_version": 1, **asdict(written)}, indent=1))
        return
    click.echo(f"export KUBECONFIG={shlex.quote(written.file)}")
    rights = "read" if read_only else "change"
    click.echo(f"{written.user} can {rights} the cluster at {written.server} until {written.expires}", err=True)
    click.echo("next: run the line above, then: kubectl get pods --all-namespaces", err=True)
