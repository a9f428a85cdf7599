"""Set and remove a setting of a node."""

import json
from collections.abc import Mapping

from cluster_cli.render.node_edits.references import nodes_in, numbers_of
from cluster_cli.render.node_edits.yaml_text import with_entry, with_setting, without


def set_value(text: str, node: str, key: str, value: str) -> str:
    """Set a value for one node. A node of a range gets its own entry."""
    nodes = nodes_in(text)
    last = numbers_of(nodes, node)[-1]
    entry = nodes.entries[last]
    if entry.name.word != node:
        return with_entry(text, nodes, last, f"{node}: {{{key}: {value}}}")
    for setting in entry.value.entries:
        if setting.name.word == key:
            return text[: setting.value.start] + value + text[setting.value.end :]
    return with_setting(text, entry.value, f"{key}: {value}")


def set_ssh(text: str, node: str, values: Mapping[str, str], changed: Mapping[str, str]) -> str:
    """Change SSH settings of one node.

    Args:
        values: All current SSH settings of the node. Some may come from a YAML anchor, and must then be copied.
        changed: The settings to change.
    """
    nodes = nodes_in(text)
    entry = nodes.entries[numbers_of(nodes, node)[-1]]
    settings = entry.value.entries if entry.name.word == node else ()
    own = [each for setting in settings if setting.name.word == "ssh" for each in setting.value.entries]
    if not set(changed) <= {each.name.word for each in own}:
        return set_value(text, node, "ssh", json.dumps({**values, **changed}))
    for each in reversed(own):
        if each.name.word in changed:
            text = text[: each.value.start] + changed[each.name.word] + text[each.value.end :]
    return text


def remove_value(text: str, node: str, key: str) -> str:
    """Remove a setting from a node's own entry. An emptied entry is deleted if a range also defines the node."""
    nodes = nodes_in(text)
    numbers = numbers_of(nodes, node)
    entry = nodes.entries[numbers[-1]]
    settings = entry.value.entries
    found = [number for number, setting in enumerate(settings) if setting.name.word == key]
    if entry.name.word != node or not found:
        return text
    if len(settings) > 1:
        return without(text, entry.value, found[0])
    if len(numbers) > 1:
        return without(text, nodes, numbers[-1])
    if "#" in text[entry.name.end : entry.value.start]:  # keep the comments above the setting
        return text[: entry.value.start] + "{}" + text[entry.value.end :]
    return text[: entry.name.end] + ": {}" + text[entry.value.end :]
