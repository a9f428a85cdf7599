"""The steps of `cluster upgrade`: show the plan, ask, and change one node after the other."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.counts import count
from cluster_cli.base.errors import Exit
from cluster_cli.commands.node_changes import Options
from cluster_cli.commands.node_turns import take_turns
from cluster_cli.commands.package_upgrade import PackageUpgrade
from cluster_cli.commands.release_upgrade import ReleaseUpgrade
from cluster_cli.commands.timeline import Timeline, show_unapplied
from cluster_cli.operations.upgrade import packages, progress
from cluster_cli.operations.upgrade.plan import UpgradePlan, lines
from cluster_cli.render.workspace import Workspace, command_line, short_path


@dataclass(frozen=True)
class Request:
    """What to upgrade.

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
    def of(cls, context: click.Context, given: Mapping[str, Any]) -> "Request":
        """Return the request of a command line. Raises UsageError if its options conflict."""
        own = {key: given[key] for key in ("packages", "everything", "release", "nodes")}
        if sum(map(bool, (own["packages"], own["everything"], own["release"]))) > 1:
            raise click.UsageError("use only one of PACKAGE, --all and --release", context)
        rest = {key: value for key, value in given.items() if key not in own}
        return cls(Options.of(context, {**rest, "applying": True}), **own)


def upgrade(request: Request) -> int:
    """Show the plan, ask, and upgrade the nodes. Return the exit code."""
    workspace, options = Workspace.open(request.options.cluster), request.options
    nodes = [workspace.host(name).name for name in request.nodes]
    work = (
        ReleaseUpgrade(workspace, options, nodes, request.release)
        if request.release
        else PackageUpgrade(workspace, options, nodes, request.packages, everything=request.everything)
    )
    if not (request.release and workspace.topology.is_lab):
        wait_for_installations(workspace)
    plan, timeline, lab = work.plan(), Timeline(), workspace.topology.is_lab
    for line in (*lines(plan), *(() if plan.nodes else ("there is nothing to upgrade",))):
        click.echo(line, err=True)
    if plan.nodes:
        show_unapplied(workspace)
    if plan.nodes and not options.dry:
        confirm_name(
            workspace.topology.name, consequence(plan, deleting=bool(request.release) and lab), options.yes
        )
        work.prepare([each.node for each in plan.nodes])
        timeline = Timeline()
        try:
            take_turns([work.turn(each) for each in plan.nodes], options, timeline)
            work.finish()
        finally:  # also after a failure, because the next run skips the nodes that are done
            show_reboots(workspace, work.reboots)
    elif not options.dry and progress.tested(workspace):  # an upgrade was interrupted after its last node
        take_turns([], options, timeline)
        work.finish()
    if options.as_json:
        document = {"verb": "upgrade", **asdict(plan), "timeline": timeline.rows, "code": Exit.OK}
        document["reboots"] = list(dict.fromkeys(work.reboots))
        click.echo(json.dumps({"schema_version": 1, **document}, indent=1))
    elif plan.nodes:
        again, test = "the same command without --dry-run", f"cluster verify {short_path(workspace)}"
        click.echo(f"next: {again if options.dry else test}", err=True)
    return Exit.OK


def wait_for_installations(workspace: Workspace) -> None:
    """Wait for package installations that are still running on nodes after an interrupted upgrade."""
    for node in progress.to_repeat(workspace):
        click.echo(f"waiting until {node} has no installation running", err=True)
        packages.wait_for_installation(workspace.host(node))


def consequence(plan: UpgradePlan, *, deleting: bool) -> str:
    """Return what the upgrade does, for the confirmation prompt.

    Args:
        deleting: Whether the containers of a lab are deleted and created again.
    """
    lost = [data for each in plan.nodes for data in each.losses]
    what = "deletes and replaces" if deleting else "changes"
    return f"this {what} {count(len(plan.nodes), 'node')}{'; lost: ' if lost else ''}{', '.join(lost)}"


def show_reboots(workspace: Workspace, nodes: Sequence[str]) -> None:
    """Print how to reboot the nodes that need it."""
    for node in dict.fromkeys(nodes):
        reboot = f"{command_line(workspace, f'ssh {node}')} -- sudo reboot"
        click.echo(f"{node} needs a reboot to use all updates: {reboot}", err=True)
    if nodes:
        click.echo(
            "Reboot one node at a time. First move writes (cluster switchover) and clients (cluster node drain).",
            err=True,
        )
