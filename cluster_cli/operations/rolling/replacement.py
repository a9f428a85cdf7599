"""Replace a node's machine for `cluster node replace`.

First the other nodes take over. Then the new machine gets the node's services and data.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.document import Document
from cluster_cli.operations.nodes_in_use import unreachable_machines
from cluster_cli.operations.rolling.changes import Options, Result, name_to_type, report_diff
from cluster_cli.operations.rolling.new_machine import prepare_machine, refuse_invalid_settings
from cluster_cli.operations.rolling.removal import report_remaining, uninstall
from cluster_cli.operations.rolling.running_copy import status_in_sync, wait_for_running_copy
from cluster_cli.operations.rolling.timeline import Timeline, report_wait, warn_unapplied_changes
from cluster_cli.operations.rolling.traffic import apply_unverified, open_drained_workspace
from cluster_cli.operations.rolling.turns import NodeChange, change_nodes
from cluster_cli.operations.upgrade import system_tables
from cluster_cli.operations.upgrade.losses import data_only_on_node
from cluster_cli.operations.upgrade.machine_settings import (
    is_different_machine,
    prepare_settings_change,
    write_settings,
)
from cluster_cli.operations.upgrade.order import client_effects
from cluster_cli.operations.upgrade.releases import downgrade_obstacle, is_newer
from cluster_cli.operations.upgrade.safety import refuse_needed_node
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.runs.run import record_command

STEPS = "the other nodes take over; the new machine of {} gets its services, copies their data, and is verified"
DELETION_WARNING = "this deletes {} with its disks"
MACHINE_WARNING = "the new machine becomes {}, and the services are uninstalled from the old one if it answers"


@dataclass(frozen=True, kw_only=True)
class Replacement(Options):
    """The request to give a node a new machine.

    Attributes:
        settings: The node's new settings for the topology: `address`, `host` (for SSH) or `release`.
    """

    node: str
    settings: Mapping[str, str]


@dataclass
class Replaced(Result):
    """The result of a replacement. `timeline` has the rows of its `Timeline`."""

    timeline: list[dict[str, Any]] = field(default_factory=list)


def replace_node(options: Replacement) -> Replaced:
    """Replace a node's machine."""
    node, settings = options.node, options.settings
    workspace, timeline = Workspace.open(options.cluster), Timeline()
    workspace.host(node)
    refuse_invalid_settings(workspace, node, settings)
    confirm_secrets(workspace)
    changed = prepare_settings_change(workspace, node, settings)
    if not options.dry:
        wait_for_running_copy(workspace, node, replacing=True)
    document = status_in_sync(workspace, node)
    refuse_needed_node(workspace.topology, document, node, replacing=True)
    if "release" in settings:
        refuse_older_software(workspace, document, node, settings["release"])
    result = Replaced("replace", [node], timeline=timeline.rows)
    if changed.diff:
        report_diff(changed, result)
    tell(f"steps: {STEPS.format(node)}")
    impact = "; ".join(client_effects(workspace.topology, document, node)) or "notice nothing"
    tell(f"clients: {impact}")
    lost = ", ".join(data_only_on_node(workspace.topology, node))
    if lost:
        tell(f"you will lose: {lost}")
    warn_unapplied_changes(workspace)
    if not options.dry:
        warning = (DELETION_WARNING if workspace.topology.traits.creates_nodes else MACHINE_WARNING).format(node)
        confirm_name(
            name_to_type(workspace, [node]), f"{warning}{'; you will lose: ' if lost else ''}{lost}", options.yes
        )
        settings = prepare_machine(workspace, changed, node, settings, options)
        try:
            change_nodes([replacement_change(node, settings, options, result)], options, timeline)
        finally:
            report_remaining(result)
    return result


def refuse_older_software(workspace: Workspace, document: Document, node: str, release: str) -> None:
    """Raise ClusterError if a lab node with this release could not copy its data from the other nodes."""
    topology = workspace.topology
    newer_nodes = [name for name in topology.nodes if is_newer(topology.release_of(name), release)]
    if node in newer_nodes and (reason := downgrade_obstacle(topology, document, node, newer_nodes)):
        message, hint = f"{node} cannot go back to {release}", "repeat the command without --release"
        raise ClusterError(message, why=f"{reason}; nothing was changed", hint=hint, code=Exit.USAGE)


def replacement_change(
    node: str, settings: Mapping[str, str], options: Options, result: Result | None = None
) -> NodeChange:
    """Return the change that gives a node a new machine.

    Args:
        result: Records what was uninstalled from the old machine, and which services remain on it.
    """
    result = result or Result("replace", [node])

    def replace_machine(workspace: Workspace) -> None:
        if workspace.topology.traits.creates_nodes:
            delete_machine(workspace, node)
        elif is_different_machine(workspace, node, settings):
            retire_machine(workspace, node, options, result)
        write_settings(Workspace.open(options.cluster), node, settings)
        apply_unverified(open_drained_workspace(options), options, required=[node])
        new_workspace = open_drained_workspace(options)  # the platform may have chosen a new address
        system_tables.upgrade_system_tables(new_workspace, node, partial(report_wait, node))

    return NodeChange(node, "gets a new machine", replace_machine, replacing=True)


def retire_machine(workspace: Workspace, node: str, options: Options, result: Result) -> None:
    """Uninstall the services from the old machine if it responds. Raises ClusterError if uninstalling fails."""
    if unreachable_machines(workspace, [node]):
        result.remaining[node] = workspace.host(node).units
    elif not uninstall([node], options, result):
        if result.code == Exit.INTERRUPTED:
            raise KeyboardInterrupt
        hint = "fix the problem, or power off the old machine"
        raise ClusterError(f"the services could not be uninstalled from the old machine of {node}", hint=hint)


def delete_machine(workspace: Workspace, node: str) -> None:
    """Shut down a node's machine, and delete it with its data."""
    provider = open_provider(workspace)
    if node in provider.states():
        with record_command(workspace, "node-replace", {"node": node}):
            provider.remove([node], lambda _node, _text: None)
