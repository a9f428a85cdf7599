"""Add a node to `nodes`, and to every list that names the node it is modelled on."""

import re
from collections.abc import Mapping
from dataclasses import replace

from cluster_cli.render.node_edits.references import Reference, nodes_in, numbers_of, references, written
from cluster_cli.render.node_edits.yaml_text import Element, find, separator, with_entry
from cluster_cli.topology.ranges import RANGE, add_to_address, as_range, expand

# Settings that belong to one machine.
OWN = {"address", "ipv6_address", "addresses", "interfaces", "routes", "take_over", "drained"}
OWN_SSH = {"host", "host_key"}
ANCHOR = re.compile(r"&\S+\s+")
Settings = Mapping[str, str]


def add(text: str, node: str, like: str | None, settings: Settings, *, at_end: bool) -> str:
    """Add a node with these settings.

    Args:
        like: An existing node whose services and remaining settings the new node gets.
        at_end: Whether to add the node at the end of `nodes`, and not after `like`. A lab assigns addresses in the
            order of `nodes`, so inserting a node would change the addresses of the nodes after it.
    """
    nodes = nodes_in(text)
    end = len(nodes.entries) - 1
    if like is None:
        return add_entry(text, nodes, end, node, settings)
    numbers = numbers_of(nodes, like)
    last = nodes.entries[numbers[-1]]
    longer = extended(last.name.word, node) if numbers[-1] == end or not at_end else None
    if longer and continues(last.value, len(expand(last.name.word)), settings):
        text = text[: last.name.start] + written(longer, nodes) + text[last.name.end :]
    else:
        all_settings = dict(settings)
        for number in reversed(numbers):  # the node's own entry has priority over a range
            all_settings = {**common_settings(text, nodes.entries[number].value), **all_settings}
        text = add_entry(text, nodes, end if at_end else numbers[-1], node, in_order(all_settings))
    while found := next((each for each in references(text, like) if lacks(each, node)), None):
        text = add_beside(text, found, node)
    return text


def lacks(found: Reference, node: str) -> bool:
    """Return whether a reference is in a list or map of names that does not have the node yet."""
    return not found.single and not any(node in expand(entry.name.word) for entry in found.parent.entries)


def add_beside(text: str, found: Reference, node: str) -> str:
    """Add a node after a reference to another node. In a map, the new node gets the same value."""
    name, value = found.entry.name, found.entry.value
    if longer := extended(found.word, node):
        return text[: name.start] + written(longer, found.parent) + text[name.end :]
    beside = f": {on_one_line(text, value)}" if found.entry.key else ""
    return with_entry(text, *found.positions[-1], node + beside)


def extended(word: str, node: str) -> str | None:
    """Return the range `word` extended by the node; None if it is not a range that the node continues."""
    found = as_range([*expand(word), node]) if RANGE.search(word) else []
    return found[0] if len(found) == 1 else None


def continues(value: Element, count: int, settings: Settings) -> bool:
    """Return whether the next node of a range of `count` nodes would have these settings."""
    if value.alias:
        return not settings
    positions = {key: find(value, key) for key in settings}
    words = {key: position[0].entries[position[1]].value.word for key, position in positions.items() if position}
    if "address" in words:
        words["address"] = add_to_address(words["address"], count)
    return words == settings and not has_ranges(value)


def has_ranges(value: Element) -> bool:
    """Return whether a setting of a range of nodes is also a range."""
    return bool(RANGE.search(value.word)) or any(has_ranges(entry.value) for entry in value.entries)


def add_entry(text: str, nodes: Element, number: int, node: str, settings: Settings) -> str:
    """Add an entry to `nodes` after another one, in the same style."""
    value = nodes.entries[number].value
    rows = [f"{key}: {setting}" for key, setting in settings.items()]
    if value.entries and not value.flow and rows:
        indented = separator(text, value, 0)
        return with_entry(text, nodes, number, f"{node}:{indented}{indented.join(rows)}")
    return with_entry(text, nodes, number, f"{node}: {{{', '.join(rows)}}}")


def in_order(settings: Settings) -> Settings:
    """Return the settings with the address first."""
    return dict(sorted(settings.items(), key=lambda row: row[0] != "address"))


def common_settings(text: str, value: Element) -> dict[str, str]:
    """Return the settings of a node that can be copied to another node."""
    if value.alias:
        return {"<<": text[value.start : value.end]}
    found = {}
    for entry in value.entries:
        name, setting = entry.name.word, entry.value
        if name == "ssh" and not setting.alias:
            kept = tuple(each for each in setting.entries if each.name.word not in OWN_SSH)
            if kept:
                found[name] = on_one_line(text, replace(setting, entries=kept))
        elif name not in OWN:
            found[name] = on_one_line(text, setting)
    return found


def on_one_line(text: str, value: Element) -> str:
    """Return a value on one line, without comments and without its anchor."""
    if not value.entries:
        return ANCHOR.sub("", text[value.start : value.end], count=1)
    parts = [
        (f"{entry.key.word}: " if entry.key else "") + on_one_line(text, entry.value) for entry in value.entries
    ]
    return f"{{{', '.join(parts)}}}" if value.is_map else f"[{', '.join(parts)}]"
