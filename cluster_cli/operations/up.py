"""Carry out `cluster up`: create the lab, contact the nodes, apply the stages and verify the nodes.

This module prints nothing. It returns the outcome to the caller.
"""

from collections.abc import Callable, Mapping, Sequence
from functools import partial

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Listener, Step, fan_out
from cluster_cli.control.hooks import hooks
from cluster_cli.nodes import contact
from cluster_cli.operations.acme_certificates import order_due
from cluster_cli.operations.backups import copies, own_files
from cluster_cli.operations.existing import data_machines, disks, holdings, start_empty
from cluster_cli.operations.existing.consent import Consent, record_consent, require_consent
from cluster_cli.operations.existing.inspection import STAGE as EXISTING
from cluster_cli.operations.existing.inspection import Inspection, inspect_nodes
from cluster_cli.operations.existing.losses import require_accepted
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.identity import compare_with_stored_copy, confirm_before_creating
from cluster_cli.operations.removed_nodes import postpone_removal, remove
from cluster_cli.operations.upgrade import progress
from cluster_cli.providers.interface import Note
from cluster_cli.providers.lifecycle import start_nodes
from cluster_cli.render.stages import CERTIFICATE_STAGES, LAB, Stage, stages_for
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import record_secrets
from cluster_cli.runs.in_order import converge_in_order
from cluster_cli.runs.node_state.work import Work, delete_records, plan_work, record_applied_roles, report_skipped
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import ConvergeResult, converge, merge_results
from cluster_cli.runs.schedule import has_core_per_node
from cluster_cli.runs.verify import VerifyResult, preload_test_modules, verify
from cluster_cli.security.access.operator_key import ssh_authority_of
from cluster_cli.security.certificates.cluster_certificates import (
    prepare_certificates,
    refuse_bad_certificates,
    tls_authority_of,
)
from cluster_cli.security.secrets.declared import needed_secrets
from cluster_cli.security.secrets.operator_secrets import refuse_missing_secrets
from cluster_cli.security.secrets.playbook_secrets import refuse_role_variables
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.backup.own_files import all_copy_nodes, extra_copy_nodes
from cluster_cli.services.ntp import no_upstream_warning

CONTACT, BUNDLE, VERIFY = "contact", "bundle", "verify"
TITLES = {CONTACT: "Connect to every node", BUNDLE: "Copy the bundle's packages", VERIFY: "Verify every node"}
NO_CONSENT = Consent()


def only_creates_nodes(only: Sequence[str]) -> bool:
    """Return whether the run only creates the lab's nodes and applies no roles."""
    return set(only) == {LAB}


def planned_stage_names(
    run_stages: Sequence[Stage], *, lab: bool, verifying: bool, has_copies: bool = False, has_bundle: bool = False
) -> list[str]:
    """Return the names of all stages of a run, for the display.

    `has_copies` says whether any node keeps a backup of the cluster's own files (topology, secrets and keys).
    """
    return [
        *([LAB] if lab else []),
        CONTACT,
        *([EXISTING] if run_stages else []),
        *([BUNDLE] if run_stages and has_bundle else []),
        *(stage.name for stage in run_stages),
        *([own_files.STAGE] if has_copies or "backup" in {stage.name for stage in run_stages} else []),
        *([VERIFY] if verifying else []),
    ]


