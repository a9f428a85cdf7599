"""Upgrade nodes to a new Debian release. Lab nodes are re-created, and existing machines are upgraded in place."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from cluster_cli.base import counts
from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.package_upgrade import INSTALL_STAGE, interrupted_first, step_reporter
from cluster_cli.operations.rolling.replacement import replacement_change
from cluster_cli.operations.rolling.timeline import report_wait
from cluster_cli.operations.rolling.traffic import apply_unverified
from cluster_cli.operations.rolling.turns import NodeChange
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change
from cluster_cli.operations.upgrade import packages, progress, system_tables
from cluster_cli.operations.upgrade.losses import data_only_on_node
from cluster_cli.operations.upgrade.order import client_effects, order_nodes
from cluster_cli.operations.upgrade.packages import NodeUpdates
from cluster_cli.operations.upgrade.plan import NodePlan, UpgradePlan
from cluster_cli.operations.upgrade.releases import (
    closed_group,
    describe_data_at_risk,
    describe_point_of_no_return,
    is_newer,
    points_of_no_return,
    version_changes,
)
from cluster_cli.platforms import PLATFORMS
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.node_edits.release import set_release
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run
from cluster_cli.topology import by_node
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import declared_platform


@dataclass
class ReleaseUpgrade:
    """An upgrade to a new release.

    Attributes:
        nodes: The nodes to upgrade; empty for all nodes.
        release: The name of the new Debian release.
        reboots: The reasons why each machine needs a reboot afterwards. They are added during the upgrade.
        old_releases: Each node's release before the upgrade.
        incomplete_nodes: The machines whose earlier upgrade was interrupted.
        irreversible: The lab nodes that cannot get their old release again after a failure.
    """

    workspace: Workspace
    options: Options
    nodes: Sequence[str]
    release: str
    reboots: dict[str, list[str]] = field(default_factory=dict)
    old_releases: Mapping[str, str] = field(default_factory=dict)
    incomplete_nodes: Sequence[str] = ()
    irreversible: Collection[str] = ()

    def plan(self) -> UpgradePlan:
        """Return the plan. Raises ClusterError if a node is unreachable, or has a newer release."""
        topology, names = self.workspace.topology, self.nodes or tuple(self.workspace.topology.nodes)
        refuse_without_upgrades(topology, names, self.release)
        releases = self.current_releases()
        self.old_releases = {node: release for node, release in releases.items() if node in names}
        refuse_downgrade(self.old_releases, self.release, can_replace=topology.traits.builds_images)
        interrupted = (*self.incomplete_nodes, *progress.nodes_to_repeat(self.workspace))
        document = gather(topology, self.workspace.inventory)
        skipped = (
            {node: describe_data_at_risk(topology, document, node) for node in self.old_releases}
            if topology.traits.builds_images
            else {}
        )
        skipped = {node: f"because {data} would be lost" for node, data in skipped.items() if data}
        for node, release in self.old_releases.items() if topology.traits.builds_images else ():
            if release != self.release and (group := closed_group(topology, node, release)):
                skipped.setdefault(node, f"because a new node with another release cannot join {group}")
        changing = [
            node
            for node, release in self.old_releases.items()
            if (release != self.release or node in interrupted) and node not in skipped
        ]
        nodes = interrupted_first(order_nodes(topology, document, changing), interrupted)
        old_nodes = [node for node, current in releases.items() if current != self.release]
        points = list(points_of_no_return(topology, document, nodes, old_nodes))
        self.irreversible = {*by_node.databases(topology), *(node for point in points for node in point.nodes)}
        return UpgradePlan(
            [
                NodePlan(
                    node,
                    versions=list(
                        version_changes(self.old_releases[node], self.release, self.workspace.host(node).groups)
                    ),
                    effects=list(client_effects(topology, document, node)),
                    losses=list(data_only_on_node(topology, node)) if topology.traits.builds_images else (),
                    continues=node in interrupted,
                )
                for node in nodes
            ],
            skipped,
            describe_point_of_no_return(topology, points),
        )

    def current_releases(self) -> dict[str, str]:
        """Return the current release of each node."""
        topology = self.workspace.topology
        if topology.traits.builds_images:
            refuse_custom_image(topology)
            return {node: topology.release_of(node) for node in topology.nodes}
        systems = packages.query_updates(self.workspace.inventory.hosts)
        self.incomplete_nodes = [node for node, system in systems.items() if system.upgrading]
        changing = self.nodes or tuple(systems)
        outdated = {node: systems[node] for node in changing if systems[node].release != self.release}
        refuse_pending_updates(outdated, (*self.incomplete_nodes, *progress.nodes_to_repeat(self.workspace)))
        refuse_full_disks(outdated)
        return {node: system.release for node, system in systems.items()}

    def prepare(self, nodes: Sequence[str]) -> None:
        """In a lab, build the container images for the new nodes before the first node is changed."""
        if self.workspace.topology.traits.builds_images:
            tell("preparing the container image for the new nodes")
            open_provider(self.workspace).build_images(nodes, self.release)

    def node_change(self, plan: NodePlan) -> NodeChange:
        """Return the change that upgrades one node.

        A lab node (a container) can be rolled back to its old release, unless it runs a database or is past a
        point of no return. It would have to copy its data from the other nodes, and the old software cannot use
        data that was copied from a newer version.
        """
        if self.workspace.topology.traits.builds_images:
            node_change, old_release = (
                replacement_change(plan.node, {"release": self.release}, self.options),
                self.old_releases[plan.node],
            )
            reversible = old_release != self.release and plan.node not in self.irreversible
            rollback = (
                replacement_change(plan.node, {"release": old_release}, self.options).action
                if reversible
                else None
            )
            return replace(node_change, rollback=rollback)
        return NodeChange(plan.node, "is upgraded to the new release", partial(self.upgrade_in_place, plan.node))

    def upgrade_in_place(self, node: str, workspace: Workspace) -> None:
        """Upgrade a machine. Then apply its roles again, because some settings depend on the release."""
        change = release_change(workspace, node, self.release)
        arguments = {"node": node, "release": self.release}
        with (
            record_run(workspace, "upgrade", [INSTALL_STAGE], arguments=arguments, detail="waits") as run,
            run.stage(INSTALL_STAGE, f"Upgrade {node} to {self.release}"),
        ):
            host, report = workspace.host(node), step_reporter(run, node)
            if reasons := packages.upgrade_release(host, self.old_releases[node], self.release, report):
                self.reboots[node] = reasons
        if change:
            change.write(workspace.paths.lock)
            workspace = Workspace.open(self.options.cluster)
        apply_unverified(workspace, self.options, required=[node])
        system_tables.upgrade_system_tables(workspace, node, partial(report_wait, node))

    def finish(self) -> None:
        """If a whole lab was upgraded, set the new release once in `lab.release`, instead of on each node."""
        workspace = Workspace.open(self.options.cluster)
        topology = workspace.topology
        if not topology.traits.builds_images or topology.lab.release == self.release or self.nodes:
            return
        others = [(node, suite) for node in topology.nodes if (suite := topology.release_of(node)) != self.release]
        upgraded = [node for node, settings in topology.nodes.items() if settings.release == self.release]
        refusal = Refusal("`lab.release` could not be set", "each upgraded node keeps its own `release` setting")
        edit = partial(set_release, release=self.release, exceptions=others, nodes=upgraded)
        changed = prepare_change(workspace, tuple(topology.nodes), edit, refusal)
        changed.write(workspace.paths.lock)


def release_change(workspace: Workspace, node: str, release: str) -> TopologyChange | None:
    """Return the change of the topology that names a machine's new release, if the topology names its old one."""
    declared = declared_platform(workspace.topology, node)
    if declared is None or declared.release == release:
        return None
    refusal = Refusal(f"the new release of {node} cannot be set in the topology", "the node was not upgraded")
    return prepare_change(workspace, [node], lambda text: set_value(text, node, "release", release), refusal)


