"""The settings of a node that belong to its machine, and change with it: address, host key, SSH host, release."""

from collections.abc import Mapping
from functools import reduce
from typing import Any

from cluster_cli.operations.topology_change import Changed, Refusal, change
from cluster_cli.render.node_edits.settings import set_ssh, set_value
from cluster_cli.render.workspace import Workspace

SSH = ("host", "host_key")  # settings below `ssh`


def changed_settings(workspace: Workspace, node: str, settings: Mapping[str, str]) -> Changed:
    """Return the topology file with new settings of a node."""
    refusal = Refusal(f"{node} cannot be replaced", "fix the listed problems")
    ssh_settings = {key: value for key, value in settings.items() if key in SSH}
    others = [(key, value) for key, value in settings.items() if key not in SSH]
    known: Any = workspace.topology.nodes[node].ssh.model_dump(mode="json", exclude_none=True)

    def edited(text: str) -> str:
        text = reduce(lambda old, pair: set_value(old, node, *pair), others, text)
        return set_ssh(text, node, known, ssh_settings) if ssh_settings else text

    return change(workspace, [node], edited, refusal)


def write_settings(workspace: Workspace, node: str, settings: Mapping[str, str]) -> None:
    """Write new settings of a node to the topology file."""
    changed = changed_settings(workspace, node, settings)
    if changed.difference:
        changed.write(workspace.paths.lock)


def is_moved(workspace: Workspace, node: str, settings: Mapping[str, str]) -> bool:
    """Return whether the new settings refer to a different machine than the topology file does."""
    known = workspace.topology.nodes[node]
    now = {"address": str(known.address), "host": known.ssh.host}
    return any(key in settings and settings[key] != value for key, value in now.items())
