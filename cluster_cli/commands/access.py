"""Define `cluster access`, which lists operators, and grants or revokes their SSH access."""

import json
from collections.abc import Sequence
from pathlib import Path

import click

from cluster_cli.commands.options import (
    cluster_argument,
    cluster_option,
    group_cluster_option,
    output_option,
    pass_to_subcommands,
    plain_option,
)


@click.group(invoke_without_command=True, short_help="List operators, and grant or revoke their SSH access.")
@group_cluster_option
@output_option
@click.pass_context
def command(context: click.Context, cluster: str | None, output: str) -> None:
    """Manage who may log in to the nodes. Without a subcommand, list operators and certificates.

    Operators are the people listed under `access.operators` in the topology.
    Each has one of three roles. The role `admin` can become root with sudo.
    The role `operator` can view the state of the services, and can restart,
    reload or drain them. The role `read-only` can only view their state.

    An operator logs in either with a public key that is listed in the topology, or with a
    short-lived SSH certificate from `cluster access grant`. Granting a certificate changes nothing
    on the nodes. The certificate expires by itself.

    \b
    cluster access -C shop                                    list who may log in
    cluster access grant bob -C shop --key bob.pub --for 8h   give bob access for 8 hours
    cluster access revoke bob -C shop                         revoke bob's certificates
    ssh bob@web1                                              log in; ssh finds the certificate next to bob's key
    """
    pass_to_subcommands(context, cluster, output)


@command.command(name="list", short_help="List operators, their roles and their certificates.")
@cluster_argument
@output_option
def list_access(cluster: Path, output: str) -> None:
    """List the operators and their roles. Also list each SSH certificate's operator, expiry date and state."""
    from cluster_cli.commands.show.access import access_document, access_tables
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.security.access import grants

    workspace = Workspace.open(cluster)
    document = access_document(workspace.topology.access, grants.read_grants(workspace.paths.grants))
    if output == "json":
        click.echo(json.dumps(document, indent=1))
        return
    from cluster_cli.commands.show.console import show

    for table in access_tables(document):
        show(table)


@command.command(short_help="Give an operator a short-lived SSH certificate.")
@cluster_option
@click.argument("name")
@click.option(
    "--key",
    required=True,
    type=click.Path(path_type=Path),
    help="The operator's public key, a file ending in .pub.",
)
@click.option(
    "--for",
    "life",
    metavar="DURATION",
    help="Lifetime of the certificate, such as `8h` or `2d`. Default: `access.life` in the topology.",
)
def grant(cluster: Path, name: str, key: Path, life: str | None) -> None:
    """Sign an operator's public key with the cluster's SSH certificate authority (CA).

    NAME is an operator in the topology. The certificate is written next to
    the public key. For example, the certificate for id_ed25519.pub is
    id_ed25519-cert.pub. Send the certificate to the operator, who must save
    it in the same directory as the private key. `ssh` then finds the
    certificate automatically. The certificate is not secret: it is useless
    without the private key. Every certificate is recorded in access.jsonl, in
    the directory of the topology.
    """
    from datetime import timedelta

    from cluster_cli.render.workspace import Workspace, command_line
    from cluster_cli.runs.run import record_command
    from cluster_cli.security.access import grants

    workspace = Workspace.open(cluster)
    milliseconds = parse_lifetime(life) if life else workspace.topology.access.life
    with record_command(
        workspace,
        "access-grant",
        {"operator": name, "milliseconds": milliseconds},
        locked=False,
        uses_secrets=True,
    ):
        certificate, path = grants.issue_certificate(workspace, name, key, timedelta(milliseconds=milliseconds))
    click.echo(f"{path}: {certificate.id}, role {certificate.role}, valid until {certificate.until}")
    click.echo(f"to revoke it earlier: {command_line(workspace, f'access revoke {certificate.id}')}", err=True)


def parse_lifetime(text: str) -> int:
    """Parse a certificate lifetime, and return milliseconds. Raises BadParameter if the text is not a duration."""
    from cluster_cli.topology.security import LOGIN_LIFETIME_RANGE

    try:
        return LOGIN_LIFETIME_RANGE.check(text)
    except ValueError as error:
        raise click.BadParameter(str(error), param_hint="--for") from None


@command.command(short_help="Revoke SSH certificates on all nodes.")
@cluster_option
@click.argument("what")
@plain_option
@click.pass_context
def revoke(context: click.Context, cluster: Path, what: str) -> None:
    """Revoke SSH certificates. WHAT is the ID of a certificate, or the name of an operator or a node.

    If you name an operator, all of that operator's valid certificates are
    revoked. The command adds the certificates to `access.revoked` in the
    topology, and installs that list on every node. SSH sessions that are
    already open are not closed. To remove an operator entirely, delete the
    operator from the topology and run `cluster up`.

    Revoke a node if its machine was stolen. The other nodes then reject that
    node's certificate and host key. If the node is still reachable, it gets a
    new key and a new certificate. So if an attacker controls a node, power
    the node off before you revoke it.

    If a node is unreachable, the exit code is 4. The next `cluster up`
    installs the list of revoked certificates on that node.
    """
    from cluster_cli.operations.revocation import revoke as apply
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.security.access import grants

    workspace = Workspace.open(cluster)
    entries = grants.entries_to_revoke(workspace, what)
    print_entries(entries, what)
    context.exit(int(apply(workspace, entries)))


def print_entries(entries: Sequence[str], target: str) -> None:
    """Print the entries that will be revoked."""
    for entry in entries:
        click.echo(f"revoked: {entry}")
    if not entries:
        click.echo(f"{target} is already revoked; applying the revocation list to the nodes again")
