"""Apply a topology for `cluster up` and `cluster node`: show progress, and ask before replacing services."""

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
    """What to apply, and how to show it.

    Attributes:
        nodes: The nodes to apply the topology to; empty for all.
        only: The stages to run; empty for all.
        to_remove: The lab nodes whose containers are deleted.
        removed: The nodes that the command removed from the topology. They are recorded in the history.
        may_delete: Whether to re-create a stopped lab node if it cannot be started again. Its data is then lost.
        may_ask: Whether the user may be asked questions.
    """

    nodes: Sequence[str] = ()
    only: Sequence[str] = ()
    verifying: bool = True
    to_remove: Sequence[str] = ()
    removed: Sequence[str] = ()
    may_delete: bool = False
    full: bool = False
    plain: bool = False
    detail: Detail = None
    debug: bool = False
    may_ask: bool = True


def apply(workspace: Workspace, consent: Consent, request: Request) -> tuple[RunDir, Outcome]:
    """Apply the topology, and return the directory of the run with its outcome."""
    from cluster_cli.commands.show.removed_nodes import run_with_deletion
    from cluster_cli.commands.show.replaced import run_with_consent
    from cluster_cli.operations.up import lab_alone, planned, up
    from cluster_cli.operations.upgrade import progress
    from cluster_cli.render.playbooks import with_playbooks
    from cluster_cli.render.stages import selected_stages
    from cluster_cli.runs.run import recorded
    from cluster_cli.services.backup.own_files import extra_copy_nodes

    inventory = with_playbooks(workspace.render(), workspace.topology)
    stages = selected_stages(set(inventory.groups()), request.only, workspace.stages)
    verifying = request.verifying and not lab_alone(request.only)
    copies = bool(extra_copy_nodes(workspace.topology)) and not request.only
    names = planned(stages, lab=workspace.topology.is_lab, verifying=verifying, copies=copies)
    groups = {stage.name: [h.name for role in stage.roles for h in inventory.group(role)] for stage in stages}
    arguments: dict[str, object] = {"nodes": request.nodes, "only": request.only, "verify": verifying}
    if request.removed:
        arguments["removed"] = request.removed

    def converge(consent: Consent, may_delete: bool) -> tuple[RunDir, Outcome]:
        with recorded(
            workspace,
            "up",
            names,
            arguments=arguments,
            stage_nodes=groups,
            plain=request.plain,
            detail=request.detail,
        ) as run:
            outcome = up(
                run,
                only=request.only,
                nodes=request.nodes,
                verifying=verifying,
                debug=request.debug,
                consent=consent,
                to_remove=request.to_remove,
                full=request.full,
                may_delete=may_delete,
            )
            run.code = outcome.code
            if verifying and outcome.code == 0 and not (request.only or request.nodes):
                progress.clear(workspace)
        return run.folder, outcome

    def run(may_delete: bool) -> tuple[RunDir, Outcome]:
        return run_with_consent(lambda consent: converge(consent, may_delete), consent, may_ask=request.may_ask)

    return run_with_deletion(run, agreed=request.may_delete, may_ask=request.may_ask)
