"""Change one node at a time: drain it, change it, test it, and let it serve clients again."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.document import Document
from cluster_cli.contract.members import is_node_healthy
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.running_copy import status_in_sync, wait_for_running_copy
from cluster_cli.operations.rolling.timeline import Timeline
from cluster_cli.operations.rolling.traffic import direct_traffic, open_drained_workspace, with_nodes_drained
from cluster_cli.operations.up import VERIFY
from cluster_cli.operations.upgrade import progress
from cluster_cli.operations.upgrade.checks import WAIT_STAGE, check_node, wait_for_node
from cluster_cli.operations.upgrade.safety import refuse_needed_node
from cluster_cli.operations.upgrade.writes import services_to_switch_over, switch_over_primaries
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run

MOVE_STAGE = "move"


@dataclass(frozen=True)
class NodeChange:
    """A change to one node, such as an upgrade or a new machine.

    Attributes:
        description: The text that is shown after the node's name, for example "installs its updates".
        action: The function that makes the change. Its argument is a workspace that marks the node as drained.
        rollback: The function that rolls the change back, or None if a rollback is not possible.
        irreversible_packages: The packages that a rollback cannot return to their old version.
        replacing: Whether the node gets a new machine, and so loses its data.
    """

    node: str
    description: str
    action: Callable[[Workspace], None]
    rollback: Callable[[Workspace], None] | None = None
    irreversible_packages: Sequence[str] = ()
    replacing: bool = False


def change_nodes(changes: Sequence[NodeChange], options: Options, timeline: Timeline) -> None:
    """Change the nodes in order. At the first failure, report which nodes are done, and raise ClusterError."""
    # To save an Ansible run, a single run undrains the previous node and drains the next node.
    # An interrupted command can leave a node in the drained state even though the node passed its test. Start with
    # that node as `previous_node`, so that it is undrained first.
    previous_node = next(iter(progress.tested_nodes(Workspace.open(options.cluster))), "")
    for index, change in enumerate(changes):
        try:
            change_node(change, "" if previous_node == change.node else previous_node, options, timeline)
        except (ClusterError, KeyboardInterrupt) as error:
            if isinstance(error, KeyboardInterrupt):
                timeline.log(change.node, "interrupted; to continue, repeat the command")
            report_progress(changes, index, options)
            raise
        previous_node = change.node
    undrain_node(previous_node, options, timeline)


def report_progress(changes: Sequence[NodeChange], stopped_at: int, options: Options) -> None:
    """Report which nodes are done after a failure or an interruption.

    Args:
        stopped_at: The index of the change that was not completed.
    """
    done, pending = (
        [change.node for change in part] for part in (changes[:stopped_at], changes[stopped_at + 1 :])
    )
    node = changes[stopped_at].node
    drained = is_temporarily_drained(open_drained_workspace(options), Workspace.open(options.cluster), node)
    state = f"{node} (gets no new requests)" if drained else node
    for label, nodes in (("done", done), ("not completed", [state]), ("not started", pending)):
        if nodes:
            tell(f"{label}: {', '.join(nodes)}")


def change_node(change: NodeChange, previous_node: str, options: Options, timeline: Timeline) -> None:
    """Change one node. If that fails, roll the change back if possible, and raise ClusterError.

    Args:
        previous_node: The node that was changed just before, or "". This function undrains `previous_node`.
    """
    node = change.node
    if stops_when_drained(Workspace.open(options.cluster), previous_node):  # it may have to take over now
        undrain_node(previous_node, options, timeline)
        previous_node = ""
    workspace = open_drained_workspace(options, serving=(node, previous_node))
    try:
        wait_for_running_copy(workspace, node, replacing=change.replacing)
        document = status_in_sync(workspace, node)
        refuse_needed_node(workspace.topology, document, node, replacing=change.replacing)
        hand_over_writes(workspace, document, node, timeline)
    except ClusterError:
        undrain_node(previous_node, options, timeline)
        raise
    progress.mark_started(workspace, node)  # before draining, so that a later command can detect an interruption
    drained = open_drained_workspace(options, serving=(previous_node,))
    if is_temporarily_drained(drained, workspace, node) and is_node_healthy(document, node):
        direct_traffic(drained, options, [node] if can_keep_data(workspace, change) else [])
        progress.mark_finished(workspace, previous_node)
        timeline.log(node, "gets no new requests")
    else:
        undrain_node(previous_node, options, timeline)
    try:
        change_and_check(change.node, change.description, change.action, drained, options, timeline)
    except ClusterError as error:
        timeline.log(node, f"failed: {error.what}")
        raise handle_failure(change, drained, options, timeline, error) from error
    progress.mark_tested(workspace, node)
    timeline.log(node, "is healthy")


def hand_over_writes(workspace: Workspace, document: Document, node: str, timeline: Timeline) -> None:
    """Switch over each service whose primary is this node, if another node can take over the writes."""
    if services_to_switch_over(workspace.topology, document, node):
        timeline.log(node, "its writes move to another node")
        with record_run(workspace, "switchover", [MOVE_STAGE], arguments={"node": node}, detail="waits") as run:
            switch_over_primaries(run, MOVE_STAGE, document, node)


def change_and_check(
    node: str,
    description: str,
    action: Callable[[Workspace], None],
    drained: Workspace,
    options: Options,
    timeline: Timeline,
) -> None:
    """Change a drained node, wait until it is healthy, and test it. Raises ClusterError if any step fails."""
    timeline.log(node, description)
    action(drained)
    workspace = open_drained_workspace(options)  # reopen the workspace: a new machine may have a different address
    with record_run(workspace, "verify", [WAIT_STAGE, VERIFY], arguments={"nodes": [node]}, detail="waits") as run:
        check_node(run, node)


def handle_failure(
    change: NodeChange, drained: Workspace, options: Options, timeline: Timeline, error: ClusterError
) -> ClusterError:
    """Roll the change back if possible, and report the node's state. Return the error with an extended hint."""
    state = "was not drained before the change, so clients may notice the failure"
    if drained.topology.nodes[change.node].drained:
        state = "gets no new requests until its change is completed"
    # Roll back an unreachable node only if it is disposable: it might still be installing the new versions.
    if change.rollback and (error.code != Exit.UNREACHABLE or drained.topology.traits.disposable):
        try:
            change_and_check(change.node, "is being rolled back", change.rollback, drained, options, timeline)
            undrain_node(change.node, options, timeline)
            state = "was rolled back and is healthy"
            if change.irreversible_packages:
                kept_packages = ", ".join(change.irreversible_packages)
                state = f"is healthy; its packages were rolled back, except for {kept_packages}"
        except ClusterError as rollback_error:
            timeline.log(change.node, f"could not be rolled back: {rollback_error.what}")
    timeline.log(change.node, state)
    hint = f"{error.hint or 'solve the problem'}; then repeat the command to continue"
    return ClusterError(error.what, where=error.where, why=error.why, hint=hint, code=error.code)


