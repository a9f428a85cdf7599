"""Remove nodes for `cluster node remove`: hand over their services, uninstall, and edit the topology."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, dataclass
from functools import partial, reduce

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations import down
from cluster_cli.operations.nodes_in_use import (
    refuse_backup_nodes,
    refuse_primaries,
    unreachable_machines,
    were_removed_earlier,
)
from cluster_cli.operations.rolling.changes import Options, Result, apply_topology, name_to_type, report_diff
from cluster_cli.operations.rolling.traffic import drain_before_removal, evacuate
from cluster_cli.operations.topology_change import Refusal, prepare_change
from cluster_cli.operations.upgrade.losses import data_only_on_node
from cluster_cli.operations.upgrade.safety import add_node_hint
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.node_edits.removing import remove, remove_references, remove_services
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.topology.by_node import databases
from cluster_cli.topology.model import Topology


@dataclass(frozen=True, kw_only=True)
class Removal(Options):
    """The request to remove nodes."""

    nodes: Sequence[str]


def remove_nodes(request: Removal) -> Result:
    """Remove nodes from the topology and from the cluster."""
    workspace, nodes, result = Workspace.open(request.cluster), request.nodes, Result("remove", request.nodes)
    if not set(nodes) & set(workspace.topology.nodes) and were_removed_earlier(workspace, nodes):
        continue_removal(workspace, nodes, request, result)
    else:
        start_removal(workspace, nodes, request, result)
    report_remaining(result)
    return result


def start_removal(workspace: Workspace, nodes: Sequence[str], options: Options, result: Result) -> None:
    """Remove nodes that are still in the topology file."""
    refuse_unsafe_removal(workspace, nodes, options)
    changed = prepare_change(
        workspace, nodes, lambda text: reduce(remove, nodes, text), removal_refusal(workspace, nodes)
    )
    report_diff(changed, result)
    if options.dry:
        return
    if not options.applying:
        write_without_nodes(options, nodes)
        return
    deleting = workspace.topology.traits.creates_nodes
    unreachable = {} if deleting else unreachable_machines(workspace, nodes)
    lost = [loss for node in nodes for loss in data_only_on_node(workspace.topology, node)] if deleting else []
    confirm_name(
        name_to_type(workspace, nodes), describe_removal(unreachable, lost, deleting=deleting), options.yes
    )
    result.remaining = {node: workspace.host(node).units for node in unreachable}
    drain_before_removal(workspace, nodes, options)
    evacuate(workspace, nodes, options)
    if not needs_handover(workspace.topology, nodes) or retire_nodes(
        workspace, nodes, unreachable, options, result
    ):
        write_without_nodes(options, nodes)
        apply_topology(options, result, removed=nodes)


def continue_removal(workspace: Workspace, nodes: Sequence[str], options: Options, result: Result) -> None:
    """Finish the removal of nodes that an earlier command already deleted from the topology file.

    The remaining step is to apply the topology.
    """
    if options.applying and not options.dry:
        deleting = workspace.topology.traits.creates_nodes
        confirm_name(name_to_type(workspace, nodes), describe_removal({}, (), deleting=deleting), options.yes)
        apply_topology(options, result, removed=nodes)


def refuse_unsafe_removal(workspace: Workspace, nodes: Sequence[str], options: Options) -> None:
    """Raise ClusterError if the nodes do not exist, are still needed, or are all the nodes of the cluster."""
    for node in nodes:
        workspace.host(node)
    if set(nodes) >= set(workspace.topology.nodes):
        message = "this would remove every node of the cluster"
        raise ClusterError(
            message, hint=f"to remove the cluster, run: cluster down {short_path(workspace)}", code=Exit.USAGE
        )
    if options.applying:
        confirm_secrets(workspace)
        refuse_primaries(workspace, nodes, removing=True)
        refuse_backup_nodes(workspace, nodes)


def removal_refusal(workspace: Workspace, nodes: Sequence[str]) -> Refusal:
    """Return the message and hint to use if the topology would not be valid without the nodes."""
    members = [group for group in cluster_of(workspace.topology).members() if group.removal_hint]
    hints = (group.removal_hint.format(node=node) for group in members for node in nodes if node in group.nodes)
    hint = next(hints, add_node_hint(workspace.topology, nodes[0]))
    return Refusal(f"{' and '.join(nodes)} cannot be removed", hint)


def describe_removal(unreachable: Mapping[str, str], lost: Sequence[str], *, deleting: bool) -> str:
    """Describe the effect of the removal for the confirmation prompt.

    Args:
        unreachable: The machines that do not respond, each with the reason.
        lost: Descriptions of the data that no other node has.
    """
    if deleting:
        return f"this deletes the nodes with their data{'; you will lose: ' if lost else ''}{', '.join(lost)}"
    notes = "".join(
        f"; {node} does not answer ({reason}) and will not be changed" for node, reason in unreachable.items()
    )
    return f"this stops the services and removes what was installed{notes}"


def write_without_nodes(options: Options, nodes: Sequence[str]) -> None:
    """Write the topology without the nodes."""
    workspace = Workspace.open(options.cluster)
    present = [node for node in nodes if node in workspace.topology.nodes]
    changed = prepare_change(
        workspace, nodes, lambda text: reduce(remove, present, text), removal_refusal(workspace, nodes)
    )
    changed.write(workspace.paths.lock)


def needs_handover(topology: Topology, nodes: Sequence[str]) -> bool:
    """Return whether the nodes must hand over their services before they are removed from the topology.

    In production, a handover is always needed. For disposable nodes, it is needed only if one of their services
    sets `leaves_first`. A node must leave such a service before it is deleted.
    """
    members = cluster_of(topology).members()
    leaves_first = any(group.leaves_first and {*nodes} & {*group.nodes} for group in members)
    return leaves_first or not topology.traits.disposable


def retire_nodes(
    workspace: Workspace, nodes: Sequence[str], unreachable: Collection[str], options: Options, result: Result
) -> bool:
    """Take the nodes out of their services, and uninstall the cluster from existing machines.

    The load balancers are changed first, so that clients notice nothing. Return whether all steps succeeded.

    Args:
        unreachable: The machines that do not respond. They are only removed from the topology.
    """
    reachable = [node for node in nodes if node not in unreachable]

    def without_services(text: str) -> str:
        for node in reachable:
            text = remove_services(text, node, tuple(databases(workspace.topology).get(node, ())))
        return reduce(remove, unreachable, text)

    steps = [("load_balancer",), ()] if has_backend_server(workspace.topology, reachable) else [()]
    for edit in (*stepwise_removal_edits(workspace.topology, reachable), without_services):
        changed = prepare_change(Workspace.open(options.cluster), nodes, edit, removal_refusal(workspace, nodes))
        if changed.diff:
            changed.write(workspace.paths.lock)
        for only in steps if reachable else ():
            if apply_topology(options, result, only=only, is_last=False).converged.stopped:
                return False
    return not reachable or workspace.topology.traits.creates_nodes or uninstall(reachable, options, result)


def stepwise_removal_edits(topology: Topology, nodes: Sequence[str]) -> list[Callable[[str], str]]:
    """Return the topology edits for services that can lose only one node at a time.

    Each edit takes one node out of those services. The last node gets no edit here, because the caller removes
    that node itself. Each edit must be applied to the cluster before the next edit is made. It is safe to repeat
    an edit after an interrupted command: the repeated edit changes nothing.
    """
    members = cluster_of(topology).members()
    paths = [group.leave_in_turn for group in members if group.leave_in_turn and {*nodes} & {*group.nodes}]

    def remove_node(node: str, text: str) -> str:
        for path in paths:
            text = remove_references(text, node, below=path)
        return text

    return [partial(remove_node, node) for node in nodes[:-1]] if paths else []


def has_backend_server(topology: Topology, nodes: Sequence[str]) -> bool:
    """Return whether a load balancer sends requests to one of the nodes."""
    return any(group.balanced and {*nodes} & {*group.nodes} for group in cluster_of(topology).members())


def uninstall(nodes: Sequence[str], options: Options, result: Result) -> bool:
    """Uninstall the cluster from the nodes' machines, as `cluster down` does. Return whether that succeeded."""
    result.code, undone = down.uninstall(Workspace.open(options.cluster), nodes)
    result.uninstalled += map(asdict, undone)
    return result.code == Exit.OK


def report_remaining(result: Result) -> None:
    """Report the services that remain on unreachable machines."""
    for node, units in result.remaining.items():
        warning = " Otherwise it will claim its virtual IPs again." if "keepalived" in units else ""
        name = f"The old machine of {node}" if result.verb == "replace" else node
        tell(f"{name} did not answer, so nothing was removed from it. It still has: {', '.join(units)}.")
        tell(f"  Power it off, and reinstall it before it returns to the network.{warning}")
        tell("  Its certificates stay valid. If it may be in other hands, see docs/how-to/certificates.md.")
