"""The steps of `cluster up`: lab, contact, stages, verification. Returns the outcome and prints nothing."""

from collections.abc import Callable, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Listener, Step, fan_out
from cluster_cli.lab.workspace_lab import start_nodes
from cluster_cli.nodes import contact
from cluster_cli.operations.acme_certificates import order_due
from cluster_cli.operations.backups import copies, own_files
from cluster_cli.operations.existing import data_machines
from cluster_cli.operations.existing.consent import Consent, remember, require
from cluster_cli.operations.existing.inspection import STAGE as EXISTING
from cluster_cli.operations.existing.inspection import inspect
from cluster_cli.operations.existing.services import Replaced
from cluster_cli.operations.removed_nodes import postpone_removal, remove
from cluster_cli.operations.sites.new_sites import fill_empty_sites, finish_copies
from cluster_cli.operations.sites.shares import wait_for_shares
from cluster_cli.render.stages import LAB, WITH_CERTIFICATES, Stage, stages_for
from cluster_cli.runs.in_order import converge_in_order, joined
from cluster_cli.runs.node_state.work import Work, forget, record, skip, work_of
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import Converged, converge
from cluster_cli.runs.verify import Verified, load, verify
from cluster_cli.security.access.operator_key import ssh_authority_of
from cluster_cli.security.certificates.cluster_certificates import prepare_certificates, tls_authority_of
from cluster_cli.security.secrets.declared import needed_secrets
from cluster_cli.security.secrets.operator_secrets import refuse_missing_secrets
from cluster_cli.security.secrets.playbook_secrets import refuse_variables_of_roles
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.backup.own_files import all_copy_nodes, extra_copy_nodes
from cluster_cli.services.ntp import free_running

CONTACT, VERIFY = "contact", "verify"
TITLES = {LAB: "Create the lab's nodes", CONTACT: "Connect to every node", VERIFY: "Verify every node"}
NO_CONSENT = Consent()


def lab_alone(only: Sequence[str]) -> bool:
    """Return whether only the nodes should be created, without roles."""
    return set(only) == {LAB}


