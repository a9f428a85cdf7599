"""Run `cluster upgrade`: show the plan, ask for confirmation, and upgrade one node at a time."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from functools import partial
from typing import Any

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.counts import count
from cluster_cli.base.errors import Exit
from cluster_cli.commands.node_changes import Options
from cluster_cli.commands.node_turns import change_nodes
from cluster_cli.commands.package_upgrade import PackageUpgrade
from cluster_cli.commands.release_upgrade import ReleaseUpgrade
from cluster_cli.commands.timeline import Timeline, print_wait, warn_unapplied_changes
from cluster_cli.operations.upgrade import packages, progress
from cluster_cli.operations.upgrade.plan import UpgradePlan, plan_lines
from cluster_cli.render.workspace import Workspace, command_line, short_path


@dataclass(frozen=True)
class Request:
    """The options that select the packages and nodes to upgrade.

    Attributes:
        packages: The names of the packages to upgrade; empty if none were named.
        everything: Whether to install all updates, and not only security updates.
        release: The Debian release to upgrade to; None for an upgrade of packages.
        nodes: The nodes to upgrade; empty for all.
    """

    options: Options
    packages: Sequence[str]
    everything: bool
    release: str | None
    nodes: Sequence[str]

    @classmethod
    def from_context(cls, context: click.Context, options: Mapping[str, Any]) -> "Request":
        """Build a request from the command-line options. Raises UsageError if they conflict."""
        upgrade_options = {key: options[key] for key in ("packages", "everything", "release", "nodes")}
        if (
            sum(
                map(bool, (upgrade_options["packages"], upgrade_options["everything"], upgrade_options["release"]))
            )
            > 1
        ):
            raise click.UsageError("use only one of PACKAGE, --all and --release", context)
        common_options = {key: value for key, value in options.items() if key not in upgrade_options}
        return cls(Options.from_context(context, {**common_options, "applying": True}), **upgrade_options)


def upgrade(request: Request) -> int:
    """Show the plan, ask for confirmation, and upgrade the nodes. Return the exit code."""
    workspace, options = Workspace.open(request.options.cluster), request.options
    nodes = [workspace.host(name).name for name in request.nodes]
    upgrader = (
        ReleaseUpgrade(workspace, options, nodes, request.release)
        if request.release
        else PackageUpgrade(workspace, options, nodes, request.packages, everything=request.everything)
    )
    if not (request.release and workspace.topology.is_lab):
        wait_for_installations(workspace)
    plan, timeline, is_lab = upgrader.plan(), Timeline(), workspace.topology.is_lab
    for line in (*plan_lines(plan), *(() if plan.nodes else ("there is nothing to upgrade",))):
        click.echo(line, err=True)
    if plan.nodes:
        warn_unapplied_changes(workspace)
    if plan.nodes and not options.dry:
        confirm_name(
            workspace.topology.name, describe_upgrade(plan, deleting=bool(request.release) and is_lab), options.yes
        )
        upgrader.prepare([node_plan.node for node_plan in plan.nodes])
        timeline = Timeline()
        try:
            change_nodes([upgrader.node_change(node_plan) for node_plan in plan.nodes], options, timeline)
            upgrader.finish()
        finally:
            # List the nodes that need a reboot even after a failure. A repeated command would not list them,
            # because it skips nodes that are already upgraded.
            show_reboots(workspace, upgrader.reboots)
    elif not options.dry and progress.tested_nodes(workspace):  # an upgrade was interrupted after its last node
        change_nodes([], options, timeline)
        upgrader.finish()
    if options.as_json:
        document = {"verb": "upgrade", **asdict(plan), "timeline": timeline.rows, "code": Exit.OK}
        document["reboots"] = list(upgrader.reboots)
        click.echo(json.dumps({"schema_version": 1, **document}, indent=1))
    elif plan.nodes:
        rerun_hint, verify_command = (
            "the same command without --dry-run",
            f"cluster verify {short_path(workspace)}",
        )
        click.echo(f"next: {rerun_hint if options.dry else verify_command}", err=True)
    return Exit.OK


def wait_for_installations(workspace: Workspace) -> None:
    """Wait for package installations that are still running on nodes after an interrupted upgrade."""
    for node in progress.nodes_to_repeat(workspace):
        click.echo(f"waiting for any package installation on {node} to finish", err=True)
        packages.wait_for_installation(workspace.host(node), partial(print_wait, node))


def describe_upgrade(plan: UpgradePlan, *, deleting: bool) -> str:
    """Describe the effect of the upgrade for the confirmation prompt.

    Args:
        deleting: Whether the containers of a lab are deleted and created again.
    """
    lost = [data for node_plan in plan.nodes for data in node_plan.losses]
    verb = "deletes and replaces" if deleting else "changes"
    return f"this {verb} {count(len(plan.nodes), 'node')}{'; lost: ' if lost else ''}{', '.join(lost)}"


def show_reboots(workspace: Workspace, nodes: Mapping[str, Sequence[str]]) -> None:
    """Print why these nodes need a reboot, and how to reboot them."""
    for node, reasons in nodes.items():
        reboot = f"{command_line(workspace, f'ssh {node}')} -- sudo reboot"
        click.echo(f"{node} needs a reboot for all updates to take effect: {reboot}", err=True)
        click.echo(f"  {'; '.join(reasons)}", err=True)
    if nodes:
        click.echo(
            "Reboot one node at a time. Before each reboot, move the node's writes\n"
            "(`cluster switchover`) and clients (`cluster node drain`) to other nodes.",
            err=True,
        )