def up(
    run: Run,
    *,
    only: Sequence[str] = (),
    nodes: Sequence[str] = (),
    verifying: bool = True,
    debug: bool = False,
    prepare_rebuild: Callable[[Run, Sequence[str]], None] | None = None,
    consent: Consent = NO_CONSENT,
    to_remove: Sequence[str] = (),
    full: bool = False,
    may_delete: bool = False,
    is_rolling: bool = False,
    variables: Mapping[str, object] | None = None,
) -> Outcome:
    """Apply the topology and verify it.

    Missing nodes are always created, if the provider creates nodes. If `only` is just "lab", nothing else is done.
    Raises ClusterError if nothing could be done. Other failures, such as a failed task or an unreachable node, are
    in the outcome.

    Args:
        only: The stages to run. If it is empty, all stages are run.
        nodes: The nodes to change. If it is empty, all nodes are changed.
        verifying: Whether to verify the nodes at the end.
        prepare_rebuild: Set only for a rebuild from backups. It is called with the reachable nodes before any role
            is applied.
        consent: The user's permission to replace services that are in use, and to lose data or work.
        to_remove: Nodes that are no longer in the topology. They are removed after the remaining nodes have taken
            over their work.
        full: Whether to apply every role, even those whose inputs have not changed since the last run.
        may_delete: Whether to re-create a stopped lab node if it cannot be started again. Re-creating a node
            deletes its data.
        is_rolling: Whether the run is a step of a change of one node at a time.
        variables: Further variables of all roles, for this run.
    """
    workspace = run.workspace
    supply = None
    if workspace.topology.system.bundle:
        from cluster_cli.operations.bundles.install import deliver, open_supply  # slow to import

        supply = open_supply(workspace)
    refuse_bad_inputs(workspace)
    if workspace.topology.traits.creates_nodes:
        confirm_before_creating(workspace)
        make_secrets(run)
    if verifying:
        preload_test_modules()
    if (
        workspace.topology.traits.creates_nodes or LAB in only
    ):  # start_nodes raises an error if the cluster is not a lab
        with run.stage(LAB, f"Create the {workspace.topology.traits.noun}'s nodes"):
            keep = not workspace.topology.traits.disposable
            start_nodes(
                workspace,
                lambda node, text: run.emit(Step(LAB, text, node, keep=keep or isinstance(text, Note))),
                may_delete=may_delete,
                is_rolling=is_rolling,
            )
    outcome = Outcome()
    reachable = contact_all(run, outcome, nodes)
    if only_creates_nodes(only):
        return outcome
    if not workspace.topology.traits.creates_nodes:  # the contact has shown that the nodes have no other secrets
        make_secrets(run)
    stages = stages_for(set(workspace.render().groups()), tuple(only), workspace.stages)
    has_sites = "sites" in {stage.name for stage in stages}
    if has_sites:
        from cluster_cli.control.database.sites.new_sites import fill_empty_sites, finish_copies  # slow to import

        finish_copies(run, reachable)
    inspection = inspect_nodes(run, reachable, [stage.name for stage in stages])
    require_accepted(inspection.losses, consent.losses)
    lost = () if prepare_rebuild else inspection.lost_stores  # a rebuild restores the data afterwards
    replaced_nodes = progress.nodes_to_repeat(workspace) if is_rolling else ()
    if waiting := start_empty.require_consent(lost, consent.start_empty, replaced_nodes):
        variables = {**(variables or {}), "cluster_lost_stores": waiting}
    disks.require_named(inspection.new_disks, consent.disks)
    replace_services(run, inspection.replaced, consent)
    for loss in inspection.losses:
        run.emit(Step(EXISTING, f"accepted: {loss.name}: {loss.text}", keep=True))
    for store in (store for store in lost if store.empty.name not in waiting):
        run.emit(
            Step(EXISTING, f"{store.empty.name} starts empty; to restore it: {store.restore_command}", keep=True)
        )
    record_secrets(workspace, {name: node for name, node in run.identities.items() if name in reachable})
    if supply:
        with run.stage(BUNDLE, TITLES[BUNDLE]):
            deliver(run, BUNDLE, supply, reachable, full=full)
    for disk in (disk for disk in inspection.new_disks if disk.found):
        disks.erase(workspace, disk)
        run.emit(Step(EXISTING, f"erased {disk.use.device}", disk.use.node, keep=True))
    prepare_systems(run, inspection)
    if "ntp" in {stage.name for stage in stages} and (warning := no_upstream_warning(workspace.topology)):
        run.emit(Step("ntp", warning, keep=True))
    is_rebuild = prepare_rebuild is not None
    if prepare_rebuild:
        prepare_rebuild(run, reachable)
    inventory = workspace.render().with_vars(variables) if variables else workspace.render()
    work = plan_work(run, inventory, inspection.states, full=full or is_rebuild or bool(inspection.new_disks))
    parallel = inspection.all_unused and has_core_per_node(workspace.topology)
    outcome.converged = apply(run, work, stages, reachable, parallel=parallel, debug=debug)
    record_holdings(run, inspection.record, outcome.converged, only, stages, reachable)
    if outcome.converged.stopped:
        delete_records(run, nodes_with_user_playbooks(work, stages, reachable))
        return outcome
    if "database" in {stage.name for stage in stages} - {task.stage for task in outcome.converged.failures}:
        data_machines.record_data_nodes(workspace, reachable)
    has_new_certificates = "load_balancer" in {stage.name for stage in stages} and order_due(run)
    if has_new_certificates:
        outcome.converged = install_certificates(run, outcome.converged, reachable)
        if outcome.converged.stopped:
            return outcome
    if has_sites and not outcome.converged.failed and not is_rebuild:  # a rebuild restores the data first
        fill_empty_sites(run, reachable)
    for name, wait in hooks("after_stage", [] if outcome.converged.failed else [it.name for it in stages]).items():
        wait(workspace, reachable, partial(report_step, run, name))
    if "ssh_trust" in {stage.name for stage in stages}:
        contact.trust_authority(workspace, ssh_authority_of(workspace).public_keys("host"))
    if not only or "backup" in {stage.name for stage in stages}:
        back_up_own_files(run, reachable)
    # If a node became unreachable during the run, remove no node. Ansible aborts a playbook when all nodes of one
    # play are unreachable. So the remaining nodes may lack roles, and may not have taken over the work yet.
    lost_nodes = outcome.converged.unreachable
    if not lost_nodes:
        remove(run, to_remove)
    else:
        postpone_removal(run, to_remove)
    remaining = [name for name in reachable if name not in lost_nodes]
    if verifying and remaining:
        nodes_to_verify = remaining if len(remaining) < len(inventory.hosts) else ()
        roles = roles_to_verify(stages, outcome.converged, set(inventory.groups()), all_stages=not only)
        if roles is not None:
            outcome.verified = verify_run(run, nodes_to_verify, roles)
    if outcome.converged.failed or lost_nodes or (outcome.verified and not outcome.verified.ok):
        delete_records(run, remaining)
    else:
        # New certificates and replicated database changes also alter nodes that had no role to apply. In these
        # cases, the records of applied roles must be renewed on all nodes.
        replicated = bool(workspace.topology.databases) and outcome.converged.changed > 0
        record_applied_roles(run, work, stages, reachable, on_all_nodes=has_new_certificates or replicated)
    return outcome


