"""Define `cluster adopt`, which writes a topology for machines that are already in use."""

from pathlib import Path

import click

from cluster_cli.base.topology_file import FILE_NAME


@click.command(short_help="Write a topology for machines that are already in use.")
@click.argument("hosts", nargs=-1, metavar="HOST...")
@click.option(
    "-C",
    "--cluster",
    "directory",
    type=click.Path(file_okay=False, path_type=Path),
    default=Path(),
    help="Directory for the new topology.yml. Default: the current directory.",
)
@click.option("--name", metavar="NAME", help="The cluster's name. Default: the directory's name.")
@click.option(
    "-F",
    "--ssh-config",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="SSH configuration file, as for `ssh -F`.",
)
@click.option(
    "--inventory",
    type=click.Path(exists=True, path_type=Path),
    help="An Ansible inventory or a Terraform state file. HOST then names a machine or a group in that file. "
    "Without HOST, all machines in the file are inspected.",
)
@click.option("--force", is_flag=True, help="Replace an existing topology without asking.")
@click.pass_context
def command(
    context: click.Context,
    hosts: tuple[str, ...],
    directory: Path,
    name: str | None,
    ssh_config: Path | None,
    inventory: Path | None,
    force: bool,
) -> None:
    """Inspect machines that run haproxy, nginx or keepalived, and write a topology.yml that describes them.

    HOST is an SSH destination: a name from ~/.ssh/config, user@host, or
    ssh://user@host:port. Nothing is changed on the machines.

    If a line in the machines' configuration files has no equivalent in the
    topology, the command lists that line. In the new topology, a comment at
    each value shows which line of those files the value came from.

    \b
    cluster adopt -C office admin@10.0.0.11 admin@10.0.0.12
    cluster adopt -C office --inventory hosts.ini balancers
    cluster plan office      show what would change
    cluster up office        start managing the machines
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.init import new_cluster_name, write_topology
    from cluster_cli.commands.show.adopted import show_adopted
    from cluster_cli.operations.adopt.adopt import adopt, adopt_from_inventory
    from cluster_cli.operations.machine_lists.notes import tell_note

    if not hosts and not inventory:
        raise click.UsageError("name at least one HOST, or list the machines with --inventory FILE")
    cluster_name = new_cluster_name(directory, name)
    path = directory / FILE_NAME
    if path.exists() and not force:
        confirm_replacement(path)
    adopted = (
        adopt_from_inventory(cluster_name, inventory, hosts, tell_note)
        if inventory
        else adopt(cluster_name, hosts, ssh_config)
    )
    write_topology(directory, adopted.text)
    show_adopted(adopted, path)
    context.exit(int(Exit.FAILED if adopted.problems else Exit.OK))


def confirm_replacement(path: Path) -> None:
    """Ask whether to replace a topology. Raises ClusterError if the user does not agree, or cannot be asked."""
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.commands.show.questions import ask

    if (ask(f"{path} already exists; type yes to replace it") or "").lower() not in ("y", "yes"):
        raise ClusterError(
            "nothing was written",
            why=f"{path} already exists",
            hint="choose another directory with -C, or replace the file with --force",
            code=Exit.USAGE,
        )
