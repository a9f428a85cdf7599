"""An upgrade to a new Debian release: nodes of a lab are created again, and machines are upgraded in place."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

import click

from cluster_cli.base import counts
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.node_changes import Options
from cluster_cli.commands.node_replacement import replacement
from cluster_cli.commands.node_traffic import apply_all
from cluster_cli.commands.node_turns import Turn
from cluster_cli.commands.package_upgrade import INSTALL, continued_first
from cluster_cli.lab.workspace_lab import build_images, suite_of
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.topology_change import Refusal, change
from cluster_cli.operations.upgrade import packages, progress, system_tables
from cluster_cli.operations.upgrade.losses import losses
from cluster_cli.operations.upgrade.order import effects, in_order
from cluster_cli.operations.upgrade.packages import System
from cluster_cli.operations.upgrade.plan import NodePlan, UpgradePlan
from cluster_cli.operations.upgrade.releases import ORDER, no_return, only_copy, versions
from cluster_cli.render.node_edits.release import set_release
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import recorded
from cluster_cli.topology import by_node
from cluster_cli.topology.model import Topology


@dataclass
class ReleaseUpgrade:
    """An upgrade to a new release.

    Attributes:
        nodes: The nodes to upgrade; empty for all.
        release: The name of the new Debian release.
        reboots: Collects the machines that need a reboot after the upgrade.
        old: The release of each node before the upgrade.
        incomplete: The machines whose earlier upgrade was interrupted.
    """

    workspace: Workspace
    options: Options
    nodes: Sequence[str]
    release: str
    reboots: list[str] = field(default_factory=list)
    old: Mapping[str, str] = field(default_factory=dict)
    incomplete: Sequence[str] = ()

    def plan(self) -> UpgradePlan:
        """Return the plan. Raises ClusterError if a node does not answer, or has a newer release."""
        topology, names = self.workspace.topology, self.nodes or tuple(self.workspace.topology.nodes)
        releases = self.releases()
        self.old = {node: release for node, release in releases.items() if node in names}
        refuse_older(self.old, self.release, lab=topology.is_lab)
        continued = (*self.incomplete, *progress.to_repeat(self.workspace))
        document = gather(topology, self.workspace.inventory)
        kept = {node: only_copy(topology, document, node) for node in self.old} if topology.is_lab else {}
        kept = {node: f"because {data} would be lost" for node, data in kept.items() if data}
        changing = [
            node
            for node, release in self.old.items()
            if (release != self.release or node in continued) and node not in kept
        ]
        nodes = continued_first(in_order(topology, document, changing), continued)
        return UpgradePlan(
            [
                NodePlan(
                    node,
                    versions=list(versions(self.old[node], self.release, self.workspace.host(node).groups)),
                    effects=list(effects(topology, document, node)),
                    losses=list(losses(topology, node)) if topology.is_lab else (),
                    continues=node in continued,
                )
                for node in nodes
            ],
            kept,
            no_return(topology, nodes, [node for node, each in releases.items() if each != self.release]),
        )

    def releases(self) -> dict[str, str]:
        """Return the current release of each node."""
        topology = self.workspace.topology
        if topology.is_lab:
            refuse_own_image(topology)
            return {node: suite_of(topology, node) for node in topology.nodes}
        systems = packages.available(self.workspace.inventory.hosts)
        self.incomplete = [node for node, system in systems.items() if system.upgrading]
        changing = self.nodes or tuple(systems)
        refuse_open_updates(
            {node: systems[node] for node in changing if systems[node].release != self.release},
            (*self.incomplete, *progress.to_repeat(self.workspace)),
        )
        return {node: system.release for node, system in systems.items()}

    def prepare(self, nodes: Sequence[str]) -> None:
        """Build the images of new lab nodes before the first node changes."""
        if self.workspace.topology.is_lab:
            click.echo("preparing the image of the new nodes", err=True)
            build_images(self.workspace, nodes, self.release)

    def turn(self, plan: NodePlan) -> Turn:
        """Return how a node is changed.

        A lab node can be rolled back to its old release, unless it runs a database: an older MariaDB cannot use
        a copy of the data of a newer one.
        """
        if self.workspace.topology.is_lab:
            turn, old = replacement(plan.node, {"release": self.release}, self.options), self.old[plan.node]
            reversible = old != self.release and plan.node not in by_node.databases(self.workspace.topology)
            back = replacement(plan.node, {"release": old}, self.options).work if reversible else None
            return replace(turn, put_back=back)
        return Turn(plan.node, "is upgraded to the new release", partial(self.upgrade_in_place, plan.node))

    def upgrade_in_place(self, node: str, workspace: Workspace) -> None:
        """Upgrade a machine with apt, and apply its roles again, because some settings depend on the release."""
        arguments = {"node": node, "release": self.release}
        with (
            recorded(workspace, "upgrade", [INSTALL], arguments=arguments, detail="quiet") as run,
            run.stage(INSTALL, f"Upgrade {node} to {self.release}"),
        ):
            if packages.upgrade_release(workspace.host(node), self.old[node], self.release):
                self.reboots.append(node)
        apply_all(workspace, self.options, needed=[node])
        system_tables.adapt(workspace, node)

    def finish(self) -> None:
        """After a whole lab was upgraded, set `lab.release` in the file, and remove `release` from the nodes."""
        workspace = Workspace.open(self.options.cluster)
        topology = workspace.topology
        if not topology.is_lab or topology.lab.release == self.release or self.nodes:
            return
        others = [(node, suite) for node in topology.nodes if (suite := suite_of(topology, node)) != self.release]
        ours = [node for node, each in topology.nodes.items() if each.release == self.release]
        refusal = Refusal("the release was not set for the whole lab", "the nodes have it as their own setting")
        edited = partial(set_release, release=self.release, others=others, nodes=ours)
        changed = change(workspace, tuple(topology.nodes), edited, refusal)
        changed.write(workspace.paths.lock)


def refuse_own_image(topology: Topology) -> None:
    """Raise ClusterError if the lab uses a custom image (`lab.image`), which determines its release."""
    if topology.lab.image:
        raise ClusterError(
            "the image of this lab determines its release",
            where=f"lab.image: {topology.lab.image}",
            hint="name a newer image there, then for each node: cluster node replace NODE",
            code=Exit.USAGE,
        )


def refuse_open_updates(systems: Mapping[str, System], continued: Collection[str]) -> None:
    """Raise ClusterError if a node has not installed all updates of its current release.

    Args:
        continued: The nodes whose upgrade was interrupted. They are not checked.
    """
    for node, system in systems.items():
        count = sum(not update.held for update in system.updates)
        if count and node not in continued:
            raise ClusterError(
                f"{node} cannot get a new release yet",
                why=f"it lacks updates of the old one: {counts.count(count, 'package')}",
                hint="install them first: cluster upgrade --all",
                code=Exit.USAGE,
            )


def refuse_older(releases: Mapping[str, str], wanted: str, *, lab: bool) -> None:
    """Raise ClusterError if a node has a newer release than the wanted one, or an unknown release."""
    for node, release in releases.items():
        if release not in ORDER or ORDER.index(release) > ORDER.index(wanted):
            why = "a system cannot return to an older release"
            other = f", or: cluster node replace {node} --release {wanted}" if lab else ""
            hint = f"choose a newer release{other}"
            what = f"{node} has {release or 'an unknown release'}, and cannot get {wanted}"
            raise ClusterError(what, why=why, hint=hint, code=Exit.USAGE)
