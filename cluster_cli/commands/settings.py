"""Define the command `cluster settings`, which prints the connection settings of an application."""

from pathlib import Path

import click

from cluster_cli.commands.options import cluster_option


@click.command(short_help="Print an application's addresses and passwords.")
@cluster_option
@click.argument("application", required=False)
@click.option(
    "-n", "--node", metavar="NODE", help="Print the settings of this node. Default: the application's first node."
)
@click.option(
    "-o", "--output", type=click.Choice(["env", "json"]), default="env", show_default=True, help="Output format."
)
@click.option(
    "--ca-file",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Write the CA certificate to this file, and name it in the settings instead of the file on the nodes.",
)
def command(cluster: Path, application: str | None, node: str | None, output: str, ca_file: Path | None) -> None:
    """Print the settings that the nodes of APPLICATION have in /etc/cluster/applications, with the passwords.

    APPLICATION is an entry of the topology's section `applications`. It can be
    left out if there is only one. No node is contacted. `cluster history`
    records that the passwords were shown, and to whom.

    \b
    cluster settings wiki -C shop                            lines such as DATABASE_MAIN_HOST=10.0.0.100
    cluster settings wiki -C shop -o json                    the same as JSON
    cluster settings wiki -C shop --ca-file ca.pem > .env    for a client on this machine
    """
    from cluster_cli.operations.application_settings import read_settings
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.security.secrets.application_settings import as_environment, as_json

    document = read_settings(Workspace.open(cluster), application, node, ca_file)
    click.echo(as_json(document) if output == "json" else as_environment(document), nl=False)
