"""The steps of `cluster node remove`: hand over the node's services, uninstall them, and edit the topology."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict
from functools import partial, reduce

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.node_changes import Options, Result, apply_topology, finish, show_difference
from cluster_cli.commands.node_traffic import give_addresses_away
from cluster_cli.commands.show.run import show_errors
from cluster_cli.commands.show.undone import show_undone
from cluster_cli.operations.down import remove_from_machines
from cluster_cli.operations.nodes_in_use import (
    refuse_backup_nodes,
    refuse_writers,
    removed_before,
    silent_machines,
)
from cluster_cli.operations.topology_change import Refusal, change
from cluster_cli.operations.up import CONTACT
from cluster_cli.operations.upgrade.losses import losses
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.node_edits.removing import remove, remove_references, remove_services
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.outcome import errors
from cluster_cli.runs.run import recorded
from cluster_cli.topology.by_node import databases
from cluster_cli.topology.model import Topology

STAGE = "remove"


def remove_nodes(nodes: Sequence[str], options: Options) -> int:
    """Remove nodes from the topology and from the cluster. Return the exit code."""
    workspace, result = Workspace.open(options.cluster), Result("remove", nodes)
    if not set(nodes) & set(workspace.topology.nodes) and removed_before(workspace, nodes):
        return continue_removal(workspace, nodes, options, result)
    refuse(workspace, nodes, options)
    changed = change(workspace, nodes, lambda text: reduce(remove, nodes, text), refusal(workspace, nodes))
    show_difference(changed, options, result)
    if options.dry:
        return finish_removal(workspace, options, result)
    if not options.applying:
        write(options, nodes)
        return finish_removal(workspace, options, result)
    lab = workspace.topology.is_lab
    silent = {} if lab else silent_machines(workspace, nodes)
    lost = [what for node in nodes for what in losses(workspace.topology, node)] if lab else []
    confirm_name(" ".join(nodes), consequence(silent, lost, lab=lab), options.yes)
    result.remaining = {node: workspace.host(node).units for node in silent}
    give_addresses_away(workspace, nodes, options)
    if not has_to_retire(workspace.topology, nodes) or retire(workspace, nodes, silent, options, result):
        write(options, nodes)
        apply_topology(options, result, removed=nodes)
    return finish_removal(workspace, options, result)


def continue_removal(workspace: Workspace, nodes: Sequence[str], options: Options, result: Result) -> int:
    """Apply a topology from which an earlier command removed the nodes. Return the exit code."""
    if options.applying and not options.dry:
        confirm_name(" ".join(nodes), consequence({}, (), lab=workspace.topology.is_lab), options.yes)
        apply_topology(options, result, removed=nodes)
    return finish_removal(workspace, options, result)


def finish_removal(workspace: Workspace, options: Options, result: Result) -> int:
    """Print the result, and how to add the nodes again. Return the exit code."""
    show_remaining(result)
    again = "restore the lines above in the file, then: cluster up"
    label = "to add it again, without its data" if options.applying else "to undo it"
    return finish(workspace, options, result, again, undo_label=label)


def refuse(workspace: Workspace, nodes: Sequence[str], options: Options) -> None:
    """Raise ClusterError if the nodes do not exist, are still needed, or are all the nodes of the cluster."""
    for node in nodes:
        workspace.host(node)
    if set(nodes) >= set(workspace.topology.nodes):
        what = "these are all nodes of the cluster"
        raise ClusterError(what, hint=f"cluster down {short_path(workspace)}", code=Exit.USAGE)
    if options.applying:
        refuse_writers(workspace, nodes, removing=True)
        refuse_backup_nodes(workspace, nodes)


def refusal(workspace: Workspace, nodes: Sequence[str]) -> Refusal:
    """Return the message and hint to use if the topology would not be valid without the nodes."""
    members = [group for group in cluster_of(workspace.topology).members() if group.instead]
    hints = (group.instead.format(node=node) for group in members for node in nodes if node in group.nodes)
    hint = next(hints, f"add another node first: cluster node add NAME --like {nodes[0]}")
    return Refusal(f"{' and '.join(nodes)} cannot be removed", hint)


def consequence(silent: Mapping[str, str], lost: Sequence[str], *, lab: bool) -> str:
    """Return what the removal does, for the confirmation prompt.

    Args:
        silent: The machines that do not answer, each with the reason.
        lost: Descriptions of the data that no other node has.
    """
    if lab:
        return f"this deletes the nodes with their data{'; lost: ' if lost else ''}{', '.join(lost)}"
    left = "".join(f"; {node} does not answer ({why}), and is left as it is" for node, why in silent.items())
    return f"this stops the services and removes what was installed{left}"


def write(options: Options, nodes: Sequence[str]) -> None:
    """Write the topology without the nodes."""
    workspace = Workspace.open(options.cluster)
    present = [node for node in nodes if node in workspace.topology.nodes]
    changed = change(workspace, nodes, lambda text: reduce(remove, present, text), refusal(workspace, nodes))
    changed.write(workspace.paths.lock)


def has_to_retire(topology: Topology, nodes: Sequence[str]) -> bool:
    """Return whether the nodes must hand over their services before they are removed from the topology.

    Existing machines always must. A lab node must do so only if one of its services sets `leaves_first`.
    """
    members = cluster_of(topology).members()
    return not topology.is_lab or any(group.leaves_first and {*nodes} & {*group.nodes} for group in members)


def retire(
    workspace: Workspace, nodes: Sequence[str], silent: Collection[str], options: Options, result: Result
) -> bool:
    """Take the nodes out of their services, and uninstall existing machines. Return whether that succeeded.

    The load balancers are changed first, so that clients notice nothing.

    Args:
        silent: The machines that do not answer. They are only removed from the topology.
    """
    answering = [node for node in nodes if node not in silent]

    def without_services(text: str) -> str:
        for node in answering:
            text = remove_services(text, node, tuple(databases(workspace.topology).get(node, ())))
        return reduce(remove, silent, text)

    steps = [("load_balancer",), ()] if is_server(workspace.topology, answering) else [()]
    for edit in (*early_departures(workspace.topology, answering), without_services):
        changed = change(Workspace.open(options.cluster), nodes, edit, refusal(workspace, nodes))
        if changed.difference:
            changed.write(workspace.paths.lock)
        for only in steps if answering else ():
            if apply_topology(options, result, only=only, last=False).converged.stopped:
                return False
    return not answering or workspace.topology.is_lab or uninstall(answering, options, result)


def early_departures(topology: Topology, nodes: Sequence[str]) -> list[Callable[[str], str]]:
    """Return the edits that take all nodes but the last out of the services that nodes leave one at a time.

    Each edit must be applied before the next one. An edit changes nothing if an interrupted command has made it.
    """
    members = cluster_of(topology).members()
    paths = [group.leave_in_turn for group in members if group.leave_in_turn and {*nodes} & {*group.nodes}]

    def without(node: str, text: str) -> str:
        for path in paths:
            text = remove_references(text, node, below=path)
        return text

    return [partial(without, node) for node in nodes[:-1]] if paths else []


def is_server(topology: Topology, nodes: Sequence[str]) -> bool:
    """Return whether a load balancer sends requests to one of the nodes."""
    return any(group.balanced and {*nodes} & {*group.nodes} for group in cluster_of(topology).members())


def uninstall(nodes: Sequence[str], options: Options, result: Result) -> bool:
    """Remove from machines what `cluster down` would remove. Return whether that succeeded."""
    workspace = Workspace.open(options.cluster)
    with recorded(
        workspace, "node-remove", [CONTACT, STAGE], arguments={"nodes": nodes}, plain=options.plain
    ) as run:
        outcome, undone = remove_from_machines(run, nodes)
        run.code = outcome.code
    result.uninstalled += map(asdict, undone)
    for each in () if options.as_json else undone:
        show_undone(each)
    show_errors(errors(outcome, run.folder, short_path(workspace)))
    result.code = outcome.code
    return outcome.code == Exit.OK


def show_remaining(result: Result) -> None:
    """Print what remains on machines that did not answer."""
    for node, units in result.remaining.items():
        again = " It would claim its virtual IPs again." if "keepalived" in units else ""
        name = f"The old machine of {node}" if result.verb == "replace" else node
        click.echo(
            f"{name} did not answer, so nothing was removed from it. It still has: {', '.join(units)}.", err=True
        )
        click.echo(f"  Power it off, and reinstall it before it returns to the network.{again}", err=True)