def planned(run_stages: Sequence[Stage], *, lab: bool, verifying: bool, copies: bool = False) -> list[str]:
    """Return the names of all stages of a run, for the display.

    `copies` says whether any node keeps a backup of the cluster's own files (topology, secrets and keys).
    """
    return [
        *([LAB] if lab else []),
        CONTACT,
        *([EXISTING] if run_stages else []),
        *(stage.name for stage in run_stages),
        *([own_files.STAGE] if copies or "backup" in {stage.name for stage in run_stages} else []),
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
) -> Outcome:
    """Apply the topology and verify it.

    Missing lab nodes are always created. If `only` is just "lab", nothing else is done. Raises ClusterError if
    nothing could be done. Other failures, such as a failed task or an unreachable node, are in the outcome.

    Args:
        only: The stages to run. If it is empty, all are run.
        nodes: The nodes to change. If it is empty, all are changed.
        verifying: Whether to verify the nodes at the end.
        prepare_rebuild: Only for a rebuild from backups. It is called with the reachable nodes before any role.
        consent: The user's permission to replace services that are in use.
        to_remove: Nodes that are no longer in the topology. They are removed after the others have taken over.
        full: Whether to apply every role, even those whose inputs have not changed since the last run.
        may_delete: Whether a stopped lab node that cannot be started again may be re-created, which deletes its
            data.
    """
    workspace = run.workspace
    make_secrets(run)
    if workspace.topology.is_lab or LAB in only:  # start_nodes refuses a cluster that is not a lab
        with run.stage(LAB, TITLES[LAB]):
            start_nodes(workspace, lambda node, text: run.emit(Step(LAB, text, node)), may_delete=may_delete)
    outcome = Outcome()
    if verifying:
        load()
    reachable = contact_all(run, outcome, nodes)
    if lab_alone(only):
        return outcome
    stages = stages_for(set(workspace.render().groups()), tuple(only), workspace.stages)
    with_sites = "sites" in {stage.name for stage in stages}
    if with_sites:
        finish_copies(run, reachable)
    found = inspect(run, reachable, [stage.name for stage in stages])
    replace_services(run, found.replaced, consent)
    if "ntp" in {stage.name for stage in stages} and (warning := free_running(workspace.topology)):
        run.emit(Step("ntp", warning, keep=True))
    is_rebuild = prepare_rebuild is not None
    if prepare_rebuild:
        prepare_rebuild(run, reachable)
    inventory = workspace.render()
    work = work_of(run, inventory, found.states, full=full or is_rebuild)
    outcome.converged = apply(run, work, stages, reachable, debug=debug)
    if outcome.converged.stopped:
        forget(run, with_user_playbooks(work, stages, reachable))
        return outcome
    if "database" in {stage.name for stage in stages} - {task.stage for task in outcome.converged.failures}:
        data_machines.remember(workspace, reachable)
    if "load_balancer" in {stage.name for stage in stages} and order_due(run):
        outcome.converged = install_certificates(run, outcome.converged, reachable)
        if outcome.converged.stopped:
            return outcome
    if with_sites and not outcome.converged.failed and not is_rebuild:  # a rebuild restores the data first
        fill_empty_sites(run, reachable)
    if "shares" in {stage.name for stage in stages} and not outcome.converged.failed:
        wait_for_shares(workspace, reachable)
    if "ssh_trust" in {stage.name for stage in stages}:
        contact.trust_authority(workspace, ssh_authority_of(workspace).publics("host"))
    if not only or "backup" in {stage.name for stage in stages}:
        keep_own_files(run, reachable)
    # Ansible ends a playbook if it loses all nodes of one play, so other nodes may lack roles too.
    lost_nodes = outcome.converged.unreachable
    if not lost_nodes:
        remove(run, to_remove)
    else:
        postpone_removal(run, to_remove)
    if verifying:
        some = reachable if len(reachable) < len(inventory.hosts) else ()
        roles = to_verify(stages, outcome.converged, set(inventory.groups()), everything=not only)
        if roles is not None:
            outcome.verified = verify_run(run, some, roles)
    if outcome.converged.failed or lost_nodes or (outcome.verified and not outcome.verified.ok):
        forget(run, [name for name in reachable if name not in lost_nodes])
    else:
        record(run, work, stages, reachable, changed=outcome.converged.changed > 0)
    return outcome


def with_user_playbooks(work: Work, stages: Sequence[Stage], nodes: Sequence[str]) -> list[str]:
    """Return the nodes on which a playbook of the user was due. A node's state does not show what it changed."""
    playbooks = {stage.name for stage in stages if stage.file is not None}
    return [host.name for host in work.inventory.hosts if host.name in nodes and playbooks & set(host.groups)]


def apply(
    run: Run,
    work: Work,
    stages: Sequence[Stage],
    nodes: Sequence[str],
    *,
    note: Listener | None = None,
    check: bool = False,
    debug: bool = False,
) -> Converged:
    """Apply the required roles on these nodes.

    Args:
        note: An additional listener for the events of the run.
        check: Whether to report what would change, without changing it.
    """
    for name, known in work.known.items():
        if known.why:
            run.emit(Step(EXISTING, f"applying all roles: {known.why}", name))
    due = work.stages(stages, nodes)
    skip(run, [stage for stage in stages if stage not in due])
    if not due:
        return Converged()
    emit = fan_out(run.emit, note) if note else run.emit
    return converge_in_order(run, work.inventory, due, nodes, emit, check=check, debug=debug)


def replace_services(run: Run, replaced: Sequence[Replaced], consent: Consent) -> None:
    """Report services in use that will be replaced. Raises ServicesInUseError if the user did not consent."""
    require(consent, replaced)
    for each in replaced:
        run.emit(Step(EXISTING, each.consequence, each.node, keep=True))
    remember(run.workspace, replaced)


