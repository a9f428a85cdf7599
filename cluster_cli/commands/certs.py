"""Define `cluster certs`, which lists and renews TLS certificates, and manages the cluster's CA."""

import json
from pathlib import Path

import click

from cluster_cli.commands.options import (
    cluster_argument,
    cluster_option,
    group_cluster_option,
    node_option,
    output_option,
    pass_to_subcommands,
    plain_option,
)


@click.group(invoke_without_command=True, short_help="List and renew certificates, and manage the cluster's CA.")
@group_cluster_option
@output_option
@click.pass_context
def command(context: click.Context, cluster: str | None, output: str) -> None:
    """List and renew the TLS certificates of the cluster's services. Without a subcommand, list the certificates.

    `cluster up` creates the certificates. The nodes renew them by themselves
    in the last third of their lifetime, for over a year after each `up`. The
    cluster's own certificate authority (CA) issues the certificates. To make
    a client trust the services, import the root certificate of that CA on the
    client.

    \b
    cluster certs -C shop                       list certificates and expiry dates
    cluster certs authority -C shop > root.pem  print the root certificate for clients
    cluster certs browser -C shop shop.p12      create a client certificate to open the status page in a browser
    cluster certs renew -C shop                 renew certificates that are due, and reload the services
    """
    pass_to_subcommands(context, cluster, output)


@command.command(name="list", short_help="List the TLS certificates of all nodes.")
@cluster_argument
@output_option
@click.pass_context
def list_certs(context: click.Context, cluster: Path, output: str) -> None:
    """List the certificates on the nodes. The exit code is 1 if a certificate needs attention."""
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.certs import certificates_table
    from cluster_cli.nodes.collect import collect_all
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.security.certificates.cluster_certificates import certificates_document
    from cluster_cli.services.certificates.status import certificate_names, query

    workspace = Workspace.open(cluster)
    hosts = filter(certificate_names, workspace.inventory.hosts)
    chains = {
        name: outcome["chains"].stdout if outcome["chains"].rc == 0 else None
        for name, outcome in collect_all((host, {"chains": query(host)}) for host in hosts).items()
    }
    certificates = certificates_document(workspace, workspace.inventory, chains)
    if output == "json":
        click.echo(json.dumps(certificates, indent=1))
    else:
        from cluster_cli.commands.show.console import show

        show(certificates_table(certificates))
    needs_attention = certificates["unreachable"] or any(
        row["warning"] for rows in certificates["nodes"].values() for row in rows.values()
    )
    context.exit(int(Exit.FAILED if needs_attention else Exit.OK))


@command.command(short_help="Renew certificates that are due, and reload the services.")
@cluster_option
@node_option
@click.option("-f", "--force", is_flag=True, help="Renew all certificates, even those that are not due.")
@plain_option
@output_option
@click.argument("names", nargs=-1, metavar="[NAME]...")
@click.pass_context
def renew(
    context: click.Context,
    cluster: Path,
    nodes: tuple[str, ...],
    force: bool,
    output: str,
    names: tuple[str, ...],
) -> None:
    """Renew the certificates called NAME, even if they are not due. Without NAME, renew all that are due.

    A certificate is due if its node has not renewed it in time. For
    each renewed certificate, the node creates a new private key. The command
    reloads the services on one node at a time. Then it connects to the
    services, and verifies the certificates that they present.

    \b
    cluster certs renew -C shop                              renew all certificates that are due
    cluster certs renew edge-secure -n lb1 -C shop           renew one certificate on one node now
    """
    from cluster_cli.commands.show.run import show_summary
    from cluster_cli.operations.renewal import Renewal, renew_certificates

    summary = renew_certificates(cluster, Renewal(nodes, names, force))
    show_summary(summary, as_json=output == "json")
    context.exit(summary.code)


@command.command(short_help="Print the root CA certificate, for import on clients.")
@cluster_argument
def authority(cluster: Path) -> None:
    """Print the root certificate of the cluster's CA as PEM. Clients need it to trust the cluster's services.

    \b
    cluster certs authority -C shop > root.pem
    curl --cacert root.pem https://10.0.0.100/
    """
    from cluster_cli.base.certificates import fingerprint, read_chain
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.identity import confirm_secrets
    from cluster_cli.security.certificates.cluster_certificates import tls_authority_of

    workspace = Workspace.open(cluster)
    tls_authority = tls_authority_of(workspace)
    if is_new := not tls_authority.exists():
        confirm_secrets(workspace)
    text = tls_authority.root_certificate()
    click.echo(text, nl=False)
    click.echo(f"SHA-256 fingerprint: {fingerprint(read_chain(text)[0])}", err=True)
    if is_new:
        click.echo(
            f"warning: this CA is new, and no node uses it yet; it was stored in {tls_authority.secrets.path}\n"
            "next: run `cluster up`; if the nodes already have certificates, restore the original file first",
            err=True,
        )


