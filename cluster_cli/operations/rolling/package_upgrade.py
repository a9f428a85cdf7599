"""Find out which package updates each node can install, and install these updates."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.turns import NodeChange
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.upgrade import packages, progress, system_tables
from cluster_cli.operations.upgrade.activity import Report
from cluster_cli.operations.upgrade.order import client_effects, order_nodes
from cluster_cli.operations.upgrade.packages import NodeUpdates
from cluster_cli.operations.upgrade.plan import NodePlan, UpgradePlan
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run, record_run

INSTALL_STAGE = "install"
# The plan prints one of these two texts after "point of no return:".
REVERSIBLE = "none; the package mirrors still have the old versions"
IRREVERSIBLE = "the first node that updates {}; the package mirrors no longer have the old versions"


@dataclass
class PackageUpgrade:
    """An upgrade of packages.

    `cluster upgrade` calls the same methods on this class and on `ReleaseUpgrade`. Some of these methods have work
    to do only in `ReleaseUpgrade`.

    Attributes:
        nodes: The nodes to upgrade; empty for all nodes.
        package_names: The packages to upgrade; empty if the user named no packages.
        everything: Whether to install all updates, and not only security updates.
        reboots: The reasons why each node needs a reboot afterwards. They are added during the upgrade.
    """

    workspace: Workspace
    options: Options
    nodes: Sequence[str]
    package_names: Sequence[str]
    everything: bool
    reboots: dict[str, list[str]] = field(default_factory=dict)

    def plan(self) -> UpgradePlan:
        """Return the plan. Raises ClusterError if a named package has no update, or a named node is unreachable.

        If no nodes were named, unreachable nodes are left out, so that the other nodes still get updates.
        """
        topology, document = self.workspace.topology, gather(self.workspace.topology, self.workspace.inventory)
        node_names = self.nodes or [node for node, row in document["nodes"].items() if row["reachable"]]
        systems = packages.query_updates([self.workspace.host(name) for name in node_names])
        refuse_incomplete_upgrade(systems)
        refuse_unknown_packages(systems, self.package_names)
        selected = {
            node: packages.select_updates(system.updates, self.package_names, everything=self.everything)
            for node, system in systems.items()
        }
        interrupted = progress.nodes_to_repeat(self.workspace)
        installable = {
            node: [update for update in updates if not update.held] for node, updates in selected.items()
        }
        changing = [node for node, updates in installable.items() if updates or node in interrupted]
        if not node_names:
            message = "no node answers, so the updates are unknown"
            raise ClusterError(message, hint="see: cluster status", code=Exit.UNREACHABLE)
        skipped = (
            {}
            if self.nodes
            else {node: "it does not answer" for node in document["nodes"] if node not in node_names}
        )
        skipped |= {
            node: f"on hold: {', '.join(update.name for update in updates)}"
            for node, updates in selected.items()
            if updates and node not in changing
        }
        irreversible = dict.fromkeys(
            update.name for node in changing for update in installable[node] if not update.returnable
        )
        return UpgradePlan(
            [
                NodePlan(
                    node,
                    updates=installable[node],
                    held=[update for update in selected[node] if update.held],
                    effects=list(client_effects(topology, document, node)),
                    continues=node in interrupted,
                )
                for node in interrupted_first(order_nodes(topology, document, changing), interrupted)
            ],
            skipped,
            IRREVERSIBLE.format(", ".join(irreversible)) if irreversible else REVERSIBLE,
        )

    def prepare(self, nodes: Sequence[str]) -> None:
        """Do nothing, because a package upgrade needs no preparation."""

    def node_change(self, plan: NodePlan) -> NodeChange:
        """Return the change that installs a node's updates, with a rollback if old versions are available."""
        install = partial(self.install, plan.node)
        rollback = partial(install, plan.old_versions) if plan.old_versions else None
        irreversible = [update.name for update in plan.updates if not update.returnable]
        return NodeChange(
            plan.node, "installs its updates", partial(install, plan.new_versions), rollback, irreversible
        )

    def install(self, node: str, versions: Mapping[str, str], workspace: Workspace) -> None:
        """Install packages on a node."""
        arguments = {"node": node, "packages": versions}
        with (
            record_run(workspace, "upgrade", [INSTALL_STAGE], arguments=arguments, detail="waits") as run,
            run.stage(INSTALL_STAGE, f"Install packages on {node}"),
        ):
            report = step_reporter(run, node)
            if reasons := packages.install(workspace.host(node), versions, report):
                self.reboots[node] = reasons
            if any(name.startswith("mariadb-server") for name in versions):
                system_tables.upgrade_system_tables(workspace, node, report)

    def finish(self) -> None:
        """Do nothing, because a package upgrade is complete after its last node."""


def step_reporter(run: Run, node: str) -> Report:
    """Return a function that reports the progress of the installation on a node."""
    return lambda text: run.emit(Step(INSTALL_STAGE, text, node))


def interrupted_first(nodes: Sequence[str], interrupted: Sequence[str]) -> list[str]:
    """Return the nodes, starting with those whose change was interrupted."""
    return sorted(nodes, key=lambda node: node not in interrupted)


def refuse_incomplete_upgrade(systems: Mapping[str, NodeUpdates]) -> None:
    """Raise ClusterError if a node's release upgrade is incomplete.

    On such a node, a package upgrade would install packages from the new Debian release.
    """
    for node, system in systems.items():
        if system.upgrading:
            raise ClusterError(
                f"{node} has packages of two Debian releases",
                why=f"its upgrade to {system.upgrading} was not completed",
                hint=f"complete that upgrade first: cluster upgrade --release {system.upgrading} -n {node}",
            )


def refuse_unknown_packages(systems: Mapping[str, NodeUpdates], names: Sequence[str]) -> None:
    """Raise ClusterError if a named package has no update on any node."""
    upgradable = {update.name for system in systems.values() for update in system.updates}
    if unknown := [name for name in names if name not in upgradable]:
        raise ClusterError(
            f"there is no update for {' and '.join(unknown)} on these nodes",
            why="a package has no update if it is not installed, or is already up to date",
            hint="see all updates: cluster upgrade --all --dry-run",
            code=Exit.USAGE,
        )
