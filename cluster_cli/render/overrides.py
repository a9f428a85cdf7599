"""Edit a topology that extends a design. Only its own file changes, because other clusters share the design.

An edit works on the merged topology, written out as one text. What it changed there is then written into the
cluster's own file.
"""

import json
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.yaml_flow import format_flow, format_scalar
from cluster_cli.render.designs import KEY, read_merged
from cluster_cli.render.node_edits.values import remove_field, set_at
from cluster_cli.topology.syntax import UnreadableError

LINE_WIDTH = 100
Keys = tuple[str, ...]


def yaml_lines(values: Mapping[str, Any], indent: str = "") -> Iterator[str]:
    """Yield a map as YAML. What is short stays on one line."""
    for key, value in values.items():
        start, flow = f"{indent}{format_scalar(key)}:", format_flow(value)
        if isinstance(value, dict) and value and (not indent or len(start + flow) > LINE_WIDTH):
            yield start
            yield from yaml_lines(value, f"{indent}  ")
        else:
            yield f"{start} {flow}"


def merged_values(text: str, path: Path) -> dict[str, Any]:
    """Return a topology with all that it inherits."""
    return {key: value for key, value in read_merged(text, path).tree.plain.items() if key != KEY}


def as_one_file(text: str, path: Path) -> str:
    """Return a topology as a text that extends nothing. If it extends nothing already, that is `text`."""
    if not read_merged(text, path).designs:
        return text
    return "".join(f"{line}\n" for line in yaml_lines(merged_values(text, path)))


def differences(old: Mapping[str, Any], new: Mapping[str, Any], path: Keys = ()) -> Iterator[tuple[Keys, Any]]:
    """Yield the path and the new value of each difference. The value of a removed key is None."""
    for key in dict.fromkeys((*old, *new)):
        before, after = old.get(key), new.get(key)
        if isinstance(before, dict) and isinstance(after, dict):
            yield from differences(before, after, (*path, key))
        elif json.dumps(before) != json.dumps(after):  # in Python, 1 equals true
            yield (*path, key), after


def edit_own_file(text: str, path: Path, edit: Callable[[str], str]) -> str:
    """Return the text of the cluster's own file after an edit. Raises ClusterError if it cannot express that."""
    whole = as_one_file(text, path)
    if whole == text:
        return edit(text)
    wanted = merged_values(edit(whole), path)

    def remaining(candidate: str) -> list[Keys]:
        try:
            return [keys for keys, _ in differences(merged_values(candidate, path), wanted)]
        except UnreadableError:
            return [()]

    for keys, value in differences(merged_values(text, path), wanted):
        # An override that is no longer needed is removed, so that the field follows the design again.
        shorter = remove_field(text, keys)
        is_enough = not any(keys[: len(other)] == other[: len(keys)] for other in remaining(shorter))
        text = shorter if is_enough else set_at(text, keys, format_flow(value))
    if left := remaining(text):
        raise ClusterError(
            f"this change cannot be written into {path}",
            why=f"{'.'.join(left[0]) or 'the file'} would be wrong, because of the design or a YAML anchor",
            hint="edit the file yourself, then: cluster up",
            code=Exit.USAGE,
        )
    return text
