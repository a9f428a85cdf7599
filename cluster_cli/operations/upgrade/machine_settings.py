"""Update the settings that change when a node gets a new machine: address, host key, SSH host and release."""

from collections.abc import Mapping
from functools import reduce
from typing import Any

from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change
from cluster_cli.render.node_edits.settings import set_ssh, set_value
from cluster_cli.render.workspace import Workspace

SSH_KEYS = ("host", "host_key")  # these settings are nested under the node's `ssh` key


def prepare_settings_change(workspace: Workspace, node: str, settings: Mapping[str, str]) -> TopologyChange:
    """Return the topology change that gives a node these settings, without writing it."""
    refusal = Refusal(f"{node} cannot be replaced", "fix the listed problems")
    ssh_settings = {key: value for key, value in settings.items() if key in SSH_KEYS}
    others = [(key, value) for key, value in settings.items() if key not in SSH_KEYS]
    current_ssh: Any = workspace.topology.nodes[node].ssh.model_dump(mode="json", exclude_none=True)

    def edit_text(text: str) -> str:
        text = reduce(lambda old, pair: set_value(old, node, *pair), others, text)
        return set_ssh(text, node, current_ssh, ssh_settings) if ssh_settings else text

    return prepare_change(workspace, [node], edit_text, refusal)


def write_settings(workspace: Workspace, node: str, settings: Mapping[str, str]) -> None:
    """Write a node's new settings to the topology file."""
    pending = prepare_settings_change(workspace, node, settings)
    if pending.diff:
        pending.write(workspace.paths.lock)


def is_different_machine(workspace: Workspace, node: str, settings: Mapping[str, str]) -> bool:
    """Return whether the new settings refer to a different machine than the topology file does."""
    node_settings = workspace.topology.nodes[node]
    current = {"address": str(node_settings.address), "host": node_settings.ssh.host}
    return any(key in settings and settings[key] != value for key, value in current.items())
