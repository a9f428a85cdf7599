"""Set or remove any field in the text of a topology file."""

from collections.abc import Sequence

from cluster_cli.base.yaml_flow import format_scalar
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.node_edits.yaml_text import (
    EntryPosition,
    find_key,
    parse_yaml,
    with_setting,
    without_entry,
)


def set_field(text: str, path: Sequence[str], value: str) -> str:
    """Return the text with a field set. A node that only a range defines gets its entry after that range."""
    return set_value(text, path[1], path[2], value) if path[0] == "nodes" else set_at(text, path, value)


def set_at(text: str, path: Sequence[str], value: str) -> str:
    """Return the text with the value at `path` set, and with the maps on the way that were missing.

    A map or a value that comes from an anchor is changed at the anchor if there is no other place for it. The
    caller must check what else that changes.
    """

    def nested(keys: Sequence[str]) -> str:
        return "".join(f"{{{format_scalar(key)}: " for key in keys) + value + "}" * len(keys)

    element = parse_yaml(text)
    for depth, key in enumerate(path, 1):
        position = find_key(element, key)
        if position is None or (position[0] is not element and depth == len(path)):
            return with_setting(text, element, f"{format_scalar(key)}: {nested(path[depth:])}")
        entry = position[0].entries[position[1]]
        if depth == len(path) or not entry.value.content.is_map:
            return f"{text[: entry.name.end]}: {nested(path[depth:])}{text[entry.value.end :]}"
        element = entry.value
    return text


def remove_field(text: str, path: Sequence[str]) -> str:
    """Return the text without the key at `path`, if it is written there. A map that becomes empty stays."""
    element, positions = parse_yaml(text), list[EntryPosition]()
    for key in path:
        if not (position := find_key(element, key)) or position[0] is not element:
            return text
        positions.append(position)
        element = position[0].entries[position[1]].value
    parent, index = positions[-1]
    return without_entry(text, parent, index) if len(parent.entries) > 1 else set_at(text, path[:-1], "{}")
