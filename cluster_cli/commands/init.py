"""Define `cluster init`, which creates a topology file or fetches the files of a running cluster."""

import json
import os
import re
import shlex
from contextlib import AbstractContextManager, nullcontext
from itertools import count
from pathlib import Path

import click

from cluster_cli.base.topology_file import FILE_NAME


@click.command(short_help="Create a topology file to start from.")
@click.argument("directory", type=click.Path(file_okay=False, path_type=Path))
@click.option(
    "-t",
    "--template",
    metavar="TEMPLATE",
    default="lab",
    show_default=True,
    help="The template to start from. The templates are described above.",
)
@click.option("--name", metavar="NAME", help="The cluster's name. Default: the directory's name.")
@click.option("--force", is_flag=True, help="Replace an existing topology.")
@click.option(
    "--inventory",
    type=click.Path(exists=True, path_type=Path),
    help="Take the nodes from an Ansible inventory or a Terraform state file, instead of a template.",
)
@click.option(
    "--from",
    "node",
    metavar="USER@ADDRESS",
    help="Fetch the topology and secrets of a running cluster from the node at ADDRESS. You can then manage that "
    "cluster from the local machine.",
)
@click.option(
    "--recovery-sheet",
    "sheet",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="With --from: the file that `cluster backup keys --print --write FILE` wrote. Without this file, the "
    "command prompts for the key that decrypts the secrets.",
)
@click.option(
    "--ssh-key",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="With --from: the private SSH key to log in with. Default: the keys that `ssh` uses.",
)
def command(
    directory: Path,
    template: str,
    name: str | None,
    force: bool,
    inventory: Path | None,
    node: str | None,
    sheet: Path | None,
    ssh_key: Path | None,
) -> None:
    """Write a commented topology.yml to DIRECTORY, together with a JSON Schema for editors.

    The topology file describes the cluster: its nodes, and the services that
    run on them. A cluster whose nodes are containers on this machine is
    called a lab.

    With --inventory, the command names each machine and SSH setting that it
    cannot carry over. If the new topology is invalid, the exit code is 1.

    With --from, the command does not write a new topology. Instead, it copies
    the files of a running cluster into DIRECTORY, which must be new. These
    files are the topology, the secrets (passwords and keys) and the
    certificate authorities. The nodes are not changed.

    \b
    cluster init shop --from admin@10.0.0.11 --recovery-sheet sheet

    \b
    Templates for machines:
    web         load balancers and web servers, on machines that you already have
    opentofu    load balancers and web servers, with a module that creates their machines

    \b
    Templates for labs:
    lab         two load balancers with a virtual IP, three web servers, two time servers
    lvs         two LVS directors with a virtual IP, and three web servers
    pacemaker   a web server that Pacemaker keeps running on one of three nodes
    drbd        a web server whose files DRBD replicates between two nodes
    san         an iSCSI target, and two nodes that use it over two paths
    ceph        Ceph on three nodes, with a shared directory and S3
    kubernetes  Kubernetes with a control plane of three nodes, and two workers
    slurm       Slurm with two controllers, a login node and two compute nodes
    spark       Spark with two masters and two workers
    hadoop      HDFS and YARN with automatic failover
    zabbix      Zabbix with two servers, and its data in Galera
    log-search  the logs of all nodes, with an index in OpenSearch
    full        every topology section and field, on seven nodes
    """
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.topology import templates
    from cluster_cli.topology.problems import did_you_mean

    if node:
        if inventory or name or force:
            raise click.UsageError("--from fetches an existing cluster; remove --inventory, --name and --force")
        fetch_files(directory, node, sheet, ssh_key)
        return
    if sheet or ssh_key:
        raise click.UsageError("--recovery-sheet and --ssh-key require --from")
    if template not in templates.template_names():
        raise ClusterError(
            f'there is no template "{template}"',
            hint=did_you_mean(template, templates.template_names()),
            code=Exit.USAGE,
        )
    cluster_name = new_cluster_name(directory, name)
    path = directory / FILE_NAME
    if path.exists() and not force:
        raise ClusterError(
            f"{path} already exists",
            hint="choose another directory, or replace the file with --force",
            code=Exit.USAGE,
        )
    if inventory:
        from cluster_cli.operations.machine_lists.notes import tell_note
        from cluster_cli.operations.machine_lists.topology import topology_text

        text = topology_text(cluster_name, inventory, tell_note)
    else:
        text = templates.render_template(template, cluster_name)
    write_topology(directory, text)
    for written in (path, *(() if inventory else templates.copy_template_files(template, directory))):
        click.echo(f"written: {written}")
    folder = shlex.quote(str(directory))
    if inventory:
        check_written(path)
    click.echo(f"next: edit the file, then run `cluster validate {folder}` and `cluster up {folder}`", err=True)


