"""Define `cluster logs`, which shows the logs of all nodes, sorted by time."""

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, make_output_option, node_option

if TYPE_CHECKING:
    from cluster_cli.operations.logs.query import Query
    from cluster_cli.render.workspace import Workspace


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
@click.option(
    "-w",
    "--word",
    "words",
    metavar="TEXT",
    multiple=True,
    help="Show only messages with this word or phrase, ignoring case and punctuation. Can be repeated.",
)
@click.option(
    "--field",
    "fields",
    metavar="NAME=VALUE",
    multiple=True,
    help="Show only records with this severity, speaker, uid or pid. Can be repeated.",
)
@click.option("--count", is_flag=True, help="Show the number of records for each node and service.")
@click.option("--files", is_flag=True, help="Search the receivers' files, even if there is an index.")
@click.option("--refill", is_flag=True, help="Fill the index again from the receivers' files, and show no logs.")
@make_output_option("one line of JSON for each log record or count")
def command(
    cluster: Path,
    nodes: tuple[str, ...],
    services: tuple[str, ...],
    since: str,
    until: str,
    security: bool,
    follow: bool,
    words: tuple[str, ...],
    fields: tuple[str, ...],
    count: bool,
    files: bool,
    refill: bool,
    output: str,
) -> None:
    """Show the logs of all nodes, or of the selected ones, sorted by time.

    If the topology has a `logs` section, all nodes send their logs to the
    nodes that this section lists. The command then reads the logs from one of
    these receiving nodes. Without a `logs` section, the command reads the
    systemd journal of each node. With `logs.search`, an index answers --word,
    --field and --count. If it is down or behind, the files are searched.

    \b
    cluster logs -s keepalived --since -1h
    cluster logs -n lb1 -n lb2 -s haproxy -f
    cluster logs --security --since today -o json
    cluster logs -w "connection refused" --field severity=err --since -7d
    cluster logs -w timeout --count --since today
    """
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.contract.log_search import log_search
    from cluster_cli.operations.logs.query import Query
    from cluster_cli.render.workspace import Workspace

    query = Query(nodes, services, since, until, security, follow, words, fields, count)
    query.check()
    if refill and (files or query != Query()):
        raise ClusterError("--refill always sends all logs", hint="remove the other options", code=Exit.USAGE)
    workspace = Workspace.open(cluster)
    if refill:
        from cluster_cli.control.logs.refill import refill as refill_index
        from cluster_cli.operations.logs.receivers import receivers

        refill_index(workspace, receivers(workspace.inventory), warn)
        return
    use_index = bool(log_search(workspace.topology) and (words or fields or count)) and not (files or follow)
    show(workspace, replace(query, use_index=use_index), as_json=output == "json")


def warn(text: str) -> None:
    """Print a note that is no log record."""
    click.echo(text, err=True)


def show(workspace: "Workspace", query: "Query", *, as_json: bool) -> None:
    """Print the records or their numbers, and explain what was not found."""
    from cluster_cli.operations.logs import search
    from cluster_cli.operations.logs.counts import count_lines
    from cluster_cli.operations.logs.no_match import known_services, likely_misspelt, no_match

    hosts = [workspace.host(name) for name in query.nodes] or list(workspace.inventory.hosts)
    if query.count:
        counts = search.counts(workspace.inventory, hosts, query, warn)
        found, lines = {service for _, service in counts}, count_lines(counts, as_json=as_json)
    else:
        records = search.records(workspace.inventory, hosts, query, warn)
        found = set() if query.follow else {record.service for record in records}
        lines = (record.as_json() if as_json else record.as_text() for record in records)
    known, silent = known_services(workspace.topology, hosts), sorted(set(query.services) - found)
    for message in likely_misspelt(silent, known) if found or query.follow else no_match(query, known):
        warn(f"# {message}")
    for line in lines:
        click.echo(line)
