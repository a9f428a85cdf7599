"""What an upgrade does with each node, as text and for scripts."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from cluster_cli.base.counts import count
from cluster_cli.operations.upgrade.packages import Update

MOST = 8  # the most packages that are listed for one node


@dataclass(frozen=True)
class NodePlan:
    """The change of one node.

    Attributes:
        updates: The updates to install.
        held: The updates that are skipped because an administrator holds the packages.
        versions: Only for a release upgrade. Texts with the old and new versions of the system and its services.
        effects: What clients notice.
        losses: The data that is deleted with the node.
        continues: Whether an earlier change of this node was interrupted and is now continued.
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
        nodes: The changes of the nodes, in their order.
        kept: The nodes that are not changed, each with the reason.
        no_return: A text that says from which point the upgrade cannot be undone.
    """

    nodes: Sequence[NodePlan] = ()
    kept: Mapping[str, str] = field(default_factory=dict)
    no_return: str = ""


def lines(plan: UpgradePlan) -> Iterator[str]:
    """Yield the plan as lines for people."""
    for number, each in enumerate(plan.nodes, 1):
        what = ", ".join(each.versions) or count(len(each.updates), "package")
        yield f"{number}. {each.node}: {what}{' (continues an interrupted change)' if each.continues else ''}"
        yield from (f"     {update.name}  {update.old} -> {update.new}" for update in each.updates[:MOST])
        if len(each.updates) > MOST:
            yield f"     and {len(each.updates) - MOST} more"
        yield from (f"     on hold: {update.name} stays at {update.old}" for update in each.held)
        yield f"     clients: {'; '.join(each.effects) or 'notice nothing'}"
        yield from (f"     lost: {data}" for data in each.losses)
    yield from (f"not changed: {node}, {why}" for node, why in plan.kept.items())
    if plan.nodes:
        yield f"point of no return: {plan.no_return}"
