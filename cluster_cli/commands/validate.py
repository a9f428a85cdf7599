"""Define the command `cluster validate`."""

import json
from dataclasses import asdict
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, output_option


@click.command(short_help="Check the topology file without contacting any node.")
@cluster_argument
@click.option("--merged", is_flag=True, help="Print the topology with everything that it inherits by `extends`.")
@output_option
@click.pass_context
def command(context: click.Context, cluster: Path, merged: bool, output: str) -> None:
    """Check the topology file without contacting any node.

    All problems are shown at once, one per line, in the format
    "FILE:LINE:COLUMN: FIELD: PROBLEM (SOLUTION)". The exit code is 2 if there are any problems.

    If the nodes are at several sites, the command also warns about each service that
    would not survive the loss of one site.
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.base.topology_file import read_text
    from cluster_cli.render.load import TopologyError, find_topology
    from cluster_cli.render.overrides import as_one_file, merged_values
    from cluster_cli.render.sites import site_risks
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.security.secrets.operator_secrets import refuse_missing_secrets
    from cluster_cli.services.ntp import no_upstream_warning
    from cluster_cli.topology.walks import server_certificates

    try:
        workspace = Workspace.open(cluster)
        if any(settings.certificate for _, _, _, settings in server_certificates(workspace.topology)):
            from cluster_cli.security.certificates.cluster_certificates import refuse_bad_certificates

            refuse_bad_certificates(workspace)
        refuse_missing_secrets(workspace)
        if workspace.topology.playbooks:
            from cluster_cli.security.secrets.playbook_secrets import refuse_role_variables

            refuse_role_variables(workspace.topology, workspace.paths)
    except TopologyError as error:
        if output != "json":
            raise
        rows = [
            {
                "file": position.file or str(find_topology(cluster)),
                "line": position.line,
                "column": position.column,
                "path": list(problem.path),
                "message": problem.message,
                "hint": problem.hint,
            }
            for position, problem in error.problems
        ]
        click.echo(json.dumps({"schema_version": 1, "valid": False, "problems": rows}, indent=1))
        context.exit(int(Exit.USAGE))
    if warning := no_upstream_warning(workspace.topology):
        click.echo(f"warning: {warning}", err=True)
    risks = site_risks(workspace.topology)
    for risk in risks:
        click.echo(f"warning: {risk}", err=True)
    if output == "json":
        document = {"schema_version": 1, "valid": True, "problems": [], "site_risks": list(map(asdict, risks))}
        path = workspace.paths.topology
        click.echo(
            json.dumps(document | ({"merged": merged_values(read_text(path), path)} if merged else {}), indent=1)
        )
    elif merged:
        click.echo(as_one_file(read_text(workspace.paths.topology), workspace.paths.topology), nl=False)
    else:
        click.echo(
            f"{workspace.paths.topology} is valid: cluster {workspace.topology.name}, "
            f"{len(workspace.topology.nodes)} nodes, provider {workspace.topology.provider}"
        )
        verb = "up" if workspace.topology.traits.creates_nodes else "plan"
        click.echo(f"next: cluster {verb} {cluster}", err=True)