@command.command(short_help="Create a client certificate for your browser.")
@cluster_option
@click.option(
    "--days", metavar="DAYS", type=click.IntRange(1, 30), default=7, show_default=True, help="Lifetime in days."
)
@click.option(
    "--passphrase-file",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="File that contains the passphrase. Default: prompt for the passphrase.",
)
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
def browser(cluster: Path, days: int, passphrase_file: Path | None, file: Path) -> None:
    """Write a key and a client certificate to FILE, so that you can import them into your browser.

    FILE is in the PKCS #12 format, and is encrypted with a passphrase. The
    certificate gives access to the status page, Prometheus and Alertmanager
    on the monitoring nodes, and to the log index. The certificate cannot be
    revoked, so keep its lifetime short.

    \b
    cluster certs browser -C shop shop.p12
    """
    from datetime import timedelta

    from cluster_cli.base.certificates import now
    from cluster_cli.base.current_user import current_session
    from cluster_cli.commands.show.passphrase import read_passphrase
    from cluster_cli.render.page import page_urls
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_command
    from cluster_cli.security.certificates.browser import pkcs12_bundle
    from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
    from cluster_cli.security.certificates.offline_root import refuse_to_overwrite, write_key_file

    workspace = Workspace.open(cluster)
    authority = tls_authority_of(workspace)
    with record_command(workspace, "certs-browser", {"file": str(file), "days": days}, uses_secrets=True):
        refuse_to_overwrite(file)
        password = read_passphrase(passphrase_file, confirm=True)
        name = workspace.topology.name
        write_key_file(
            file,
            pkcs12_bundle(
                authority.issuing(), name, current_session()["who"], password, now(), timedelta(days=days)
            ),
        )
    click.echo(f"the certificate is in {file}; import it into your browser, then delete the file")
    for address in page_urls(workspace.inventory):
        click.echo(f"next: open {address}", err=True)


@command.command(name="take-offline", short_help="Move the private key of the root CA to an encrypted file.")
@cluster_option
@click.option(
    "--passphrase-file",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="File that contains the passphrase. Default: prompt for the passphrase.",
)
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
def take_offline(cluster: Path, passphrase_file: Path | None, file: Path) -> None:
    """Move the private key of the root CA to FILE, encrypted with a passphrase.

    The key is removed from secrets.yml, the file with the cluster's passwords and keys.

    All certificates stay valid, and you can still create and renew
    certificates. They are signed by an intermediate certificate authority
    (CA) below the root, which is called the issuing CA.

    Keep FILE on offline storage. You need FILE again when the issuing CA
    itself must be renewed. That happens about every eighteen months, and
    whenever the cluster needs certificates for a new name or network.
    """
    from cluster_cli.commands.show.passphrase import read_passphrase
    from cluster_cli.render.workspace import Workspace, command_line
    from cluster_cli.runs.run import record_command
    from cluster_cli.security.certificates import offline_root
    from cluster_cli.security.certificates.cluster_certificates import tls_authority_of

    workspace = Workspace.open(cluster)
    authority = tls_authority_of(workspace)
    with record_command(workspace, "certs-take-offline", {"file": str(file)}, uses_secrets=True):
        offline_root.refuse_to_overwrite(file)
        authority.issuing()
        authority.root()
        offline_root.take_offline(authority, file, read_passphrase(passphrase_file, confirm=True))
    click.echo(f"the root CA's key was moved to {file}; make a copy of the file, and keep the passphrase")
    click.echo("warning: the key is still in earlier backups of secrets.yml, including those on nodes", err=True)
    click.echo(f"next: when you need the key: {command_line(workspace, 'certs bring-online FILE')}", err=True)


@command.command(name="bring-online", short_help="Move the private key of the root CA back to secrets.yml.")
@cluster_option
@click.option(
    "--passphrase-file",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="File that contains the passphrase. Default: prompt for the passphrase.",
)
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
def bring_online(cluster: Path, passphrase_file: Path | None, file: Path) -> None:
    """Undo `cluster certs take-offline`: read the private key of the root CA from FILE.

    The key is stored again in secrets.yml, the file with the cluster's passwords and keys.
    """
    from cluster_cli.commands.show.passphrase import read_passphrase
    from cluster_cli.render.workspace import Workspace, short_path
    from cluster_cli.runs.run import record_command
    from cluster_cli.security.certificates import offline_root
    from cluster_cli.security.certificates.cluster_certificates import tls_authority_of

    workspace = Workspace.open(cluster)
    with record_command(workspace, "certs-bring-online", {"file": str(file)}, uses_secrets=True):
        offline_root.bring_online(
            tls_authority_of(workspace), file, read_passphrase(passphrase_file, confirm=False)
        )
    click.echo("the root CA's key is back in the secrets file")
    click.echo(f"next: cluster up {short_path(workspace)}", err=True)
