"""Rebuild a lost cluster for `up --restore-from`: restore its own files, set it up, and restore its data."""

from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from cluster_cli.base.caller import ask_secret, tell
from cluster_cli.base.events import Detail, RunSummary
from cluster_cli.contract.backed_up import stores_by_name
from cluster_cli.control.database.sites import new_sites
from cluster_cli.operations.backups import rebuild, recovery_sheet, s3
from cluster_cli.operations.existing import data_machines
from cluster_cli.operations.existing.consent import Consent
from cluster_cli.operations.up import CONTACT, VERIFY, planned_stage_names, up, verify_run
from cluster_cli.render.stages import stages_for
from cluster_cli.runs.outcome import report_outcome
from cluster_cli.runs.run import record_run
from cluster_cli.topology.site_pairs import pairs


@dataclass(frozen=True)
class RebuildRequest:
    """The request to rebuild a cluster.

    Attributes:
        store: The address of the backup repository.
        sheet_name: The name of the recovery sheet's file; empty to ask for the keys.
        sheet: The text of the recovery sheet.
        replace_services: Whether services that are in use may be replaced.
    """

    store: str
    sheet_name: str = ""
    sheet: str = field(default="", repr=False)
    replace_services: bool = False
    verify: bool = True
    detail: Detail = None


def rebuild_cluster(cluster: Path, request: RebuildRequest) -> RunSummary:
    """Rebuild a cluster in the directory `cluster`, from a repository and the recovery sheet."""
    store, detail = request.store, request.detail
    rebuilt = restore_own_files(cluster, request)
    workspace = rebuilt.workspace
    # Allow the databases to start empty, because their data is restored from the repository afterwards.
    data_machines.forget_databases(workspace, workspace.topology.databases)
    tell(f"topology, secrets and certificate authorities of {workspace.topology.name} are in {cluster}")
    rebuild.report_results(rebuild.finish_restores(rebuilt))
    consent = Consent(everything=request.replace_services)
    stages = stages_for(set(workspace.render().groups()), (), workspace.stages)
    planned_stages = planned_stage_names(stages, lab=workspace.topology.traits.creates_nodes, verifying=False)
    planned_stages.insert(planned_stages.index(CONTACT) + 1, rebuild.STAGE)
    unfinished = [row.finished_by for row in stores_by_name(workspace.topology).values() if row.finished_by]
    with record_run(workspace, "up", planned_stages, arguments={"restore_from": store}, detail=detail) as run:
        outcome = up(
            run,
            verifying=False,
            prepare_rebuild=partial(rebuild.install_repository, rebuilt),
            consent=consent,
            variables={"cluster_restore_follows": True} if unfinished else None,
        )
        run.code = outcome.code
    if outcome.done:
        new_sites.activate_for_restore(workspace, rebuild.repository_databases(rebuilt))
        rebuild.report_results(rebuild.restore(rebuilt))
    if outcome.done and unfinished:
        stages = stages_for(set(workspace.render().groups()), tuple(unfinished))
        planned_stages = planned_stage_names(stages, lab=workspace.topology.traits.creates_nodes, verifying=False)
        with record_run(workspace, "up", planned_stages, arguments={"only": unfinished}, detail=detail) as run:
            outcome = up(run, only=unfinished, verifying=False, consent=consent)
            run.code = outcome.code
    if outcome.done and pairs(workspace.topology):
        with record_run(workspace, "site-rejoin", [new_sites.STAGE], arguments={}) as rejoin_run:
            new_sites.fill_empty_sites(rejoin_run, workspace.topology.nodes)
    if outcome.done and request.verify:
        with record_run(workspace, "verify", [VERIFY], arguments={}, detail=detail) as run:
            outcome.verified = verify_run(run)
            run.code = outcome.code
    return report_outcome(workspace, run.folder, outcome)


def restore_own_files(cluster: Path, request: RebuildRequest) -> rebuild.RebuiltCluster:
    """Restore the topology, secrets and certificate authorities. Ask for the keys that the request lacks."""
    store, in_bucket = request.store, request.store.startswith(s3.SCHEME)
    if in_bucket:
        s3.refuse_invalid_address(store)
    keys = (
        recovery_sheet.sheet_keys(request.sheet, request.sheet_name)
        if request.sheet_name
        else recovery_sheet.typed_keys(ask_secret("key of the repository"), ask_secret("recovery key"))
    )
    credentials = None
    if in_bucket:
        buckets = recovery_sheet.sheet_credentials(request.sheet, request.sheet_name).values()
        credentials = {bucket.repository: bucket for bucket in buckets}.get(store) or s3.typed_credentials(
            store, ask_secret("access key id"), ask_secret("secret access key")
        )
    return rebuild.restore_own_files(cluster, store, keys, credentials)
