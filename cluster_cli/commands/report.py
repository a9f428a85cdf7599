"""Define the command `cluster report`."""

from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, output_option


@click.command(short_help="Print the path of a run's report, or copy the report.")
@cluster_argument
@click.option(
    "--run", "name", metavar="RUN", help="A run that `cluster history` lists. Default: the last `cluster up`."
)
@click.option(
    "-w", "--write", type=click.Path(dir_okay=False, path_type=Path), help="Copy the HTML report to this file."
)
@output_option
def command(cluster: Path, name: str | None, write: Path | None, output: str) -> None:
    """Print the path of an earlier command's report. Default: the last `cluster up`.

    The report is a single HTML file that you can share. With `-o json`, the command prints
    the report's data as JSON instead.

    \b
    cluster report shop                  print the path
    cluster report shop -w report.html   copy the report
    """
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.history import rundir
    from cluster_cli.runs.outcome import write_report

    workspace = Workspace.open(cluster)
    state = workspace.paths.state
    runs = [run for run in rundir.newest_first(state) if (run.name == name if name else run.verb == "up")]
    if not runs:
        raise ClusterError(
            f"there is no run named {name}" if name else "`cluster up` has not been run yet",
            hint=f"list the runs: cluster history {cluster}" if name else f"cluster up {cluster}",
            code=Exit.USAGE,
        )
    path = runs[0].path / "report.html"
    # Do not regenerate a stored report if the topology has changed since the run. The new report would take its
    # nodes and endpoints from the current topology, and so would show the wrong ones for that run.
    is_stored = path.is_file() and path.with_suffix(".json").is_file()
    if not is_stored or runs[0].facts().get("topology_sha256") == workspace.sha256:
        write_report(workspace, runs[0])
    if write:
        copy_report(path, write)
    click.echo(path.with_suffix(".json").read_text() if output == "json" else str(write or path))


def copy_report(report: Path, target: Path) -> None:
    """Copy a report. Raises ClusterError if the target cannot be written."""
    from cluster_cli.base.errors import ClusterError

    content = report.read_bytes()
    try:
        target.write_bytes(content)
    except OSError as error:
        reason = error.strerror or str(error)
        raise ClusterError(f"{target} cannot be written", why=reason, hint="choose another file") from None
