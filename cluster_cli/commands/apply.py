"""Apply a topology for `cluster up` and `cluster node`. Show the progress, and ask before replacing services."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from cluster_cli.operations.existing.consent import Consent
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.history.rundir import RunDir
    from cluster_cli.runs.outcome import Outcome
    from cluster_cli.runs.progress import Detail


@dataclass(frozen=True)
class Request:
    """The options that select what to apply and how to show the progress.

    Attributes:
        nodes: The nodes to apply the topology to; empty for all.
        only: The stages (the steps of `cluster up`) to run; empty for all.
        to_remove: The lab nodes whose containers the run must delete.
        removed: The nodes that the command removed from the topology. `cluster history` records their names.
        may_delete: Whether to re-create a stopped lab node that cannot start again. The node loses its data.
        may_ask: Whether the command may prompt the user.
    """

    nodes: Sequence[str] = ()
    only: Sequence[str] = ()
    verify: bool = True
    to_remove: Sequence[str] = ()
    removed: Sequence[str] = ()
    may_delete: bool = False
    full: bool = False
    plain: bool = False
    detail: Detail = None
    debug: bool = False
    may_ask: bool = True


def apply(workspace: Workspace, consent: Consent, request: Request) -> tuple[RunDir, Outcome]:
    """Apply the topology, and return the run's directory and outcome."""
    from cluster_cli.commands.show.removed_nodes import run_with_deletion_prompt
    from cluster_cli.commands.show.replaced import run_with_consent
    from cluster_cli.operations.up import is_lab_only, planned_stage_names, up
    from cluster_cli.operations.upgrade import progress
    from cluster_cli.render.playbooks import with_playbooks
    from cluster_cli.render.stages import selected_stages
    from cluster_cli.runs.run import record_run
    from cluster_cli.services.backup.own_files import extra_copy_nodes

    inventory = with_playbooks(workspace.render(), workspace.topology)
    stages = selected_stages(set(inventory.groups()), request.only, workspace.stages)
    verify = request.verify and not is_lab_only(request.only)
    has_extra_copies = bool(extra_copy_nodes(workspace.topology)) and not request.only
    stage_names = planned_stage_names(
        stages, lab=workspace.topology.traits.creates_nodes, verifying=verify, has_copies=has_extra_copies
    )
    stage_nodes = {stage.name: [h.name for role in stage.roles for h in inventory.group(role)] for stage in stages}
    arguments: dict[str, object] = {"nodes": request.nodes, "only": request.only, "verify": verify}
    if request.removed:
        arguments["removed"] = request.removed

    def converge(consent: Consent, may_delete: bool) -> tuple[RunDir, Outcome]:
        with record_run(
            workspace,
            "up",
            stage_names,
            arguments=arguments,
            stage_nodes=stage_nodes,
            plain=request.plain,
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
                may_delete=may_delete,
            )
            run.code = outcome.code
            if verify and outcome.code == 0 and not (request.only or request.nodes):
                progress.clear(workspace)
        return run.folder, outcome

    def run(may_delete: bool) -> tuple[RunDir, Outcome]:
        return run_with_consent(lambda consent: converge(consent, may_delete), consent, may_ask=request.may_ask)

    return run_with_deletion_prompt(run, agreed=request.may_delete, may_ask=request.may_ask)
