"""Refuse a topology that would expand to more than the limits, before any of it is expanded."""

from typing import Any

from cluster_cli.topology.base import Model
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.ranges import count_names
from cluster_cli.topology.references import field_types, inner_types, is_node_type, without_none
from cluster_cli.topology.syntax import Position, Tree, UnreadableError

MAX_NAMES = 100_000  # that all ranges together stand for
MAX_VALUES = 1_000_000  # after aliases, ranges and `node_defaults` are expanded
CHARACTERS_PER_VALUE = 100  # a long text counts as several values


class Size:
    """Counts what a tree expands to. Raises UnreadableError at the place where a limit is passed."""

    def __init__(self) -> None:
        self.names = self.values = 0

    def add(self, tree: Tree, annotation: Any, path: FieldPath = (), copies: int = 1) -> None:
        """Count the children of a value of type `annotation`, of which the expanded topology has `copies`."""
        for key, (position, part) in tree.parts.items():
            key_type, part_type = child_types(annotation, key)
            text = part.plain if isinstance(part.plain, str) else ""
            keys = count_names(str(key)) if is_node_type(key_type) else 1
            # In the settings of a range of nodes, a range gives one of its values to each node.
            is_setting = copies * keys > 1
            texts = count_names(text) if is_setting or is_node_type(part_type) else 1
            self.names += (copies * keys if keys > 1 else 0) + (texts if texts > 1 else 0)
            weight = 1 + (len(str(key)) + len(text)) // CHARACTERS_PER_VALUE
            self.values += max(copies * keys, texts) * weight
            self.check(position, (*path, key))
            self.add(part, part_type, (*path, key), copies * keys)

    def check(self, position: Position, path: FieldPath) -> None:
        """Raise UnreadableError if a limit is passed."""
        if self.names > MAX_NAMES:
            message = f"the ranges up to here stand for more than {MAX_NAMES:,} names, the limit for a topology"
            raise UnreadableError(position, Problem(path, message, "write fewer or shorter ranges"))
        if self.values > MAX_VALUES:
            message = f"the file expands to more than {MAX_VALUES:,} values here, the limit for a topology"
            hint = f"each use of an alias, range or default counts, as do each {CHARACTERS_PER_VALUE} characters"
            raise UnreadableError(position, Problem(path, message, hint))


def child_types(annotation: Any, key: str | int) -> tuple[Any, Any]:
    """Return the types of a child's key and value. A type that is not known is None."""
    annotation = without_none(annotation)
    if isinstance(annotation, type) and issubclass(annotation, Model):
        return None, field_types(annotation).get(str(key))
    inner = inner_types(annotation)
    if isinstance(key, int):
        return None, inner[0] if inner else None
    return (inner[0], inner[1]) if len(inner) == 2 else (None, None)
