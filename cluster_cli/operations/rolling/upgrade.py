"""Run `cluster upgrade`: show the plan, ask for confirmation, and upgrade one node at a time."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.counts import count
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.package_upgrade import PackageUpgrade
from cluster_cli.operations.rolling.release_upgrade import ReleaseUpgrade
from cluster_cli.operations.rolling.timeline import Timeline, report_wait, warn_unapplied_changes
from cluster_cli.operations.rolling.turns import change_nodes
from cluster_cli.operations.rolling.version_upgrade import VersionUpgrade
from cluster_cli.operations.upgrade import packages, progress
from cluster_cli.operations.upgrade.plan import UpgradePlan, plan_lines
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.runs.identity import confirm_secrets


@dataclass(frozen=True, kw_only=True)
class Upgrade(Options):
    """The request to upgrade. At most one of `packages`, `everything`, `release` and `version` is set.

    Attributes:
        packages: The names of the packages to upgrade; empty if none were named.
        everything: Whether to install all updates, and not only security updates.
        release: The Debian release to upgrade to; None for an upgrade of packages.
        version: A service, and the version of its own software to upgrade to.
        nodes: The nodes to upgrade; empty for all.
    """

    packages: Sequence[str] = ()
    everything: bool = False
    release: str | None = None
    version: tuple[str, str] | None = None
    nodes: Sequence[str] = ()


@dataclass(frozen=True)
class Upgraded:
    """The result of an upgrade.

    Attributes:
        timeline: The rows of the upgrade's `Timeline`.
        reboots: The nodes that need a reboot.
    """

    plan: UpgradePlan
    timeline: Sequence[Mapping[str, Any]]
    reboots: Sequence[str]


def upgrade(request: Upgrade) -> Upgraded:
    """Report the plan, ask for confirmation, and upgrade the nodes."""
    workspace = Workspace.open(request.cluster)
    nodes = [workspace.host(name).name for name in request.nodes]
    confirm_secrets(workspace)
    upgrader = (
        VersionUpgrade(workspace, request, *request.version)
        if request.version
        else ReleaseUpgrade(workspace, request, nodes, request.release)
        if request.release
        else PackageUpgrade(workspace, request, nodes, request.packages, everything=request.everything)
    )
    replacing = bool(request.release) and workspace.topology.traits.builds_images
    if not (replacing or request.version):
        wait_for_installations(workspace)
    plan, timeline = upgrader.plan(), Timeline()
    tell(*plan_lines(plan))
    for gap in () if request.version else cluster_of(workspace.topology).gaps("upgrade").values():
        tell(f"note: {gap}")
    if plan.nodes:
        warn_unapplied_changes(workspace)
    else:
        tell("there is nothing to upgrade")
    if plan.nodes and not request.dry:
        confirm_name(workspace.topology.name, describe_upgrade(plan, deleting=replacing), request.yes)
        upgrader.prepare([node_plan.node for node_plan in plan.nodes])
        timeline = Timeline()
        try:
            change_nodes([upgrader.node_change(node_plan) for node_plan in plan.nodes], request, timeline)
            upgrader.finish()
        finally:
            # List the nodes that need a reboot even after a failure. A repeated command would not list them,
            # because it skips nodes that are already upgraded.
            report_reboots(workspace, upgrader.reboots)
    elif not request.dry and progress.tested_nodes(workspace):  # an upgrade was interrupted after its last node
        change_nodes([], request, timeline)
        upgrader.finish()
    return Upgraded(plan, timeline.rows, list(upgrader.reboots))


def wait_for_installations(workspace: Workspace) -> None:
    """Wait for package installations that are still running on nodes after an interrupted upgrade."""
    for node in progress.nodes_to_repeat(workspace):
        tell(f"waiting for any package installation on {node} to finish")
        packages.wait_for_installation(workspace.host(node), partial(report_wait, node))


def describe_upgrade(plan: UpgradePlan, *, deleting: bool) -> str:
    """Describe the effect of the upgrade for the confirmation prompt.

    Args:
        deleting: Whether the containers of a lab are deleted and created again.
    """
    lost = [data for node_plan in plan.nodes for data in node_plan.losses]
    verb = "deletes and replaces" if deleting else "changes"
    return f"this {verb} {count(len(plan.nodes), 'node')}{'; lost: ' if lost else ''}{', '.join(lost)}"


def report_reboots(workspace: Workspace, nodes: Mapping[str, Sequence[str]]) -> None:
    """Report why these nodes need a reboot, and how to reboot them."""
    for node, reasons in nodes.items():
        reboot = f"{command_line(workspace, f'ssh {node}')} -- sudo reboot"
        tell(f"{node} needs a reboot for all updates to take effect: {reboot}")
        tell(f"  {'; '.join(reasons)}")
    if nodes:
        tell(
            "Reboot one node at a time. Before each reboot, move the node's writes\n"
            "(`cluster switchover`) and clients (`cluster node drain`) to other nodes."
        )
