"""The steps of `cluster node replace`: other nodes take over, then a new machine gets the services and data."""

import json
from collections.abc import Mapping
from dataclasses import asdict

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.new_machine import prepare_machine, refuse_settings
from cluster_cli.commands.node_changes import Options, Result, show_difference
from cluster_cli.commands.node_removal import show_remaining, uninstall
from cluster_cli.commands.node_traffic import apply_all, open_drained
from cluster_cli.commands.node_turns import Turn, take_turns
from cluster_cli.commands.timeline import Timeline, show_unapplied
from cluster_cli.lab.workspace_lab import lab_of
from cluster_cli.operations.nodes_in_use import silent_machines
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.upgrade import system_tables
from cluster_cli.operations.upgrade.losses import losses
from cluster_cli.operations.upgrade.machine_settings import changed_settings, is_moved, write_settings
from cluster_cli.operations.upgrade.order import effects
from cluster_cli.operations.upgrade.safety import refuse_needed
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.run import noted

LOSS = "this deletes {} with its disks"
NEW_MACHINE = "the new machine becomes {}, and the old one is uninstalled if it answers"


def replace_node(node: str, settings: Mapping[str, str], options: Options) -> int:
    """Replace the machine of a node. Return the exit code.

    Args:
        settings: The node's new settings for the topology: `address`, `host` (for SSH) or `release`.
    """
    workspace, timeline = Workspace.open(options.cluster), Timeline()
    workspace.host(node)
    refuse_settings(workspace, node, settings)
    changed = changed_settings(workspace, node, settings)
    document = gather(workspace.topology, workspace.inventory)
    refuse_needed(workspace.topology, document, node, replacing=True)
    result = Result("replace", [node])
    if changed.difference:
        show_difference(changed, options, result)
    found = "; ".join(effects(workspace.topology, document, node)) or "notice nothing"
    click.echo(f"clients: {found}", err=True)
    lost = ", ".join(losses(workspace.topology, node))
    if lost:
        click.echo(f"lost: {lost}", err=True)
    show_unapplied(workspace)
    if not options.dry:
        what = (LOSS if workspace.topology.is_lab else NEW_MACHINE).format(node)
        confirm_name(node, f"{what}{'; lost: ' if lost else ''}{lost}", options.yes)
        settings = prepare_machine(workspace, changed, node, settings, options)
        try:
            take_turns([replacement(node, settings, options, result)], options, timeline)
        finally:
            show_remaining(result)
    if options.as_json:
        click.echo(json.dumps({"schema_version": 1, **asdict(result), "timeline": timeline.rows}, indent=1))
    else:
        again = "the same command without --dry-run" if options.dry else f"cluster status {short_path(workspace)}"
        click.echo(f"next: {again}", err=True)
    return Exit.OK


def replacement(node: str, settings: Mapping[str, str], options: Options, result: Result | None = None) -> Turn:
    """Return the change that gives a node a new machine.

    Args:
        result: Records what was uninstalled from the old machine, and which services are left on it.
    """
    result = result or Result("replace", [node])

    def work(workspace: Workspace) -> None:
        if workspace.topology.is_lab:
            remove_container(workspace, node)
        elif is_moved(workspace, node, settings):
            retire_machine(workspace, node, options, result)
        write_settings(Workspace.open(options.cluster), node, settings)
        new = open_drained(options)
        apply_all(new, options, needed=[node])
        system_tables.adapt(new, node)

    return Turn(node, "gets a new machine", work, replacing=True)


def retire_machine(workspace: Workspace, node: str, options: Options, result: Result) -> None:
    """Uninstall the services from the old machine if it answers. Raises ClusterError if they could still run."""
    if silent_machines(workspace, [node]):
        result.remaining[node] = workspace.host(node).units
    elif not uninstall([node], options, result):
        if result.code == Exit.INTERRUPTED:
            raise KeyboardInterrupt
        hint = "solve the problem, or power the old machine off"
        raise ClusterError(f"the old machine of {node} was not uninstalled", hint=hint)


def remove_container(workspace: Workspace, node: str) -> None:
    """Shut down the container of a node, and delete it with its data."""
    lab = lab_of(workspace)
    if node in lab.states():
        with noted(workspace, "node-replace", {"node": node}):
            lab.remove([node], lambda _node, _text: None)