def record_holdings(
    run: Run,
    record: holdings.Record,
    converged: ConvergeResult,
    only: Sequence[str],
    stages: Sequence[Stage],
    nodes: Sequence[str],
) -> None:
    """Record on the nodes where the data is, for the services that the run has applied."""
    if converged.interrupted or converged.error:
        return
    failed = {task.stage for task in converged.failures}
    applied = holdings.applied_services(only, [stage.name for stage in stages], failed)
    holdings.renew_record(run.workspace, record, applied, [n for n in nodes if n not in converged.unreachable])


def nodes_with_user_playbooks(work: Work, stages: Sequence[Stage], nodes: Sequence[str]) -> list[str]:
    """Return the nodes on which one of the user's playbooks was due to run.

    Each node stores a record of the roles that were applied, so that later runs can skip those roles. The record
    does not show what a user's playbook has changed. So after a run that stopped early, the records on the
    returned nodes may be wrong, and must be deleted.
    """
    playbooks = {stage.name for stage in stages if stage.file is not None}
    return [host.name for host in work.inventory.hosts if host.name in nodes and playbooks & set(host.groups)]


def apply(
    run: Run,
    work: Work,
    stages: Sequence[Stage],
    nodes: Sequence[str],
    *,
    listener: Listener | None = None,
    parallel: bool = False,
    check: bool = False,
    debug: bool = False,
) -> ConvergeResult:
    """Apply the required roles on these nodes.

    Args:
        listener: An additional listener for the run's events.
        parallel: Whether independent stages may run at the same time.
        check: Whether to report what would change, without changing it.
    """
    for name, node_state in work.known.items():
        if node_state.why:
            run.emit(Step(EXISTING, f"applying all roles: {node_state.why}", name))
    due_stages = work.stages(stages, nodes)
    report_skipped(run, [stage for stage in stages if stage not in due_stages])
    if not due_stages:
        return ConvergeResult()
    emit = fan_out(run.emit, listener) if listener else run.emit
    return converge_in_order(
        run, work.inventory, due_stages, nodes, emit, parallel=parallel, check=check, debug=debug
    )


def replace_services(run: Run, replaced: Sequence[ReplacedService], consent: Consent) -> None:
    """Report the existing services that the run will replace.

    Raises ServicesInUseError if the user did not consent to replacing them.
    """
    require_consent(consent, replaced)
    for service in replaced:
        run.emit(Step(EXISTING, service.consequence, service.node, keep=True))
    record_consent(run.workspace, replaced)


def prepare_systems(run: Run, inspection: Inspection) -> None:
    """Report what packages need first, and install an additional Python where it is missing."""
    for node, texts in inspection.preparations.items():
        for text in texts:
            run.emit(Step(EXISTING, text, node, keep=True))
    if inspection.without_python:
        from cluster_cli.operations.additional_python import install_python  # slow to import

        install_python(run, inspection.without_python)


