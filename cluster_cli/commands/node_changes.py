"""Perform the steps of `cluster node`: edit the topology file, show the diff, and apply the topology."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.apply import Request, apply
from cluster_cli.commands.show.run import show_outcome
from cluster_cli.operations.existing.consent import Consent
from cluster_cli.operations.removed_nodes import removed_nodes
from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change
from cluster_cli.render.node_edits.adding import add
from cluster_cli.render.node_edits.references import find_references
from cluster_cli.render.workspace import Workspace, command_line, short_path
from cluster_cli.runs.history.journal import read
from cluster_cli.runs.outcome import Outcome, json_summary, write_report
from cluster_cli.runs.progress import Detail
from cluster_cli.topology.ranges import add_to_address

DRAINED = "drained"


@dataclass(frozen=True)
class Options:
    """The options that all `cluster node` commands have.

    Attributes:
        applying: Whether to apply the changed topology to the nodes; false with --no-apply.
    """

    cluster: Path
    dry: bool
    applying: bool
    yes: bool
    plain: bool
    output: str
    debug: bool

    @classmethod
    def from_context(cls, context: click.Context, options: Mapping[str, Any]) -> "Options":
        """Combine a command's own options with the global option --debug."""
        return cls(**options, debug=context.find_root().obj.debug)

    @property
    def as_json(self) -> bool:
        """Whether the user asked for JSON output."""
        return self.output == "json"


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


def add_nodes(nodes: Sequence[str], like: str | None, settings: Mapping[str, str], options: Options) -> int:
    """Add nodes to the cluster. Return the exit code.

    Args:
        like: An existing node whose services and settings the new nodes get.
        settings: The settings of the first new node, such as its address. Further nodes get the next addresses.
    """
    workspace = Workspace.open(options.cluster)
    if like:
        workspace.host(like)
    refuse_existing_nodes(workspace, nodes, settings)
    existing = workspace.topology.nodes
    has_auto_addresses = workspace.topology.is_lab and not all(node.address for node in existing.values())

    def edit_topology(text: str) -> str:
        template_node = like
        for number, node in enumerate(nodes if nodes[0] not in existing else ()):
            # Give each new node the next address. `add_to_address` returns all other settings unchanged.
            node_settings = {key: add_to_address(value, number) for key, value in settings.items()}
            at_end = has_auto_addresses and "address" not in node_settings
            text = add(text, node, template_node, node_settings, at_end=at_end)
            template_node = node if like else None
        return text

    hint = "use --address for an existing machine, or correct the problems listed above"
    changed = prepare_change(
        workspace, nodes, edit_topology, Refusal(f"{' and '.join(nodes)} cannot be added", hint)
    )
    for server in (
        reference for reference in find_references(changed.old, like or "") if reference.path[-1] == "node"
    ):
        entry = ".".join(map(str, server.path[:-1]))
        click.echo(f"the topology entry {entry} refers to {like}, and was not copied", err=True)
    result = Result("add", nodes)
    write_and_apply(workspace, changed, options, result)
    return show_result(workspace, options, result, undo=command_line(workspace, f"node remove {' '.join(nodes)}"))


def refuse_existing_nodes(workspace: Workspace, nodes: Sequence[str], settings: Mapping[str, str]) -> None:
    """Raise ClusterError if a name is already in use, unless the user is repeating an interrupted command."""
    existing = workspace.topology.nodes
    present = [node for node in nodes if node in existing]
    if present and (
        len(present) < len(nodes) or settings.get("address") not in (None, str(existing[nodes[0]].address))
    ):
        message = f"{present[0]} is already in {workspace.paths.topology}"
        raise ClusterError(message, hint="choose another name", code=Exit.USAGE)


def write_and_apply(workspace: Workspace, changed: TopologyChange, options: Options, result: Result) -> None:
    """Show the diff, write the file, and apply the topology.

    With --dry-run, stop after showing the diff. With --no-apply, stop after writing the file.
    """
    show_diff(changed, options, result)
    if options.dry:
        return
    if changed.diff:
        changed.write(workspace.paths.lock)
    if options.applying:
        apply_topology(options, result)


def show_diff(changed: TopologyChange, options: Options, result: Result) -> None:
    """Print the changed lines of the topology file."""
    result.difference = changed.diff
    if not options.as_json and changed.diff:
        click.echo(changed.diff)
    elif not changed.diff:
        click.echo(f"{changed.path.name} needs no change", err=True)


def apply_topology(
    options: Options,
    result: Result,
    *,
    removed: Sequence[str] = (),
    only: Sequence[str] = (),
    is_last: bool = True,
) -> Outcome:
    """Apply the topology, and show the result.

    Args:
        removed: The nodes that this command removed from the topology.
        only: The stages (the steps of `cluster up`) to run; empty for all.
        is_last: Whether this is the final step of a command that applies the topology several times. The nodes
            are tested only after that step.
    """
    workspace = Workspace.open(options.cluster)
    request = Request(
        only=only,
        verify=is_last,
        to_remove=[node for node in removed_nodes(workspace) if node in removed] if removed else (),
        removed=removed,
        plain=options.plain,
        debug=options.debug,
        may_ask=not options.as_json,
    )
    try:
        folder, outcome = apply(workspace, Consent(everything=options.yes), request)
    except ClusterError:
        click.echo(f"{workspace.paths.topology} was changed, but is not applied yet", err=True)
        raise
    report = write_report(workspace, folder)
    detail: Detail = None if is_last and not options.as_json else "quiet"
    show_outcome(workspace, folder, outcome, report, as_json=False, detail=detail)
    result.code, result.up = outcome.code, json_summary(outcome, list(read(folder.journal)), report)
    return outcome


def show_result(
    workspace: Workspace, options: Options, result: Result, undo: str, *, undo_label: str = "to undo it"
) -> int:
    """With JSON output, print the result. Otherwise, print the next step. Return the exit code."""
    if options.as_json:
        click.echo(json.dumps({"schema_version": 1, **asdict(result)}, indent=1))
    elif options.dry:
        click.echo("nothing was changed; next: the same command without --dry-run", err=True)
    elif result.code != Exit.OK:
        click.echo("the topology file was changed; next: fix the problem, and repeat the command", err=True)
    else:
        if not options.applying:
            click.echo(f"next: cluster up {short_path(workspace)}", err=True)
        click.echo(f"{undo_label}: {undo}", err=True)
    return int(result.code)
