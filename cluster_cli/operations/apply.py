"""Apply a topology for `cluster up` and `cluster node`. Ask before anything is replaced, lost or deleted."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from cluster_cli.base.caller import Question, ask_consent, current_caller, tell
from cluster_cli.base.counts import count
from cluster_cli.base.events import Detail, RunSummary
from cluster_cli.operations.existing import data_machines, disks, start_empty
from cluster_cli.operations.existing.consent import Consent, ServicesInUseError, ask_to_replace
from cluster_cli.operations.existing.losses import LossesError, ask_to_accept
from cluster_cli.operations.rehearsal.applied import store_applied
from cluster_cli.operations.removed_nodes import removed_nodes
from cluster_cli.operations.topology_change import write_addresses
from cluster_cli.operations.up import only_creates_nodes, planned_stage_names, up
from cluster_cli.operations.upgrade import progress
from cluster_cli.providers.interface import NewAddressesError, NodesWithDataError
from cluster_cli.render.playbooks import with_playbooks
from cluster_cli.render.stages import selected_stages
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.outcome import Outcome, report_outcome
from cluster_cli.runs.run import record_run
from cluster_cli.services.backup.own_files import extra_copy_nodes


@dataclass(frozen=True)
class Request:
    """The options that select what to apply and how to show the progress.

    Attributes:
        nodes: The nodes to apply the topology to; empty for all.
        only: The stages (the steps of `cluster up`) to run; empty for all.
        to_remove: The nodes whose machines the run must delete.
        removed: The nodes that the command removed from the topology. `cluster history` records their names.
        may_delete: Whether nodes may be deleted with their data without asking: nodes that are no longer in
            the topology, and stopped nodes that cannot start again.
        may_delete_disposable: The same, but only if the nodes are disposable.
        replace_services: Whether services that are in use may be replaced without asking.
        start_empty: The databases and other stores that may start without data on new machines.
        erase_disks: The disks that may be erased, each as NODE:DEVICE.
        accept_losses: The names of the losses of data or work that need no question.
        is_rolling: Whether the run is a step of a change of one node at a time.
        variables: Further variables of all roles, for this run.
    """

    nodes: Sequence[str] = ()
    only: Sequence[str] = ()
    verify: bool = True
    to_remove: Sequence[str] = ()
    removed: Sequence[str] = ()
    may_delete: bool = False
    may_delete_disposable: bool = False
    replace_services: bool = False
    start_empty: Sequence[str] = ()
    erase_disks: Sequence[str] = ()
    accept_losses: Sequence[str] = ()
    is_rolling: bool = False
    variables: Mapping[str, object] = field(default_factory=dict)
    full: bool = False
    detail: Detail = None
    debug: bool = False


def bring_up(cluster: Path, request: Request) -> RunSummary:
    """Make a cluster match its topology file, and write a report."""
    workspace = Workspace.open(cluster)
    for name in request.nodes:
        workspace.host(name)
    disks.refuse_unknown_names(workspace.topology, request.erase_disks)
    if request.start_empty:
        names = start_empty.expand_names(workspace.topology, request.start_empty)
        data_machines.forget_databases(workspace, names)
        others = [name for name in names if name not in workspace.topology.databases]
        request = replace(request, start_empty=names, variables={"cluster_start_empty": others} if others else {})
    if request.may_delete_disposable and workspace.topology.traits.disposable:
        request = replace(request, may_delete=True)
    folder, outcome = apply(workspace, replace(request, to_remove=nodes_to_remove(workspace, request)))
    return report_outcome(with_new_addresses(workspace), folder, outcome)


def with_new_addresses(workspace: Workspace) -> Workspace:
    """Return the workspace after a run, which may have written the addresses of new machines into the topology."""
    return Workspace.open(workspace.paths.topology) if workspace.topology.traits.section else workspace


def nodes_to_remove(workspace: Workspace, request: Request) -> list[str]:
    """Return the nodes that `up` should remove. The list is empty unless the user consents."""
    names = removed_nodes(workspace)
    if not names or request.may_delete:
        return names
    tell(f"nodes that are no longer in the topology: {', '.join(names)}")
    is_whole_cluster = not (request.nodes or request.only)
    if is_whole_cluster and may_destroy(workspace, f"Remove {count(len(names), 'node')}, including all data?"):
        return names
    tell(f"these nodes were kept; to remove them: cluster up {short_path(workspace)} --remove-nodes")
    return []


def may_destroy(workspace: Workspace, question: str, *details: str) -> bool:
    """Ask whether nodes may be destroyed. Unless they are disposable, the user must type the cluster's name."""
    if workspace.topology.traits.disposable:
        return bool(ask_consent(question, *details))
    tell(*details)
    name = workspace.topology.name
    return current_caller().ask(Question("name", f"{question} Type {name} to continue")) == name