def refuse_without_upgrades(topology: Topology, nodes: Sequence[str], target: str) -> None:
    """Raise ClusterError if the target, or the system of a node, cannot be upgraded in place."""
    for node in nodes:
        for platform in (declared_platform(topology, node), PLATFORMS[target]):
            if platform and not platform.upgrades_in_place:
                in_lab = "set `lab.image` and `lab.release`, then run for each node: cluster node replace NODE"
                replace_it = f"reinstall {node}, set its `release: {target}`, then: cluster node replace {node}"
                raise ClusterError(
                    f"{node} cannot be upgraded to {PLATFORMS[target].title}",
                    why=f"`cluster` cannot upgrade a machine from or to {platform.title} in place",
                    hint=in_lab if topology.traits.builds_images else replace_it,
                    code=Exit.USAGE,
                )


def refuse_custom_image(topology: Topology) -> None:
    """Raise ClusterError if the lab uses a custom image (`lab.image`), because that image sets the release."""
    if topology.lab.image:
        raise ClusterError(
            "the release of this lab is determined by its custom image",
            where=f"lab.image: {topology.lab.image}",
            hint="set `lab.image` to a newer image, then run for each node: cluster node replace NODE",
            code=Exit.USAGE,
        )


def refuse_pending_updates(systems: Mapping[str, NodeUpdates], interrupted: Collection[str]) -> None:
    """Raise ClusterError if a node has not installed all updates of its current release.

    Args:
        interrupted: The nodes whose upgrade was interrupted. They are not checked.
    """
    for node, system in systems.items():
        count = sum(not update.held for update in system.updates)
        if count and node not in interrupted:
            raise ClusterError(
                f"{node} cannot be upgraded to a new release yet",
                why=f"its current release has pending updates for {counts.count(count, 'package')}",
                hint="install the updates first: cluster upgrade --all",
                code=Exit.USAGE,
            )


def refuse_full_disks(systems: Mapping[str, NodeUpdates]) -> None:
    """Raise ClusterError if machines whose upgrade has not begun lack the space for it."""
    if full := {
        node: system.no_room for node, system in systems.items() if system.no_room and not system.upgrading
    }:
        raise ClusterError(
            f"there is not enough space for a new release on {', '.join(full)}",
            why="\n         ".join(f"{node}: {problem}" for node in full for problem in full[node]),
            hint="free or add space, or use a newly installed machine: cluster node replace NODE",
        )


def refuse_downgrade(releases: Mapping[str, str], target: str, *, can_replace: bool) -> None:
    """Raise ClusterError if a node's release is unknown, of another distribution, or newer than the target."""
    for node, release in releases.items():
        if release in PLATFORMS and PLATFORMS[release].os_id != PLATFORMS[target].os_id:
            raise ClusterError(
                f"{node} runs {PLATFORMS[release].title}, and cannot be upgraded to {PLATFORMS[target].title}",
                why="an upgrade cannot change the distribution",
                hint=f"choose the other nodes with --node, or give it a new machine: cluster node replace {node}",
                code=Exit.USAGE,
            )
        if release not in PLATFORMS or is_newer(release, target):
            reason = "a system cannot be downgraded to an older release"
            alternative = f", or: cluster node replace {node} --release {target}" if can_replace else ""
            hint = f"choose a newer release{alternative}"
            message = f"{node} runs {release or 'an unknown release'}, and cannot be upgraded to {target}"
            raise ClusterError(message, why=reason, hint=hint, code=Exit.USAGE)