def roles_to_verify(
    stages: Sequence[Stage], converged: ConvergeResult, groups: set[str], *, all_stages: bool
) -> Sequence[str] | None:
    """Return the roles to verify. Roles of failed stages are omitted.

    Return an empty sequence to verify all roles, and None to skip the verification.

    Args:
        groups: The roles that the cluster uses.
        all_stages: Whether all stages were run.
    """
    failed = {task.stage for task in converged.failures}
    if all_stages and not failed:
        return ()
    roles = [role for stage in stages if stage.name not in failed for role in stage.roles if role in groups]
    return roles if roles or not failed else None


def back_up_own_files(run: Run, reachable: Sequence[str]) -> None:
    """Back up the topology, secrets and keys to the reachable nodes that should keep them.

    If a new version was stored, the old backups are deleted from the nodes that should no longer keep any.
    """
    workspace = run.workspace
    copy_nodes = all_copy_nodes(workspace.topology)
    hosts = [host for host in workspace.inventory.hosts if host.name in reachable]
    copy_hosts = [host for host in hosts if host.name in copy_nodes]
    changed = (
        own_files.back_up_in_stage(run, copy_hosts)
        if copy_hosts
        else not copy_nodes and not workspace.topology.traits.disposable
    )
    if changed:
        copies.remove(host for host in hosts if host.name not in extra_copy_nodes(workspace.topology))


def install_certificates(run: Run, before: ConvergeResult, reachable: Sequence[str]) -> ConvergeResult:
    """Install new certificates for the services that use them. Return the result, merged with `before`."""
    inventory = run.workspace.render()
    stages = stages_for(set(inventory.groups()), CERTIFICATE_STAGES)
    result = converge(inventory, stages, run.folder.path, run.emit, limit=reachable, redact=run.redact)
    return merge_results(before, result)


def refuse_bad_inputs(workspace: Workspace) -> None:
    """Raise TopologyError if the user's own certificates, secrets or variables are not usable."""
    refuse_bad_certificates(workspace)
    refuse_missing_secrets(workspace)
    refuse_role_variables(workspace.topology, workspace.paths)


def make_secrets(run: Run) -> None:
    """Create missing secrets and certificates. This must happen before any node is changed."""
    workspace = run.workspace
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    secrets.ensure_all({secret.name: secret.generate for secret in needed_secrets(workspace.topology)})
    refuse_missing_secrets(workspace)
    refuse_role_variables(workspace.topology, workspace.paths)
    prepare_certificates(workspace)
    run.load_secrets()


def contact_all(run: Run, outcome: Outcome, nodes: Sequence[str]) -> list[str]:
    """Contact the nodes, and return those that respond.

    Raises ClusterError if a host key changed or no node responds.
    """
    with run.stage(CONTACT, TITLES[CONTACT]):
        contacts = run.contact_nodes()
        for row in contacts.values():
            if row.newly_pinned and row.pinned and not run.workspace.topology.traits.reports_host_keys:
                run.emit(Step(CONTACT, f"first contact, host key stored: {row.pinned}", row.node, keep=True))
        if run.workspace.inventory.group("certificates") and (
            warning := tls_authority_of(run.workspace).warning()
        ):
            run.emit(Step(CONTACT, warning, keep=True))
        contact.refuse_changed_keys(contacts)
        compare_with_stored_copy(run.workspace, run.identities)
        selected = {name: row for name, row in contacts.items() if not nodes or name in nodes}
        outcome.unreachable = contact.unusable_node_errors(selected)
        reachable = [name for name, row in selected.items() if row.verdict == "ok"]
        if not reachable:
            raise no_usable_node_error(outcome.unreachable)
    return reachable


def no_usable_node_error(errors: Sequence[ClusterError]) -> ClusterError:
    """Return the error for a run without a usable node. Reuse the first node's error, and add the node count."""
    first = errors[0]
    others = f" (none of the {len(errors)} nodes is usable)" if len(errors) > 1 else ""
    return ClusterError(first.what + others, why=first.why, hint=first.hint, code=Exit.UNREACHABLE)


def verify_run(run: Run, nodes: Sequence[str] = (), roles: Sequence[str] = ()) -> VerifyResult:
    """Run the verification as a stage. The results are also written to junit.xml in the run's directory."""
    with run.stage(VERIFY, TITLES[VERIFY]):
        junit = run.folder.path / "junit.xml"
        return verify(run.workspace, run.emit, nodes=nodes, roles=roles, junit=junit, redact=run.redact)


def report_step(run: Run, stage: str, node: str, text: str) -> None:
    """Tell what a stage waits for on a node."""
    run.emit(Step(stage, text, node))
