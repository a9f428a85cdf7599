"""Define the command `cluster secrets` and its subcommands."""

import json
from pathlib import Path
from typing import BinaryIO

import click

from cluster_cli.commands.options import (
    cluster_argument,
    cluster_option,
    group_cluster_option,
    output_option,
    pass_to_subcommands,
    plain_option,
    yes_option,
)


@click.group(invoke_without_command=True, short_help="List, show and change passwords and keys.")
@group_cluster_option
@output_option
@click.pass_context
def command(context: click.Context, cluster: str | None, output: str) -> None:
    """List, show and change the cluster's passwords and keys. By default, list them without their values.

    `cluster up` creates missing secrets. All secrets are stored encrypted in
    secrets.yml, in the directory of the topology. Back up secrets.yml and its
    encryption key. The key is in ~/.config/cluster/NAME/vault-key, where NAME
    is the cluster's name. To get the key from somewhere else, set the
    environment variable CLUSTER_VAULT_KEY_FILE to the path of another key
    file, or of a program that prints the key.

    \b
    cluster secrets -C shop                                list secrets and their purpose
    cluster secrets show stats_password -C shop            print one value
    cluster secrets set pager_token -C shop                store the password of another service
    cluster secrets rotate stats_password -C shop          set a new value on all nodes, without an outage
    cluster secrets rekey -C shop                          encrypt the file with a new key
    """
    pass_to_subcommands(context, cluster, output)


@command.command(name="list", short_help="List secrets: their purpose, age, and the nodes that use them.")
@cluster_argument
@output_option
def list_secrets(cluster: Path, output: str) -> None:
    """List every secret with its purpose and creation date. Values are never shown."""
    from cluster_cli.commands.show.secrets import secrets_document, secrets_table
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.security.secrets.store import Secrets

    workspace = Workspace.open(cluster)
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    document = secrets_document(workspace.topology, secrets)
    if output == "json":
        click.echo(json.dumps(document, indent=1))
        return
    from cluster_cli.commands.show.console import show

    show(secrets_table(document))


@command.command(short_help="Print the value of a secret.")
@cluster_option
@click.argument("name")
def show(cluster: Path, name: str) -> None:
    """Print the value of the secret NAME, and nothing else, to standard output.

    The command does not ask for confirmation, even on a terminal. `cluster history` records
    that the secret was shown, and to whom.

    \b
    cluster secrets show stats_password -C shop | wl-copy
    """
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_command
    from cluster_cli.security.secrets.store import Secrets

    workspace = Workspace.open(cluster)
    with record_command(workspace, "secrets-show", {"secret": name}, locked=False):
        value = Secrets.open(workspace.paths.secrets, workspace.topology.name).get(name)
    click.echo(value.rstrip("\n"))


@command.command(name="set", short_help="Store a secret from a prompt, a file or standard input.")
@cluster_option
@click.argument("name")
@click.option(
    "--file", "source", type=click.File("rb"), default="-", help="Read the value from this file.", metavar="FILE"
)
def set_secret(cluster: Path, name: str, source: BinaryIO) -> None:
    """Store the secret NAME, such as the password of a fence device or the key of a bucket.

    On a terminal, the command asks for the value twice, and does not show it.
    Otherwise it reads standard input. One line end at the end is dropped. The
    value replaces an earlier one, and reaches the nodes with the next
    `cluster up`. For secrets that `cluster` generates, use `cluster secrets rotate`.

    \b
    cluster secrets set bmc_password -C shop
    cluster secrets set s3_key --file key.txt -C shop
    pass show pager | cluster secrets set pager_token -C shop
    """
    from cluster_cli.operations.entered_secrets import decode_value, refuse_generated, store_secret
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    refuse_generated(workspace, name)
    if source.isatty():
        value = click.prompt(f"Value of {name}", hide_input=True, confirmation_prompt=True, err=True)
    else:
        value = decode_value(name, source.read())
    click.echo(f"{name} is {'replaced' if store_secret(workspace, name, value) else 'stored'}")
    click.echo(f"next: cluster up {short_path(workspace)}", err=True)


@command.command(short_help="Open the secrets in your editor.")
@cluster_argument
def edit(cluster: Path) -> None:
    """Open the decrypted secrets in $EDITOR, with `ansible-vault edit` or `sops edit`.

    Use this command to delete a secret, or to give a generated one a value of
    your own. After you delete a generated secret, run `cluster secrets accept`.
    """
    from cluster_cli.operations.entered_secrets import edit_secrets
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    edit_secrets(workspace)
    click.echo(f"next: cluster up {short_path(workspace)}", err=True)