def to_verify(
    stages: Sequence[Stage], converged: Converged, groups: set[str], *, everything: bool
) -> Sequence[str] | None:
    """Return the roles to verify. Roles of failed stages are left out.

    Return an empty sequence to verify all roles, and None to skip the verification.

    Args:
        groups: The roles that the cluster uses.
        everything: Whether all stages were run.
    """
    failed = {task.stage for task in converged.failures}
    if everything and not failed:
        return ()
    roles = [role for each in stages if each.name not in failed for role in each.roles if role in groups]
    return roles if roles or not failed else None


def keep_own_files(run: Run, reachable: Sequence[str]) -> None:
    """Back up the topology, secrets and keys to the reachable nodes that should keep them.

    If a new version was stored, the copies on all other nodes are deleted.
    """
    workspace = run.workspace
    wanted = all_copy_nodes(workspace.topology)
    hosts = [host for host in workspace.inventory.hosts if host.name in reachable]
    stored = [host for host in hosts if host.name in wanted]
    changed = own_files.back_up_in_stage(run, stored) if stored else not wanted and not workspace.topology.is_lab
    if changed:
        copies.remove(host for host in hosts if host.name not in extra_copy_nodes(workspace.topology))


def install_certificates(run: Run, before: Converged, reachable: Sequence[str]) -> Converged:
    """Install new certificates for the services that use them. Return the result combined with `before`."""
    inventory = run.workspace.render()
    stages = stages_for(set(inventory.groups()), WITH_CERTIFICATES)
    done = converge(inventory, stages, run.folder.path, run.emit, limit=reachable, redact=run.redact)
    return joined(before, done)


def make_secrets(run: Run) -> None:
    """Create missing secrets before anything is changed."""
    workspace = run.workspace
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    secrets.ensure_all({known.name: known.make for known in needed_secrets(workspace.topology)})
    refuse_missing_secrets(workspace)
    refuse_variables_of_roles(workspace.topology, workspace.paths)
    prepare_certificates(workspace)
    run.learn_secrets()


def contact_all(run: Run, outcome: Outcome, nodes: Sequence[str]) -> list[str]:
    """Contact the nodes, and return those that answer.

    Raises ClusterError if a host key changed or no node answers.
    """
    with run.stage(CONTACT, TITLES[CONTACT]):
        contacts = run.call_nodes()
        for row in contacts.values():
            if row.first and row.pinned and not run.workspace.topology.is_lab:
                run.emit(Step(CONTACT, f"first contact, host key stored: {row.pinned}", row.node, keep=True))
        if run.workspace.inventory.group("certificates") and (
            warning := tls_authority_of(run.workspace).root_warning()
        ):
            run.emit(Step(CONTACT, warning, keep=True))
        contact.refuse_changed(contacts)
        wanted = {name: row for name, row in contacts.items() if not nodes or name in nodes}
        outcome.unreachable = contact.unusable_nodes(wanted)
        reachable = [name for name, row in wanted.items() if row.verdict == "ok"]
        if not reachable:
            raise no_usable_node(outcome.unreachable)
    return reachable


def no_usable_node(errors: Sequence[ClusterError]) -> ClusterError:
    """Return the error for a run without a usable node: the first node's error, with the number of nodes."""
    first = errors[0]
    others = f" ({len(errors)} nodes in total, none is usable)" if len(errors) > 1 else ""
    return ClusterError(first.what + others, why=first.why, hint=first.hint, code=Exit.UNREACHABLE)


def verify_run(run: Run, nodes: Sequence[str] = (), roles: Sequence[str] = ()) -> Verified:
    """Run the verification as a stage. The results are also in junit.xml in the run's directory."""
    with run.stage(VERIFY, TITLES[VERIFY]):
        junit = run.folder.path / "junit.xml"
        return verify(run.workspace, run.emit, nodes=nodes, roles=roles, junit=junit, redact=run.redact)
