"""Define `cluster doctor`, which checks that this machine has everything that `cluster` needs."""

import json
from pathlib import Path

import click

from cluster_cli.commands.options import optional_cluster_argument, output_option
from cluster_cli.providers.traits import CONTAINER_ENGINES


@click.command(short_help="Check that this machine has what `cluster` needs.")
@optional_cluster_argument
@click.option("--engine", type=click.Choice(CONTAINER_ENGINES), help="Container engine to check.")
@output_option
@click.pass_context
def command(context: click.Context, cluster: Path | None, engine: str | None, output: str) -> None:
    """Check this machine: Python, Ansible, SSH, the container engine, kernel limits and disk space.

    The command also checks that this machine can run a lab (a cluster of
    containers). The lab checks are skipped if you name a CLUSTER whose
    topology has `provider: existing`, because such a cluster uses no
    containers.

    The exit code is 1 if a check failed. The output says how to fix each failure.
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.doctor import doctor_table
    from cluster_cli.operations.doctor import examine

    checks = examine(cluster, engine)
    if output == "json":
        rows = [{"name": c.name, "status": c.status, "detail": c.detail, "hint": c.hint} for c in checks]
        click.echo(json.dumps({"schema_version": 1, "checks": rows}, indent=1))
    else:
        from cluster_cli.commands.show.console import show

        show(doctor_table(checks))
    context.exit(int(Exit.FAILED if any(check.status == "fail" for check in checks) else Exit.OK))