@command.command(short_help="Replace a secret with a new value on all nodes, without an outage.")
@cluster_option
@click.argument("name")
@click.option(
    "--keep-old",
    is_flag=True,
    help="Pause the rotation at the step where both the old and the new value are valid, so that you can update "
    "your applications. To finish, repeat the command without this option.",
)
@plain_option
@click.pass_context
def rotate(context: click.Context, cluster: Path, name: str, keep_old: bool) -> None:
    """Change the secret NAME in three steps. Each step runs on all nodes that use the secret.

    First, the nodes accept the new value as well as the old value. Second,
    they use the new value. Third, they reject the old value. The nodes are
    tested after each step, before the next step starts. `cluster history`
    records each step, as it records each `cluster up`. If a step fails or is
    interrupted, run the same command again to continue. You can run
    `cluster up` while a rotation is unfinished.

    \b
    cluster secrets rotate stats_password -C shop
    cluster secrets rotate ssh_user_authority -C shop        operators then need new certificates
    cluster secrets rotate cache_sessions.shop --keep-old    both passwords work for now
    """
    from cluster_cli.operations.rotation import Rotation, rotate_secret
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    result = rotate_secret(workspace, Rotation(name, keep_old, context.obj.debug))
    continue_command = f"cluster secrets rotate {name} -C {short_path(workspace)}"
    if result.code:
        click.echo(f"next: the rotation stopped at this step; continue with: {continue_command}", err=True)
    elif result.is_complete:
        click.echo(f"{name} has a new value")
    else:
        click.echo(f"{name} has a new value, and the old one still works")
        click.echo(f"next: use the new value in your applications, then: {continue_command}", err=True)
    context.exit(int(result.code))


@command.command(short_help="Let the nodes accept secrets that you replaced or lost.")
@cluster_argument
@yes_option
def accept(cluster: Path, yes: bool) -> None:
    """Let the nodes accept the secrets file as it is now. You must type the cluster's name to confirm.

    Each node records which secrets it belongs to. Commands refuse a secrets
    file that is missing, out of date, or from another cluster. Use this
    command after you have deleted a secret to get a new value, or if the
    secrets are lost for good. It changes only the record. The next
    `cluster up` generates missing secrets, and installs them.
    """
    from cluster_cli.operations.identity import accept_secrets
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    click.echo(f"accepted by: {', '.join(accept_secrets(workspace, yes=yes)) or 'no node'}")
    click.echo(f"next: cluster up {short_path(workspace)}", err=True)


@command.command(short_help="Encrypt the secrets file with a new key.")
@cluster_argument
def rekey(cluster: Path) -> None:
    """Encrypt the secrets file (secrets.yml) with a new key. The secrets keep their values; no node is contacted.

    Use this command if somebody may have seen the encryption key. In that
    case, also run `cluster secrets rotate` to change the secrets themselves.
    If the command is interrupted, the secrets stay readable; run the command
    again. Afterwards, copy the new key to every other place that needs it:
    other machines that manage the cluster, your CI system, and your backup.

    The old key is kept next to the new key, because other files might still
    be encrypted with the old key. An example of such a file is the private
    key of a certificate that you supplied.

    The command cannot change the key if CLUSTER_VAULT_KEY_FILE names a
    program that prints the key, or if the secrets are encrypted with the tool
    `sops`. In these cases, the command shows how to change the key yourself.
    """
    from cluster_cli.operations.shared_key import clusters_with_same_key
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_command
    from cluster_cli.security.secrets.playbook_secrets import refuse_files_with_old_key
    from cluster_cli.security.secrets.rekey import rekey as change_key
    from cluster_cli.security.secrets.rekey import require_replaceable_key
    from cluster_cli.security.secrets.store import Secrets

    workspace = Workspace.open(cluster)
    refuse_files_with_old_key(workspace.topology, workspace.paths)
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    key = require_replaceable_key(secrets)
    if not key.is_managed:
        others = ", ".join(clusters_with_same_key(workspace)) or "none found on this machine"
        click.echo(f"{key.path} is a key file that you supplied; other clusters that use it: {others}", err=True)
        click.echo("other programs and machines that use this file need both the new and the old key", err=True)
    with record_command(workspace, "secrets-rekey", {}):
        path = change_key(secrets)
    click.echo(f"{workspace.paths.secrets} is encrypted with a new key: {path}")
    for old_key in key.old_keys[:1]:
        click.echo(f"the old key is kept for other files that are encrypted with it: {old_key.path}", err=True)
    click.echo(
        "next: back up the secrets file and its keys, and copy the keys to other control machines", err=True
    )
