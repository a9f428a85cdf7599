"""Define `cluster graph`, which draws a diagram of the cluster."""

from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument


@click.command(short_help="Draw a diagram of the cluster.")
@cluster_argument
@click.option(
    "-f",
    "--format",
    "form",
    type=click.Choice(["mermaid", "svg"]),
    default="mermaid",
    show_default=True,
    help="Output format.",
)
@click.option("-w", "--write", type=click.Path(dir_okay=False, path_type=Path), help="Write to this file.")
@click.option("--live", is_flag=True, help="Colour the nodes by their current health. Requires `-f svg`.")
def command(cluster: Path, form: str, write: Path | None, live: bool) -> None:
    """Draw the topology: each service with its nodes, and the connections between the services.

    \b
    cluster graph shop -f svg -w shop.svg
    cluster graph shop                      print a Mermaid diagram, for example for a README
    """
    from cluster_cli.commands.show.status import gather_health
    from cluster_cli.render.drawing import mermaid, svg
    from cluster_cli.render.picture import build_picture
    from cluster_cli.render.workspace import Workspace

    if live and form != "svg":
        click.echo("warning: --live has no effect without -f svg", err=True)
    workspace = Workspace.open(cluster)
    drawing = build_picture(workspace.topology, workspace.inventory)
    text = svg(drawing, gather_health(workspace) if live else None) if form == "svg" else mermaid(drawing)
    if write:
        write.write_text(text)
        click.echo(f"written: {write}", err=True)
    else:
        click.echo(text)
