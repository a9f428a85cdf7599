"""Define the command `cluster up`."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import (
    StageChoice,
    cluster_argument,
    detail_option,
    full_option,
    node_option,
    output_option,
    plain_option,
    stage_names,
)

if TYPE_CHECKING:
    from cluster_cli.base.events import Detail


@click.command(short_help="Create a cluster or apply changes, then test every node.")
@cluster_argument
@node_option
@click.option(
    "--only",
    multiple=True,
    metavar="STAGE",
    type=StageChoice(lambda: ["lab", *stage_names()]),
    help="Run only this stage. Stages are the steps of `cluster up`, such as `database`. Each entry under "
    "`playbooks` in the topology is a stage, too. `--only lab` just creates the nodes. "
    "Can be repeated.",
)
@click.option(
    "--restore-from",
    "store",
    metavar="STORE",
    help="Rebuild a lost cluster from this backup repository, or from a copy of it. STORE is a directory, "
    "`sftp:USER@HOST:PATH`, or `s3:https://HOST/BUCKET/PREFIX`.",
)
@click.option(
    "--recovery-sheet",
    "saved",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="With --restore-from: the file that `cluster backup keys --print --write FILE` wrote. Default: prompt "
    "for the keys.",
)
@click.option(
    "--replace-services",
    is_flag=True,
    help="Do not ask before replacing services that are already in use on the machines. Without a terminal, the "
    "command cannot ask, and fails if it finds such a service. To avoid that failure, use this option or --yes.",
)
@click.option(
    "--verify/--no-verify", "verifying", default=True, help="Test every node afterwards. Default: --verify."
)
@click.option(
    "--remove-nodes",
    is_flag=True,
    help="Do not ask before deleting nodes that are no longer in the topology, or before re-creating stopped "
    "nodes that cannot be started again.",
)
@click.option(
    "--start-empty",
    multiple=True,
    metavar="NAME",
    help="Allow a database or another store to start without its data, although it has backups or had other "
    "machines. Use this option after all of its machines were lost, and then restore it. NAME is the name of its "
    "backups, or `all`. The option erases nothing. Can be repeated.",
)
@click.option(
    "--erase-disk",
    "erase_disks",
    multiple=True,
    metavar="NODE:DEVICE",
    help="Destroy what is on this disk, so that the topology can use it. Without this option, the command refuses "
    "a disk that is not empty, even with --yes. It never erases a disk that is in use. Can be repeated.",
)
@click.option(
    "--accept-loss",
    "accept_losses",
    multiple=True,
    metavar="FIELD",
    help="Apply the edit of FIELD although it drops or hides data, or ends running work. `cluster plan` names "
    "such fields. A section stands for all of its fields, and `all` for every field. Without this option, the "
    "command asks, even with --yes. Can be repeated.",
)
@click.option(
    "-y",
    "--yes",
    is_flag=True,
    help="Do not ask for confirmation. This option implies --replace-services. In a lab, if you use neither "
    "--node nor --only, it also implies --remove-nodes.",
)
@full_option
@plain_option
@detail_option
@output_option
@click.pass_context
def command(
    context: click.Context,
    cluster: Path,
    nodes: tuple[str, ...],
    only: tuple[str, ...],
    store: str | None,
    saved: Path | None,
    replace_services: bool,
    verifying: bool,
    remove_nodes: bool,
    start_empty: tuple[str, ...],
    erase_disks: tuple[str, ...],
    accept_losses: tuple[str, ...],
    yes: bool,
    full: bool,
    detail: "Detail",
    output: str,
) -> None:
    """Create the cluster, or update it to match its topology file. Then test every node, and write a report.

    Unless the provider is `existing`, the command also creates any missing
    nodes. You can run the command at any time: it changes
    only what differs from the topology, and resumes an interrupted run.

    \b
    Exit codes:
      0    success
      1    a task failed
      2    the topology is invalid
      4    a node is unreachable; the other nodes were configured
      5    a test failed on a node
      6    services, disks, data or work would be lost, and you did not agree
      75   another run is active on this cluster
      130  the run was interrupted

    With --restore-from, the command rebuilds a lost cluster. In that case,
    give a new directory as CLUSTER. The topology, the secrets (passwords and
    keys), the databases and the backed-up files are restored from a backup
    repository. You need the recovery sheet, which is the list of keys that
    `cluster backup keys --print` prints. The command does not restore a
    database that already has tables, and does not overwrite existing files.
    If the command is interrupted, repeat it to continue.

    \b
    cluster up shop                        apply everything
    cluster up shop -y                     confirm everything, even removals
    cluster up shop --only web -n web1     one stage on one node
    cluster up shop -o json | jq .changed  for scripts
    cluster up shop --restore-from /mnt/store --recovery-sheet sheet   rebuild a lost cluster
    cluster up shop --restore-from s3:https://s3.example.com/backups/shop/bak2 --recovery-sheet sheet
    """
    from cluster_cli.commands.show.run import show_summary
    from cluster_cli.operations.apply import Request, bring_up
    from cluster_cli.operations.up import only_creates_nodes

    if store:
        if nodes or only:
            raise click.UsageError("--restore-from rebuilds the whole cluster; remove --node and --only")
        if erase_disks:
            raise click.UsageError("--restore-from erases no disks; remove --erase-disk")
        from cluster_cli.operations.backups.lost_cluster import RebuildRequest, rebuild_cluster

        sheet = saved.read_text(errors="replace") if saved else ""
        rebuild = RebuildRequest(store, str(saved or ""), sheet, replace_services or yes, verifying, detail)
        summary = rebuild_cluster(cluster, rebuild)
    elif saved:
        raise click.UsageError("--recovery-sheet requires --restore-from")
    else:
        request = Request(
            nodes=nodes,
            only=only,
            verify=verifying,
            may_delete=remove_nodes,
            may_delete_disposable=yes and not (nodes or only),
            replace_services=replace_services or yes,
            start_empty=start_empty,
            erase_disks=erase_disks,
            accept_losses=accept_losses,
            full=full,
            detail=detail,
            debug=context.find_root().obj.debug,
        )
        summary = bring_up(cluster, request)
    show_summary(summary, as_json=output == "json", detail=detail, lab_only=only_creates_nodes(only))
    context.exit(summary.code)
