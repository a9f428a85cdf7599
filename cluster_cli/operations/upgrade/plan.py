"""Describe what an upgrade will do on each node, as text for users and as data for JSON output."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from cluster_cli.base.counts import count
from cluster_cli.operations.upgrade.packages import Update

MAX_PACKAGES_SHOWN = 8  # packages per node


@dataclass(frozen=True)
class NodePlan:
    """The planned change of one node.

    Attributes:
        updates: The updates to install.
        held: The updates that are skipped because an administrator has put the packages on hold.
        versions: The old and new versions of Debian and of the node's services. Set only for a release upgrade.
        effects: What clients notice.
        losses: The data that is deleted with the node.
        continues: Whether an earlier change of this node was interrupted and will be resumed.
    """

    node: str
    updates: Sequence[Update] = ()
    held: Sequence[Update] = ()
    versions: Sequence[str] = ()
    effects: Sequence[str] = ()
    losses: Sequence[str] = ()
    continues: bool = False

    @property
    def new_versions(self) -> Mapping[str, str]:
        """The new versions by package."""
        return {update.name: update.new for update in self.updates}

    @property
    def old_versions(self) -> Mapping[str, str]:
        """The current versions by package, only for packages that can be rolled back."""
        return {update.name: update.old for update in self.updates if update.returnable}


@dataclass(frozen=True)
class UpgradePlan:
    """The plan of an upgrade.

    Attributes:
        nodes: The plan of each node, in the order in which the nodes are changed.
        kept: The nodes that are not changed, each with the reason.
        no_return: A text that says from which point the upgrade cannot be undone.
    """

    nodes: Sequence[NodePlan] = ()
    kept: Mapping[str, str] = field(default_factory=dict)
    no_return: str = ""


def plan_lines(plan: UpgradePlan) -> Iterator[str]:
    """Yield the plan as lines of text for the user."""
    for number, node_plan in enumerate(plan.nodes, 1):
        summary = ", ".join(node_plan.versions) or count(len(node_plan.updates), "package")
        suffix = " (continues an interrupted change)" if node_plan.continues else ""
        yield f"{number}. {node_plan.node}: {summary}{suffix}"
        yield from (
            f"     {update.name}  {update.old} -> {update.new}"
            for update in node_plan.updates[:MAX_PACKAGES_SHOWN]
        )
        if len(node_plan.updates) > MAX_PACKAGES_SHOWN:
            yield f"     and {len(node_plan.updates) - MAX_PACKAGES_SHOWN} more"
        yield from (f"     on hold: {update.name} stays at {update.old}" for update in node_plan.held)
        yield f"     clients: {'; '.join(node_plan.effects) or 'notice nothing'}"
        yield from (f"     you will lose: {data}" for data in node_plan.losses)
    yield from (f"not changed: {node}, {reason}" for node, reason in plan.kept.items())
    if plan.nodes:
        yield f"point of no return: {plan.no_return}"
