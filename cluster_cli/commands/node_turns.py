"""Change one node at a time: drain it, change it, test it, and let it serve clients again."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.node_changes import Options
from cluster_cli.commands.node_traffic import direct_traffic, open_drained, without_traffic
from cluster_cli.commands.timeline import Timeline
from cluster_cli.contract.members import answers
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.up import VERIFY
from cluster_cli.operations.upgrade import progress
from cluster_cli.operations.upgrade.checks import WAIT, check
from cluster_cli.operations.upgrade.safety import refuse_needed
from cluster_cli.operations.upgrade.writes import movable_writes, move_writes
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import recorded

MOVE = "move"


@dataclass(frozen=True)
class Turn:
    """The change of one node.

    Attributes:
        what: The description that follows the node's name in the output, for example "installs its updates".
        work: Makes the change. It is called with the workspace in which the node is drained.
        put_back: Rolls the change back; None if that is not possible.
        remains: The packages that keep their new version after a rollback.
        replacing: Whether the node gets a new machine, and so loses its data.
    """

    node: str
    what: str
    work: Callable[[Workspace], None]
    put_back: Callable[[Workspace], None] | None = None
    remains: Sequence[str] = ()
    replacing: bool = False


def take_turns(turns: Sequence[Turn], options: Options, timeline: Timeline) -> None:
    """Change the nodes in order. At the first failure, print which nodes are done, and raise ClusterError."""
    # The previous node is undrained in the run that drains the next node, which saves a run.
    changed = next(iter(progress.tested(Workspace.open(options.cluster))), "")
    for number, turn in enumerate(turns):
        try:
            take_turn(turn, "" if changed == turn.node else changed, options, timeline)
        except (ClusterError, KeyboardInterrupt) as error:
            if isinstance(error, KeyboardInterrupt):
                timeline.tell(turn.node, "interrupted; to continue, repeat the command")
            show_state(turns, number, options)
            raise
        changed = turn.node
    return_traffic(changed, options, timeline)


def show_state(turns: Sequence[Turn], last: int, options: Options) -> None:
    """Print which nodes are done after a failure or an interruption.

    Args:
        last: The index of the turn that was not completed.
    """
    done, waiting = ([each.node for each in part] for part in (turns[:last], turns[last + 1 :]))
    node = turns[last].node
    drained = is_drained(open_drained(options), Workspace.open(options.cluster), node)
    state = f"{node} (gets no new requests)" if drained else node
    for label, nodes in (("done", done), ("not completed", [state]), ("not started", waiting)):
        if nodes:
            click.echo(f"{label}: {', '.join(nodes)}", err=True)


def take_turn(turn: Turn, changed: str, options: Options, timeline: Timeline) -> None:
    """Change one node. If that fails, roll the change back if possible, and raise ClusterError.

    Args:
        changed: The node that was changed before this one, and is now undrained; empty if there is none.
    """
    node = turn.node
    workspace = open_drained(options, serving=(node, changed))
    try:
        document = gather(workspace.topology, workspace.inventory)
        refuse_needed(workspace.topology, document, node, replacing=turn.replacing)
        give_writes_away(workspace, document, node, timeline)
    except ClusterError:
        return_traffic(changed, options, timeline)
        raise
    progress.begin(workspace, node)  # before draining, so that the next command notices an interruption
    drained = open_drained(options, serving=(changed,))
    if is_drained(drained, workspace, node) and answers(document, node):
        direct_traffic(drained, options)
        progress.end(workspace, changed)
        timeline.tell(node, "gets no new requests")
    else:
        return_traffic(changed, options, timeline)
    try:
        change_and_check(turn.node, turn.what, turn.work, drained, options, timeline)
    except ClusterError as error:
        timeline.tell(node, f"failed: {error.what}")
        raise after_failure(turn, drained, options, timeline, error) from error
    progress.passed(workspace, node)
    timeline.tell(node, "works")


def give_writes_away(workspace: Workspace, document: Mapping[str, Any], node: str, timeline: Timeline) -> None:
    """Move the writes that a node takes to other nodes."""
    if movable_writes(workspace.topology, document, node):
        timeline.tell(node, "its writes move to another node")
        with recorded(workspace, "switchover", [MOVE], arguments={"node": node}, detail="quiet") as run:
            move_writes(run, MOVE, document, node)


def change_and_check(
    node: str,
    what: str,
    work: Callable[[Workspace], None],
    drained: Workspace,
    options: Options,
    timeline: Timeline,
) -> None:
    """Change a drained node, wait until it works, and test it. Raises ClusterError if any of that fails."""
    timeline.tell(node, what)
    work(drained)
    changed = open_drained(options)  # reopened, because a new machine can have another address
    with recorded(changed, "verify", [WAIT, VERIFY], arguments={"nodes": [node]}, detail="quiet") as run:
        check(run, node)


def after_failure(
    turn: Turn, drained: Workspace, options: Options, timeline: Timeline, error: ClusterError
) -> ClusterError:
    """Roll the change of a node back if possible, and print its state. Return the error with the next step."""
    state = "could not be drained before, so clients can notice the failure"
    if drained.topology.nodes[turn.node].drained:
        state = "gets no new requests until its change is completed"
    # Do not roll back an existing machine that does not answer: it might still be installing the new versions.
    if turn.put_back and (error.code != Exit.UNREACHABLE or drained.topology.is_lab):
        try:
            change_and_check(turn.node, "is put back", turn.put_back, drained, options, timeline)
            return_traffic(turn.node, options, timeline)
            state = "works as before the change"
            if turn.remains:
                state = f"works with its old packages, except for {', '.join(turn.remains)}"
        except ClusterError as second:
            timeline.tell(turn.node, f"could not be put back: {second.what}")
    timeline.tell(turn.node, state)
    hint = f"{error.hint or 'solve the problem'}; then repeat the command to continue"
    return ClusterError(error.what, where=error.where, why=error.why, hint=hint, code=error.code)


def return_traffic(node: str, options: Options, timeline: Timeline) -> None:
    """Undrain a changed node, unless the topology file itself drains it. Do nothing if `node` is empty."""
    if not node:
        return
    workspace = open_drained(options, serving=(node,))
    if without_traffic(Workspace.open(options.cluster), [node]):
        direct_traffic(workspace, options)
        timeline.tell(node, "serves clients again")
    progress.end(workspace, node)


def is_drained(workspace: Workspace, usual: Workspace, node: str) -> bool:
    """Return whether a node is drained only for the duration of its change.

    Args:
        workspace: The workspace during the change.
        usual: The workspace before and after the change.
    """
    return workspace.topology.nodes[node].drained and not usual.topology.nodes[node].drained
