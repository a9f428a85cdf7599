"""Define `cluster alerts`, which lists the alerts that are firing."""

import json
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, output_option


@click.command(short_help="List the alerts that are firing.")
@cluster_argument
@output_option
@click.pass_context
def command(context: click.Context, cluster: Path, output: str) -> None:
    """List the alerts that are firing. If several monitoring nodes report an alert, it is listed once.

    Zabbix's problems of the severity Warning or higher count as alerts.
    The list also shows which alerts are silenced, and which are inhibited
    (suppressed while another alert fires).

    \b
    Exit codes:
      0  no alert is firing
      1  an alert is firing
      2  the topology has neither `monitoring` nor `zabbix`
      4  no monitoring node answers, or Zabbix does not
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.alerts import alerts_text
    from cluster_cli.operations.alerts import alerts_document
    from cluster_cli.render.workspace import Workspace

    document = alerts_document(Workspace.open(cluster))
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        from cluster_cli.commands.show.console import show

        show(alerts_text(document))
    firing = any(row["state"] == "firing" for row in document["alerts"])
    context.exit(int(Exit.FAILED if firing else Exit.UNREACHABLE if document.get("unknown") else Exit.OK))
