"""Add a node to `nodes` in the text of a topology file.

The new node can be modelled on an existing node. It is then also added to every list that names the existing node.
"""

import re
from collections.abc import Mapping
from dataclasses import replace

from cluster_cli.render.node_edits.references import (
    Reference,
    entry_indexes,
    find_references,
    format_pattern,
    nodes_element,
)
from cluster_cli.render.node_edits.yaml_text import Element, find_key, separator, with_entry
from cluster_cli.topology.disks import WORLDWIDE_NAME
from cluster_cli.topology.ranges import RANGE, add_to_address, as_range, expand

# These settings are specific to one machine, so they are not copied to the new node.
MACHINE_SETTINGS = {"address", "ipv6_address", "addresses", "interfaces", "routes", "take_over", "drained"}
MACHINE_SSH_SETTINGS = {"host", "host_key"}
ANCHOR = re.compile(r"&\S+\s+")
Settings = Mapping[str, str]


def add(text: str, node: str, like: str | None, settings: Settings, *, at_end: bool) -> str:
    """Add a node with these settings.

    Args:
        like: An existing node whose services and settings the new node gets. `settings` overrides its values.
        at_end: Whether to add the node at the end of `nodes` instead of after `like`. A lab assigns addresses in
            the order of `nodes`, so inserting a node would change the addresses of the nodes after it.
    """
    nodes = nodes_element(text)
    last_index = len(nodes.entries) - 1
    if like is None:
        return add_entry(text, nodes, last_index, node, settings)
    indexes = entry_indexes(nodes, like)
    last = nodes.entries[indexes[-1]]
    longer_range = extend_range(last.name.scalar, node) if indexes[-1] == last_index or not at_end else None
    if longer_range and range_gives_settings(last.value, len(expand(last.name.scalar)), settings):
        text = text[: last.name.start] + format_pattern(longer_range, nodes) + text[last.name.end :]
    else:
        all_settings = dict(settings)
        for index in reversed(indexes):  # the node's own entry has priority over a range
            all_settings = {**common_settings(text, nodes.entries[index].value), **all_settings}
        text = add_entry(text, nodes, last_index if at_end else indexes[-1], node, address_first(all_settings))
    while reference := next(
        (candidate for candidate in find_references(text, like) if lacks_node(candidate, node)), None
    ):
        text = add_after_reference(text, reference, node)
    return text


def lacks_node(reference: Reference, node: str) -> bool:
    """Return whether the list or map that contains this reference does not have the node yet."""
    return not reference.single and not any(
        node in expand(entry.name.scalar) for entry in reference.parent.entries
    )


def add_after_reference(text: str, reference: Reference, node: str) -> str:
    """Insert a node after a reference to an existing node. In a map, copy the existing node's value."""
    name, value = reference.entry.name, reference.entry.value
    if longer_range := extend_range(reference.pattern, node):
        return text[: name.start] + format_pattern(longer_range, reference.parent) + text[name.end :]
    value_suffix = f": {format_on_one_line(text, value)}" if reference.entry.key else ""
    return with_entry(text, *reference.positions[-1], node + value_suffix)


def extend_range(pattern: str, node: str) -> str | None:
    """Return the range `pattern`, extended by the node.

    Return None if `pattern` is not a range, or if the node's name is not the next name after the range.
    """
    ranges = as_range([*expand(pattern), node]) if RANGE.search(pattern) else []
    return ranges[0] if len(ranges) == 1 else None


def range_gives_settings(value: Element, count: int, settings: Settings) -> bool:
    """Return whether the new node would get `settings` if it were appended to a range of `count` nodes.

    Args:
        value: The settings that the file gives to the range.
    """
    if value.alias:
        return not settings
    positions = {key: find_key(value, key) for key in settings}
    values = {
        key: position[0].entries[position[1]].value.scalar for key, position in positions.items() if position
    }
    if "address" in values:
        values["address"] = add_to_address(values["address"], count)
    return values == settings and not has_ranges(value)


def has_ranges(value: Element) -> bool:
    """Return whether the value of a setting, or any value nested in it, contains a range."""
    return bool(RANGE.search(value.scalar)) or any(has_ranges(entry.value) for entry in value.entries)


def add_entry(text: str, nodes: Element, index: int, node: str, settings: Settings) -> str:
    """Add an entry to `nodes` after the entry at `index`, in the same YAML style."""
    value = nodes.entries[index].value
    rows = [f"{key}: {setting}" for key, setting in settings.items()]
    if value.entries and not value.flow and rows:
        indented = separator(text, value, 0)
        return with_entry(text, nodes, index, f"{node}:{indented}{indented.join(rows)}")
    return with_entry(text, nodes, index, f"{node}: {{{', '.join(rows)}}}")


def address_first(settings: Settings) -> Settings:
    """Return the settings with the address first."""
    return dict(sorted(settings.items(), key=lambda row: row[0] != "address"))


def common_settings(text: str, value: Element) -> dict[str, str]:
    """Return a node's settings, except for the machine-specific ones, which must not be copied to another node."""
    if value.alias:
        return {"<<": text[value.start : value.end]}
    settings = {}
    for entry in value.entries:
        name, setting = entry.name.scalar, entry.value
        if name == "ssh" and not setting.alias:
            kept = tuple(
                ssh_entry for ssh_entry in setting.entries if ssh_entry.name.scalar not in MACHINE_SSH_SETTINGS
            )
            if kept:
                settings[name] = format_on_one_line(text, replace(setting, entries=kept))
        elif name not in MACHINE_SETTINGS and not lists_worldwide_disks(setting):
            settings[name] = format_on_one_line(text, setting)
    return settings


def lists_worldwide_disks(setting: Element) -> bool:
    """Return whether a setting lists disks by their worldwide names, which no other machine has."""
    return not setting.is_map and any(WORLDWIDE_NAME.fullmatch(entry.value.scalar) for entry in setting.entries)


def format_on_one_line(text: str, value: Element) -> str:
    """Return a value on one line, without comments and without its anchor."""
    if not value.entries:
        return ANCHOR.sub("", text[value.start : value.end], count=1)
    parts = [
        (f"{entry.key.scalar}: " if entry.key else "") + format_on_one_line(text, entry.value)
        for entry in value.entries
    ]
    return f"{{{', '.join(parts)}}}" if value.is_map else f"[{', '.join(parts)}]"
