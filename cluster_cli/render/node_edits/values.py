"""Set any field in the text of a topology file."""

from collections.abc import Sequence

from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.node_edits.yaml_text import find_key, parse_yaml, with_setting


def set_field(text: str, path: Sequence[str], value: str) -> str:
    """Return the text with the scalar at `path` set, and with the maps on the way that were missing.

    A map or a value that comes from an anchor is changed at the anchor if there is no other place for it. The
    caller must check what else that changes.
    """
    if path[0] == "nodes":
        return set_value(text, path[1], path[2], value)
    element = parse_yaml(text)
    for depth, key in enumerate(path):
        position = find_key(element, key)
        is_inherited = position is not None and position[0] is not element
        if position is None or (is_inherited and depth == len(path) - 1):
            for inner in reversed(path[depth + 1 :]):
                value = f"{{{inner}: {value}}}"
            return with_setting(text, element, f"{key}: {value}")
        element = position[0].entries[position[1]].value
    return text[: element.start] + value + text[element.end :]
