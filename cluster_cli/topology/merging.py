"""Merge a topology over the design that it extends."""

import os
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from cluster_cli.topology.base import Model
from cluster_cli.topology.files import exists, resolve_path
from cluster_cli.topology.local_files import PATH_FORMATS
from cluster_cli.topology.model import Topology
from cluster_cli.topology.references import without_none
from cluster_cli.topology.size import child_types
from cluster_cli.topology.syntax import Parts, Tree


def merge(own: Tree, design: Tree, annotation: Any) -> Tree:
    """Return `own` with what it inherits. Maps are merged key by key; lists and other values replace.

    `null` removes an entry, and returns a field to its default, unless it is a value of that field.
    """
    if not isinstance(own.plain, dict):
        return own
    kind = without_none(annotation)
    is_model = isinstance(kind, type) and issubclass(kind, Model)
    parts: Parts = dict(design.parts) if isinstance(design.plain, dict) else {}
    for key, (position, part) in own.parts.items():
        part_type = child_types(annotation, key)[1]
        is_value = part_type is None or (is_model and without_none(part_type) is not part_type)
        if part.plain is None and not is_value:
            parts.pop(key, None)
        else:
            parts[key] = (position, merge(part, parts[key][1] if key in parts else Tree(None), part_type))
    return replace(Tree.from_map(parts), range_key=own.range_key)


def from_file(tree: Tree, annotation: Any, file: Path, move_path: Callable[[str], str]) -> Tree:
    """Return a design's tree with its file in each position, and with `move_path` applied to each local path."""
    if isinstance(tree.plain, str):
        is_path = any(mark in PATH_FORMATS for mark in getattr(without_none(annotation), "__metadata__", ()))
        return Tree(move_path(tree.plain)) if is_path else tree
    if not tree.parts:
        return tree

    def type_of(key: str | int) -> Any:
        # The path in `extends` is followed from the design itself, so it stays as it is.
        return None if (annotation, key) == (Topology, "extends") else child_types(annotation, key)[1]

    parts: Parts = {
        key: (replace(position, file=str(file)), from_file(part, type_of(key), file, move_path))
        for key, (position, part) in tree.parts.items()
    }
    copy = Tree.from_map(parts) if isinstance(tree.plain, dict) else Tree.from_list(parts)
    return replace(copy, range_key=tree.range_key)


def beside_design(name: str, design: Path) -> Path | None:
    """Return the file or directory beside a design that a relative path means; None if there is none."""
    is_relative = not (name.startswith(("/", "~")) or "://" in name)
    path = resolve_path(design, name)
    is_there = is_relative and (exists(path, folder=False) or exists(path, folder=True))
    return Path(os.path.normpath(Path(os.path.realpath(path.parent), path.name))) if is_there else None
