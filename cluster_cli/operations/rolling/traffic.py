"""Drain a node (move its clients to other nodes) while the node is being upgraded or replaced.

The drained state is not written to the topology file, so the next `cluster up` undrains the node.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import reduce

from cluster_cli.base.caller import emit, tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import StepFailed
from cluster_cli.operations.apply import Request, apply
from cluster_cli.operations.nodes_in_use import refuse_undrainable
from cluster_cli.operations.rolling.changes import DRAINED, Options
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.topology_change import Refusal, prepare_change
from cluster_cli.operations.upgrade import progress
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.stages import stages_for
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.outcome import collect_errors

TRAFFIC_STAGES = ("load_balancer", "keepalived")
DRAIN_REFUSAL = Refusal("the node cannot be drained", "")  # never shown, because the error is caught


def open_drained_workspace(options: Options, serving: Collection[str] = ()) -> Workspace:
    """Open the workspace, and mark as drained every node whose upgrade or replacement is unfinished.

    Args:
        serving: The nodes that must keep serving clients, even though their change is unfinished.
    """
    drained = workspace = Workspace.open(options.cluster)
    nodes: list[str] = []
    for node in progress.unfinished_nodes(workspace):
        if node not in serving and (candidate := with_nodes_drained(workspace, [*nodes, node])):
            drained, nodes = candidate, [*nodes, node]
    return drained


def with_nodes_drained(workspace: Workspace, nodes: Sequence[str]) -> Workspace | None:
    """Return a copy of the workspace in which the nodes are marked as drained.

    Return None if the nodes cannot be drained. Also return None if the last node in `nodes` is already drained or
    serves no clients.
    """
    if workspace.topology.nodes[nodes[-1]].drained:
        return None
    try:
        refuse_undrainable(workspace.topology, nodes[-1:])
        changed = prepare_change(workspace, nodes, lambda text: reduce(mark_drained, nodes, text), DRAIN_REFUSAL)
    except ClusterError:
        return None
    return replace(workspace, topology=changed.topology)


def mark_drained(text: str, node: str) -> str:
    """Return the topology text with the node marked as drained."""
    return set_value(text, node, DRAINED, "true")


def drain_before_removal(workspace: Workspace, nodes: Sequence[str], options: Options) -> None:
    """Drain those of `nodes` that hold a virtual IP, or whose work must move before they leave their service."""
    groups = (
        group for group in cluster_of(workspace.topology).members() if group.drained_by and group.leaves_first
    )
    busy = {node for group in groups for node in group.nodes}
    if {*nodes} & {host.name for host in workspace.inventory.group("keepalived")}:
        addresses = gather(workspace.topology, workspace.inventory)["virtual_ips"].values()
        busy.update(node for row in addresses for node in row["holders"])
    to_drain = [node for node in nodes if node in busy and not workspace.topology.nodes[node].drained]
    if to_drain and (drained := with_nodes_drained(workspace, to_drain)):
        direct_traffic(drained, options)


def evacuate(workspace: Workspace, nodes: Sequence[str], options: Options) -> None:
    """Move the data of these nodes to the others. Raises ClusterError if that fails."""
    groups = (group for group in cluster_of(workspace.topology).members() if {*nodes} & {*group.nodes})
    if stages := [group.evacuated_by for group in groups if group.evacuated_by]:
        apply_unverified(workspace, options, stages, variables={"cluster_leaving_nodes": list(nodes)})


def direct_traffic(workspace: Workspace, options: Options, returning: Sequence[str] = ()) -> None:
    """Apply the workspace's topology to the nodes that place clients and work. Raises ClusterError if that fails.

    No other node is contacted. An unreachable load balancer continues with its old settings.

    Args:
        returning: The drained nodes that return soon with their data, which therefore need not move.
    """
    others = {group.drained_by for group in cluster_of(workspace.topology).members() if group.drained_by}
    if stages := stages_for(set(workspace.inventory.groups()), (*TRAFFIC_STAGES, *others)):
        roles = [role for stage in stages for role in stage.roles]
        nodes = dict.fromkeys(host.name for role in roles for host in workspace.inventory.group(role))
        variables = {"cluster_returning_nodes": list(returning)} if returning else {}
        apply_unverified(workspace, options, [stage.name for stage in stages], tuple(nodes), variables=variables)


def apply_unverified(
    workspace: Workspace,
    options: Options,
    only: Sequence[str] = (),
    nodes: Sequence[str] = (),
    required: Collection[str] = (),
    variables: Mapping[str, object] | None = None,
) -> None:
    """Apply a topology, but do not test the nodes afterwards.

    Raises ClusterError if anything fails, and KeyboardInterrupt if the run was interrupted.

    Args:
        only: The stages (the steps of `cluster up`) to run; empty for all.
        nodes: The nodes to apply the topology to; empty for all.
        required: The nodes that must be reachable. Other unreachable nodes are only reported.
        variables: Further variables of all roles, for this run.
    """
    request = Request(
        nodes=nodes,
        only=only,
        verify=False,
        is_rolling=True,
        variables=variables or {},
        detail="waits",
        debug=options.debug,
        replace_services=options.yes,
    )
    folder, outcome = apply(workspace, request)
    if outcome.code == Exit.INTERRUPTED:
        raise KeyboardInterrupt
    tolerated = [error for error in outcome.unreachable if error.what.partition(":")[0] not in required]
    for error in tolerated:
        tell(f"not changed: {error.what} ({error.why})")
    if failures := [
        error for error in collect_errors(outcome, folder, short_path(workspace)) if error not in tolerated
    ]:
        emit(StepFailed([str(error) for error in failures[:-1]]))
        raise failures[-1]