def undrain_node(node: str, options: Options, timeline: Timeline) -> None:
    """Undrain a changed node, unless the topology file marks it as drained. Do nothing if `node` is empty."""
    if not node:
        return
    workspace = open_drained_workspace(options, serving=(node,))
    if with_nodes_drained(Workspace.open(options.cluster), [node]):
        direct_traffic(workspace, options)
        if stops_when_drained(workspace, node):
            with record_run(workspace, "verify", [WAIT_STAGE], arguments={"nodes": [node]}, detail="waits") as run:
                wait_for_node(run, node)
        timeline.log(node, "serves clients again")
    progress.mark_finished(workspace, node)


def can_keep_data(workspace: Workspace, change: NodeChange) -> bool:
    """Return whether a drain would move the node's data, although other copies can serve until it returns."""
    groups = cluster_of(workspace.topology).members()
    spared = [it.needed < len(it.nodes) for it in groups if it.runs_when_drained and change.node in it.nodes]
    return bool(spared) and all(spared) and not change.replacing


def stops_when_drained(workspace: Workspace, node: str) -> bool:
    """Return whether a node has a service that must start again, and perhaps catch up, after a drain."""
    return any(group.drained_by and node in group.nodes for group in cluster_of(workspace.topology).members())


def is_temporarily_drained(workspace: Workspace, normal: Workspace, node: str) -> bool:
    """Return whether a node is drained only for the duration of its change.

    Args:
        workspace: The workspace during the change.
        normal: The workspace before and after the change.
    """
    return workspace.topology.nodes[node].drained and not normal.topology.nodes[node].drained