def apply(workspace: Workspace, request: Request) -> tuple[RunDir, Outcome]:
    """Apply the topology, and return the run's directory and outcome.

    If a run needs consent, it ends, and a new run starts after the answer. So no lock is held during a question.
    """
    try:
        return apply_with_consent(workspace, request)
    except NodesWithDataError as error:
        reason = f"stopped nodes that cannot restart and must be re-created: {error.where}\n  {error.why}"
        if not may_destroy(workspace, "Delete these nodes and all their data, and create new nodes?", reason):
            raise
        return apply_with_consent(workspace, replace(request, may_delete=True))


def apply_with_consent(workspace: Workspace, request: Request) -> tuple[RunDir, Outcome]:
    """Apply the topology. If that would lose data or work, or replace services in use, ask the user first."""
    consent = Consent(
        request.replace_services,
        disks=request.erase_disks,
        losses=request.accept_losses,
        start_empty=request.start_empty,
    )
    try:
        return run_up(workspace, request, consent)
    except LossesError as error:
        accepted = [*request.accept_losses, *ask_to_accept(error)]
        return apply_with_consent(workspace, replace(request, accept_losses=accepted))
    except NewAddressesError as error:
        return apply_with_consent(write_addresses(workspace, error.addresses), request)
    except ServicesInUseError as error:
        return run_up(workspace, request, replace(consent, shown=ask_to_replace(error).shown))


def run_up(workspace: Workspace, request: Request, consent: Consent) -> tuple[RunDir, Outcome]:
    """Apply the topology in one recorded run."""
    inventory = with_playbooks(workspace.render(), workspace.topology)
    stages = selected_stages(set(inventory.groups()), request.only, workspace.stages)
    verify = request.verify and not only_creates_nodes(request.only)
    has_extra_copies = bool(extra_copy_nodes(workspace.topology)) and not request.only
    stage_names = planned_stage_names(
        stages,
        lab=workspace.topology.traits.creates_nodes,
        verifying=verify,
        has_copies=has_extra_copies,
        has_bundle=bool(workspace.topology.system.bundle),
    )
    stage_nodes = {stage.name: [h.name for role in stage.roles for h in inventory.group(role)] for stage in stages}
    arguments: dict[str, object] = {"nodes": request.nodes, "only": request.only, "verify": verify}
    if request.removed:
        arguments["removed"] = request.removed
    digest = workspace.sha256
    with record_run(
        workspace,
        "up",
        stage_names,
        arguments=arguments,
        stage_nodes=stage_nodes,
        detail=request.detail,
    ) as run:
        outcome = up(
            run,
            only=request.only,
            nodes=request.nodes,
            verifying=verify,
            debug=request.debug,
            consent=consent,
            to_remove=request.to_remove,
            full=request.full,
            may_delete=request.may_delete,
            is_rolling=request.is_rolling,
            variables=request.variables,
        )
        run.code = outcome.code
        if verify and outcome.code == 0 and not (request.only or request.nodes):
            progress.clear(workspace)
        if outcome.code == 0 and not (request.only or request.nodes) and digest == workspace.sha256:
            store_applied(workspace)
    return run.folder, outcome
