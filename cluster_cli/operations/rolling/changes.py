"""Perform the steps that all node changes share: edit the topology file, and apply the topology."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_cli.base.caller import emit, tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Notice, TopologyApplied, TopologyEdited
from cluster_cli.operations.apply import Request, apply, with_new_addresses
from cluster_cli.operations.removed_nodes import removed_nodes
from cluster_cli.operations.topology_change import TopologyChange
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.runs.outcome import Outcome, report_outcome

DRAINED = "drained"


@dataclass(frozen=True, kw_only=True)
class Options:
    """The part that all requests to change nodes have.

    Attributes:
        dry: Whether to only report what would be done.
        applying: Whether to apply the changed topology to the nodes; false with --no-apply.
        yes: Whether the user has agreed to everything in advance.
    """

    cluster: Path
    dry: bool = False
    applying: bool = True
    yes: bool = False
    debug: bool = False


@dataclass
class Result:
    """The result of a command. The fields form its JSON output (docs/reference/up-json.md).

    Attributes:
        difference: The changed lines of the topology file.
        up: The summary of the last run that applied the topology; None if nothing was applied.
        uninstalled: What was removed from each machine.
        remaining: For each node whose machine was unreachable, the services that are still installed there.
    """

    verb: str
    nodes: Sequence[str]
    difference: str = ""
    code: Exit = Exit.OK
    up: Mapping[str, Any] | None = None
    uninstalled: list[Mapping[str, Any]] = field(default_factory=list)
    remaining: dict[str, Sequence[str]] = field(default_factory=dict)


def name_to_type(workspace: Workspace, nodes: Sequence[str]) -> str:
    """Return what confirms the removal of machines: the cluster's name if production machines are destroyed."""
    traits = workspace.topology.traits
    return workspace.topology.name if traits.creates_nodes and not traits.disposable else " ".join(nodes)


def write_and_apply(workspace: Workspace, changed: TopologyChange, options: Options, result: Result) -> None:
    """Report the diff, write the file, and apply the topology.

    With --dry-run, stop after the diff. With --no-apply, stop after writing the file.
    """
    report_diff(changed, result)
    if options.dry:
        return
    if options.applying:
        confirm_secrets(workspace)
    if changed.diff:
        changed.write(workspace.paths.lock)
    if options.applying:
        apply_topology(options, result)


def report_diff(changed: TopologyChange, result: Result) -> None:
    """Report the changed lines of the topology file."""
    result.difference = changed.diff
    emit(TopologyEdited(changed.diff) if changed.diff else Notice(f"{changed.path.name} needs no change"))


def apply_topology(
    options: Options,
    result: Result,
    *,
    removed: Sequence[str] = (),
    only: Sequence[str] = (),
    is_last: bool = True,
    erase_disks: Sequence[str] = (),
    accept_losses: Sequence[str] = (),
) -> Outcome:
    """Apply the topology, and report the result.

    Args:
        removed: The nodes that this command removed from the topology.
        only: The stages (the steps of `cluster up`) to run; empty for all.
        is_last: Whether this is the final step of a command that applies the topology several times. The nodes
            are tested only after that step.
        erase_disks: The disks that may be erased, each as NODE:DEVICE.
        accept_losses: The fields or sections whose losses need no question.
    """
    workspace = Workspace.open(options.cluster)
    request = Request(
        only=only,
        verify=is_last,
        to_remove=[node for node in removed_nodes(workspace) if node in removed] if removed else (),
        removed=removed,
        erase_disks=erase_disks,
        accept_losses=accept_losses,
        debug=options.debug,
        replace_services=options.yes,
    )
    try:
        folder, outcome = apply(workspace, request)
    except ClusterError:
        tell(f"{workspace.paths.topology} was changed, but is not applied yet")
        raise
    summary = report_outcome(with_new_addresses(workspace), folder, outcome)
    emit(TopologyApplied(summary, is_last))
    result.code, result.up = outcome.code, summary.document
    return outcome
