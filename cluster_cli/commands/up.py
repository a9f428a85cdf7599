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
    from cluster_cli.operations.existing.consent import Consent
    from cluster_cli.runs.progress import Detail


@click.command(short_help="Create a cluster or apply changes, then test every node.")
@cluster_argument
@node_option
@click.option(
    "--only",
    multiple=True,
    metavar="STAGE",
    type=StageChoice(lambda: ["lab", *stage_names()]),
    help="Run only this stage. Stages are the steps of `cluster up`, such as `database`. Each entry under "
    "`playbooks` in the topology is a stage, too. `--only lab` just creates the containers of a lab. "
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
    help="With --restore-from: the file that `cluster backup keys --print --to FILE` wrote. Default: prompt for "
    "the keys.",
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
    help="Do not ask before deleting lab nodes that are no longer in the topology, or before re-creating stopped "
    "lab nodes that cannot be started again.",
)
@click.option(
    "--start-empty",
    multiple=True,
    metavar="DATABASE",
    help="Allow DATABASE to start without any data. Use this option after you have replaced all of the database's "
    "machines with new ones. The data on the old machines is not copied.",
)
@click.option(
    "-y",
    "--yes",
    is_flag=True,
    help="Do not ask for confirmation. This option implies --replace-services. If you use neither --node nor "
    "--only, it also implies --remove-nodes.",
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
    yes: bool,
    full: bool,
    plain: bool,
    detail: "Detail",
    output: str,
) -> None:
    """Create the cluster, or update it to match its topology file. Then test every node, and write a report.

    In a lab (a cluster of containers on this machine), the command also
    creates any missing nodes. You can run the command at any time: it changes
    only what differs from the topology, and resumes an interrupted run.

    \b
    Exit codes:
      0    success
      1    a task failed
      2    the topology is invalid
      4    a node is unreachable; the other nodes were configured
      5    a test failed on a node
      6    existing services would be replaced, and you did not agree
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
    from cluster_cli.commands.apply import Request, apply
    from cluster_cli.commands.show.removed_nodes import nodes_to_remove
    from cluster_cli.commands.show.run import show_outcome
    from cluster_cli.operations.existing import data_machines
    from cluster_cli.operations.existing.consent import Consent
    from cluster_cli.operations.up import is_lab_only
    from cluster_cli.render.workspace import Workspace, short_path
    from cluster_cli.runs.outcome import write_report

    consent = Consent(everything=replace_services or yes)
    if store:
        if nodes or only:
            raise click.UsageError("--restore-from rebuilds the whole cluster; remove --node and --only")
        context.exit(
            rebuild_cluster(
                cluster,
                store,
                saved,
                consent,
                verifying=verifying,
                plain=plain,
                detail=detail,
                as_json=output == "json",
            )
        )
    if saved:
        raise click.UsageError("--recovery-sheet requires --restore-from")
    workspace = Workspace.open(cluster)
    for name in nodes:
        workspace.host(name)
    data_machines.forget_databases(workspace, start_empty)
    is_whole_cluster = not (nodes or only)
    # with --node or --only, --yes does not imply --remove-nodes
    agreed = remove_nodes or (yes and is_whole_cluster)
    to_remove = nodes_to_remove(
        workspace, short_path(workspace), agreed=agreed, may_ask=is_whole_cluster and output != "json"
    )
    request = Request(
        nodes=nodes,
        only=only,
        verify=verifying,
        to_remove=to_remove,
        may_delete=agreed,
        full=full,
        plain=plain,
        detail=detail,
        debug=context.find_root().obj.debug,
        may_ask=output != "json",
    )
    folder, outcome = apply(workspace, consent, request)
    report = write_report(workspace, folder)
    show_outcome(
        workspace, folder, outcome, report, as_json=output == "json", detail=detail, lab_only=is_lab_only(only)
    )
    context.exit(int(outcome.code))


def rebuild_cluster(
    cluster: Path,
    store: str,
    sheet_file: Path | None,
    consent: "Consent",
    *,
    verifying: bool,
    plain: bool,
    detail: "Detail",
    as_json: bool,
) -> int:
    """Rebuild a cluster from a repository and the recovery sheet. Return the exit code."""
    from functools import partial

    from cluster_cli.commands.show.run import show_outcome
    from cluster_cli.operations.backups import rebuild, recovery_sheet, s3
    from cluster_cli.operations.existing import data_machines
    from cluster_cli.operations.sites import new_sites
    from cluster_cli.operations.up import CONTACT, VERIFY, planned_stage_names, up, verify_run
    from cluster_cli.render.stages import stages_for
    from cluster_cli.runs.outcome import write_report
    from cluster_cli.runs.run import record_run
    from cluster_cli.topology.site_pairs import pairs

    in_bucket = store.startswith(s3.SCHEME)
    if in_bucket:
        s3.refuse_invalid_address(store)
    prompt = partial(click.prompt, hide_input=True, err=True)
    text = sheet_file.read_text(errors="replace") if sheet_file else ""
    keys = (
        recovery_sheet.sheet_keys(text, str(sheet_file))
        if sheet_file
        else recovery_sheet.typed_keys(prompt("key of the repository"), prompt("recovery key"))
    )
    credentials = None
    if in_bucket:
        credentials_by_store = {
            bucket.repository: bucket
            for bucket in recovery_sheet.sheet_credentials(text, str(sheet_file)).values()
        }
        credentials = credentials_by_store.get(store) or s3.typed_credentials(
            store, prompt("access key id"), prompt("secret access key")
        )
    rebuilt = rebuild.restore_own_files(cluster, store, keys, credentials)
    workspace = rebuilt.workspace
    # Allow the databases to start empty, because their data is restored from the repository afterwards.
    data_machines.forget_databases(workspace, workspace.topology.databases)
    click.echo(
        f"topology, secrets and certificate authorities of {workspace.topology.name} are in {cluster}", err=True
    )
    rebuild.print_results(rebuild.finish_restores(rebuilt, plain))
    stages = stages_for(set(workspace.render().groups()), (), workspace.stages)
    planned_stages = planned_stage_names(stages, lab=workspace.topology.traits.creates_nodes, verifying=False)
    planned_stages.insert(planned_stages.index(CONTACT) + 1, rebuild.STAGE)
    with record_run(
        workspace, "up", planned_stages, arguments={"restore_from": store}, plain=plain, detail=detail
    ) as run:
        outcome = up(
            run, verifying=False, prepare_rebuild=partial(rebuild.install_repository, rebuilt), consent=consent
        )
        run.code = outcome.code
    if outcome.done:
        new_sites.activate_for_restore(workspace, rebuild.repository_databases(rebuilt))
        rebuild.print_results(rebuild.restore(rebuilt, plain))
    if outcome.done and pairs(workspace.topology):
        with record_run(workspace, "site-rejoin", [new_sites.STAGE], arguments={}, plain=plain) as rejoin_run:
            new_sites.fill_empty_sites(rejoin_run, workspace.topology.nodes)
    if outcome.done and verifying:
        with record_run(workspace, "verify", [VERIFY], arguments={}, plain=plain, detail=detail) as run:
            outcome.verified = verify_run(run)
            run.code = outcome.code
    report = write_report(workspace, run.folder)
    show_outcome(workspace, run.folder, outcome, report, as_json=as_json, detail=detail)
    return int(outcome.code)
