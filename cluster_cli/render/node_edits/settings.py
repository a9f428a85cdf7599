"""Set or remove a node's setting in the text of a topology file."""

import json
from collections.abc import Mapping

from cluster_cli.render.node_edits.references import entry_indexes, nodes_element
from cluster_cli.render.node_edits.yaml_text import with_entry, with_setting, without_entry


def set_value(text: str, node: str, key: str, value: str) -> str:
    """Set a value for one node. If only a range defines the node, the node gets its own entry."""
    nodes = nodes_element(text)
    last_index = entry_indexes(nodes, node)[-1]
    entry = nodes.entries[last_index]
    if entry.name.scalar != node:
        return with_entry(text, nodes, last_index, f"{node}: {{{key}: {value}}}")
    for setting in entry.value.entries:
        if setting.name.scalar == key and setting.value.entries and not setting.value.flow:
            return f"{text[: setting.name.end]}: {value}{text[setting.value.end :]}"
        if setting.name.scalar == key:
            return text[: setting.value.start] + value + text[setting.value.end :]
    return with_setting(text, entry.value, f"{key}: {value}")


def set_ssh(text: str, node: str, values: Mapping[str, str], changed: Mapping[str, str]) -> str:
    """Change SSH settings of one node.

    Args:
        values: All current SSH settings of the node. If a changed setting is not written in the node's own entry
            (it could come from a YAML anchor), the entry gets a complete new `ssh` map, based on these values.
        changed: The settings to change.
    """
    nodes = nodes_element(text)
    entry = nodes.entries[entry_indexes(nodes, node)[-1]]
    settings = entry.value.entries if entry.name.scalar == node else ()
    ssh_entries = [
        ssh_entry for setting in settings if setting.name.scalar == "ssh" for ssh_entry in setting.value.entries
    ]
    if not set(changed) <= {ssh_entry.name.scalar for ssh_entry in ssh_entries}:
        return set_value(text, node, "ssh", json.dumps({**values, **changed}))
    for ssh_entry in reversed(ssh_entries):
        if ssh_entry.name.scalar in changed:
            text = text[: ssh_entry.value.start] + changed[ssh_entry.name.scalar] + text[ssh_entry.value.end :]
    return text


def remove_value(text: str, node: str, key: str) -> str:
    """Remove a setting from a node's own entry.

    If the entry becomes empty and a range also defines the node, the entry is deleted.
    """
    nodes = nodes_element(text)
    indexes = entry_indexes(nodes, node)
    entry = nodes.entries[indexes[-1]]
    settings = entry.value.entries
    matches = [index for index, setting in enumerate(settings) if setting.name.scalar == key]
    if entry.name.scalar != node or not matches:
        return text
    if len(settings) > 1:
        return without_entry(text, entry.value, matches[0])
    if len(indexes) > 1:
        return without_entry(text, nodes, indexes[-1])
    if "#" in text[entry.name.end : entry.value.start]:  # keep the comments above the setting
        return text[: entry.value.start] + "{}" + text[entry.value.end :]
    return text[: entry.name.end] + ": {}" + text[entry.value.end :]