def check_written(path: Path) -> None:
    """Raise ClusterError if the new topology is invalid. If it only lacks key files, print a warning instead."""
    from cluster_cli.base.errors import ClusterError
    from cluster_cli.render.load import MAX_SHOWN, TopologyError, load

    try:
        load(path)
    except TopologyError as error:
        click.echo("\n".join(error.rows[:MAX_SHOWN]), err=True)
        if any(problem.path[-1:] not in (("key",), ("jump_key",)) for _, problem in error.problems):
            raise ClusterError(f"{path} was written, but is not valid yet", hint=error.hint) from error
        click.echo(f"warning: {path} is not valid until these key files exist", err=True)


def fetch_files(directory: Path, node: str, sheet: Path | None, ssh_key: Path | None) -> None:
    """Fetch the files of an existing cluster from a node."""
    from cluster_cli.operations.backups.new_control_machine import restore_from_node
    from cluster_cli.operations.backups.recovery_sheet import sheet_recovery_key

    if sheet:
        key = sheet_recovery_key(sheet.read_text(errors="replace"), str(sheet))
    else:
        key = click.prompt("recovery key", hide_input=True, err=True).strip()
    workspace = restore_from_node(directory, node, key, ssh_key)
    click.echo(f"the topology, secrets and CAs of cluster `{workspace.topology.name}` are in {directory}")
    click.echo(f"next: cluster status {shlex.quote(str(directory))}", err=True)


def new_cluster_name(directory: Path, name: str | None) -> str:
    """Validate and return the name of a new cluster. If `name` is not set, derive it from the directory's name."""
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.topology.fields import validate_name

    cluster_name = name or re.sub(r"[^a-z0-9]+", "-", directory.absolute().name.lower()).strip("-")
    try:
        return validate_name(cluster_name)
    except ValueError as error:
        raise ClusterError(str(error), hint="set a valid name: --name shop", code=Exit.USAGE) from error


def write_topology(directory: Path, text: str) -> None:
    """Write a topology, and a JSON Schema for editors. An existing topology is kept as topology.yml.before.

    Raises ClusterError if the files cannot be written, or if another command is using the existing topology.
    In both cases, the existing topology stays unchanged.
    """
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.render.edit import replace_file
    from cluster_cli.topology.schema import FILE_NAME as SCHEMA_NAME
    from cluster_cli.topology.schema import schema

    path = Path(os.path.realpath(directory / FILE_NAME))
    try:
        directory.mkdir(parents=True, exist_ok=True)
        if path.exists():
            with lock_cluster(path):
                back_up_topology(path, text)
                replace_file(path, text)
        else:
            path.touch()
            try:
                replace_file(path, text)
            except BaseException:
                path.unlink()
                raise
        (directory / SCHEMA_NAME).write_text(json.dumps(schema(), indent=1) + "\n")
    except OSError as error:
        raise ClusterError(
            f"{error.filename or path} cannot be written",
            why=error.strerror or str(error),
            hint="choose a directory in which you can create files: cluster init DIR",
            code=Exit.USAGE,
        ) from error


def lock_cluster(path: Path) -> AbstractContextManager[None]:
    """Return a context manager that locks the cluster while its topology is replaced.

    The lock's path depends on the cluster's name. The function finds that name with a regular expression, because
    the existing topology file might be too broken to parse.
    """
    from cluster_cli.base.paths import ClusterPaths
    from cluster_cli.runs.lock import held

    name = re.search(r"""^name:\s*["']?([a-z0-9-]+)""", path.read_text(errors="replace"), re.MULTILINE)
    return held(ClusterPaths(path, name[1]).lock, "init") if name else nullcontext()


def back_up_topology(path: Path, text: str) -> None:
    """Save a copy of the topology file before it is replaced with `text`. Earlier copies are not overwritten."""
    from cluster_cli.base.files import replace

    old = path.read_bytes()
    if old == text.encode():
        return
    names = (f"{path.name}.before{f'-{number}' if number > 1 else ''}" for number in count(1))
    copy = next(copy for copy in map(path.with_name, names) if not copy.exists())
    replace(copy, old)
    click.echo(f"the old topology is in {copy}", err=True)
