"""Define `cluster dashboards`, which writes the cluster's dashboards for a Grafana of the user."""

from pathlib import Path

import click

from cluster_cli.commands.options import cluster_option


@click.command(short_help="Write the cluster's dashboards, for your own Grafana.")
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@cluster_option
def command(folder: Path, cluster: Path) -> None:
    """Write the dashboards of the cluster's services into FOLDER, one JSON file for each, and print their paths.

    Files with these names are replaced. A Grafana that `cluster up` sets up has the dashboards already.

    \b
    cluster dashboards dashboards -C shop
    """
    from cluster_cli.contract.dashboards import declared_dashboards
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.services import SERVICES
    from cluster_cli.services.monitoring.dashboards.grafana_json import file_text

    topology = Workspace.open(cluster).topology
    folder.mkdir(parents=True, exist_ok=True)
    for dashboard in declared_dashboards(SERVICES):
        if dashboard.applies(topology):
            (path := folder / f"{dashboard.name}.json").write_text(file_text(dashboard), encoding="utf-8")
            click.echo(path)
