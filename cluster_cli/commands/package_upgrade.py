"""Package updates: find out which updates each node can install, and install them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.node_changes import Options
from cluster_cli.commands.node_turns import Turn
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.upgrade import packages, progress, system_tables
from cluster_cli.operations.upgrade.order import effects, in_order
from cluster_cli.operations.upgrade.packages import System
from cluster_cli.operations.upgrade.plan import NodePlan, UpgradePlan
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import recorded

INSTALL = "install"
REVERSIBLE = "none; the package mirrors still have the old versions"
FINAL = "the first node with {}; the package mirrors no longer have the old versions"


@dataclass
class PackageUpgrade:
    """An upgrade of packages.

    Attributes:
        nodes: The nodes to upgrade; empty for all.
        names: The packages to upgrade; empty if none were named.
        everything: Whether to install all updates, and not only security updates.
        reboots: Collects the nodes that need a reboot after the upgrade.
    """

    workspace: Workspace
    options: Options
    nodes: Sequence[str]
    names: Sequence[str]
    everything: bool
    reboots: list[str] = field(default_factory=list)

    def plan(self) -> UpgradePlan:
        """Return the plan. Raises ClusterError if a named package has no update, or a named node is unreachable.

        If no nodes were named, unreachable nodes are left out, so that the others still get updates.
        """
        topology, document = self.workspace.topology, gather(self.workspace.topology, self.workspace.inventory)
        names = self.nodes or [node for node, row in document["nodes"].items() if row["reachable"]]
        systems = packages.available([self.workspace.host(name) for name in names])
        refuse_incomplete(systems)
        refuse_unknown(systems, self.names)
        wanted = {
            node: packages.selected(system.updates, self.names, everything=self.everything)
            for node, system in systems.items()
        }
        continued = progress.to_repeat(self.workspace)
        free = {node: [update for update in updates if not update.held] for node, updates in wanted.items()}
        changing = [node for node, updates in free.items() if updates or node in continued]
        kept = (
            {} if self.nodes else {node: "it does not answer" for node in document["nodes"] if node not in names}
        )
        kept |= {
            node: f"on hold: {', '.join(update.name for update in updates)}"
            for node, updates in wanted.items()
            if updates and node not in changing
        }
        final = dict.fromkeys(update.name for node in changing for update in free[node] if not update.returnable)
        return UpgradePlan(
            [
                NodePlan(
                    node,
                    updates=free[node],
                    held=[update for update in wanted[node] if update.held],
                    effects=list(effects(topology, document, node)),
                    continues=node in continued,
                )
                for node in continued_first(in_order(topology, document, changing), continued)
            ],
            kept,
            FINAL.format(", ".join(final)) if final else REVERSIBLE,
        )

    def prepare(self, nodes: Sequence[str]) -> None:
        """Nothing has to be done before the first node."""

    def turn(self, plan: NodePlan) -> Turn:
        """Return how a node is changed."""
        install = partial(self.install, plan.node)
        back = partial(install, plan.old_versions) if plan.old_versions else None
        remains = [update.name for update in plan.updates if not update.returnable]
        return Turn(plan.node, "installs its updates", partial(install, plan.new_versions), back, remains)

    def install(self, node: str, versions: Mapping[str, str], workspace: Workspace) -> None:
        """Install packages on a node."""
        arguments = {"node": node, "packages": versions}
        with (
            recorded(workspace, "upgrade", [INSTALL], arguments=arguments, detail="quiet") as run,
            run.stage(INSTALL, f"Install packages on {node}"),
        ):
            if packages.install(workspace.host(node), versions):
                self.reboots.append(node)
            if any(name.startswith("mariadb-server") for name in versions):
                system_tables.adapt(workspace, node)

    def finish(self) -> None:
        """Nothing remains to be done after the last node."""


def continued_first(nodes: Sequence[str], continued: Sequence[str]) -> list[str]:
    """Return the nodes, starting with those whose change was interrupted."""
    return sorted(nodes, key=lambda node: node not in continued)


def refuse_incomplete(systems: Mapping[str, System]) -> None:
    """Raise ClusterError if a node's release upgrade is incomplete: updates would come from the new release."""
    for node, system in systems.items():
        if system.upgrading:
            raise ClusterError(
                f"{node} has packages of two Debian releases",
                why=f"its upgrade to {system.upgrading} was not completed",
                hint=f"complete it first: cluster upgrade --release {system.upgrading} -n {node}",
            )


def refuse_unknown(systems: Mapping[str, System], names: Sequence[str]) -> None:
    """Raise ClusterError if a named package has no update on any node."""
    known = {update.name for system in systems.values() for update in system.updates}
    if unknown := [name for name in names if name not in known]:
        raise ClusterError(
            f"there is no update of {' and '.join(unknown)} on these nodes",
            why="it is not installed, or is already up to date",
            hint="see all updates: cluster upgrade --all --dry-run",
            code=Exit.USAGE,
        )
