"""Define `cluster logs`, which shows the logs of all nodes, sorted by time."""

from functools import partial
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, make_output_option, node_option


@click.command(short_help="Show the logs of all nodes, sorted by time.")
@cluster_argument
@node_option
@click.option(
    "-s",
    "--service",
    "services",
    metavar="UNIT",
    multiple=True,
    help="Show only this systemd unit. Can be repeated.",
)
@click.option(
    "--since",
    metavar="TIME",
    default="-10min",
    show_default=True,
    help="Start time, in the format of journalctl, such as `-1h` or `today`.",
)
@click.option("--until", metavar="TIME", default="", help="End time, in the format of journalctl. Default: now.")
@click.option("--security", is_flag=True, help="Show only logins, sudo and configuration changes.")
@click.option("-f", "--follow", is_flag=True, help="Show new records until you press Ctrl-C.")
@make_output_option("one line of JSON for each log record")
def command(
    cluster: Path,
    nodes: tuple[str, ...],
    services: tuple[str, ...],
    since: str,
    until: str,
    security: bool,
    follow: bool,
    output: str,
) -> None:
    """Show the logs of all nodes, or of the selected ones, sorted by time.

    If the topology has a `logs` section, all nodes send their logs to the
    nodes that this section lists. The command then reads the logs from one of
    these receiving nodes. Without a `logs` section, the command reads the
    systemd journal of each node.

    \b
    cluster logs -s keepalived --since -1h
    cluster logs -n lb1 -n lb2 -s haproxy -f
    cluster logs --security --since today -o json
    """
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.operations.logs import journals, receivers
    from cluster_cli.operations.logs.no_match import known_services, likely_misspelt, no_match
    from cluster_cli.operations.logs.query import Query
    from cluster_cli.render.workspace import Workspace

    if follow and until:
        raise ClusterError("--until cannot be combined with --follow", hint="remove one of them", code=Exit.USAGE)
    workspace = Workspace.open(cluster)
    hosts = [workspace.host(name) for name in nodes] or list(workspace.inventory.hosts)
    warn = partial(click.echo, err=True)
    query = Query(nodes, services, since, until, security, follow)
    receiver_hosts = receivers.receivers(workspace.inventory)
    records = (
        (receivers.follow if follow else receivers.read)(receiver_hosts, query, warn) if receiver_hosts else None
    )
    if records is None:
        if receiver_hosts:
            warn("# no log receiver answers; showing the nodes' journals")
        records = (journals.follow if follow else journals.read)(hosts, query, warn)
    known = known_services(workspace.topology, hosts)
    silent = services if follow else sorted(set(services) - {record.service for record in records})
    for message in likely_misspelt(silent, known) if records else no_match(query, known):
        warn(f"# {message}")
    for record in records:
        click.echo(record.as_json() if output == "json" else record.as_text())
