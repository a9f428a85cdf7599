"""Find node names in the text of a topology file.

The field types of the `Topology` model determine where in the file node names can occur.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from annotated_types import MinLen

from cluster_cli.render.node_edits.yaml_text import (
    Element,
    Entry,
    EntryPosition,
    find_key,
    merged_maps,
    parse_yaml,
)
from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import NODE_KEY_MARK, NODE_MARK
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.ranges import as_range, expand
from cluster_cli.topology.references import field_types, has_mark, inner_types, is_node_type, without_none


@dataclass(frozen=True)
class Reference:
    """A place in the topology that names a node, or a range of nodes.

    Attributes:
        path: The path of the field.
        positions: The enclosing maps and lists, outermost first, each with the index of the entry that contains
            the reference.
        pattern: The name or the range, as it is written.
        single: Whether the name is the whole value of a field, as opposed to an entry in a list or map of names.
    """

    path: FieldPath
    positions: tuple[EntryPosition, ...]
    pattern: str
    single: bool = False

    @property
    def parent(self) -> Element:
        """The map or list that contains the reference."""
        return self.positions[-1][0]

    @property
    def entry(self) -> Entry:
        """The map entry or list entry in which the reference is written."""
        parent, index = self.positions[-1]
        return parent.entries[index]


def find_references(text: str, node: str) -> Iterator[Reference]:
    """Yield all references to a node, including those in ranges, except for its entry in `nodes`."""
    for reference in names_in(parse_yaml(text), Topology, (), ()):
        if reference.path[0] != "nodes" and node in expand(reference.pattern):
            yield reference


def names_in(
    element: Element, kind: Any, path: FieldPath, positions: tuple[EntryPosition, ...]
) -> Iterator[Reference]:
    """Yield the node names in a value whose type is `kind`."""
    content, kind = element.content, without_none(kind)
    if is_node_type(kind):
        yield Reference(path, positions, content.scalar, single=isinstance(path[-1], str))
    elif has_mark(kind, NODE_MARK) or has_mark(kind, NODE_KEY_MARK):
        for index, entry in enumerate(content.entries):
            entry_positions = (*positions, (content, index))
            if merged := merged_maps(entry):
                for merged_map in merged:
                    yield from names_in(merged_map, kind, path, entry_positions)
            else:
                yield from names_in_entry(
                    entry, kind, (*path, entry.key.scalar if entry.key else index), entry_positions
                )


def names_in_entry(
    entry: Entry, kind: Any, path: FieldPath, positions: tuple[EntryPosition, ...]
) -> Iterator[Reference]:
    """Yield the node names in one entry of a map or list. `kind` is the type of that map or list."""
    if isinstance(kind, type) and issubclass(kind, Model):
        if inner := field_types(kind).get(str(path[-1])):  # keys that begin with x- have no type
            yield from names_in(entry.value, inner, path, positions)
        return
    inner = inner_types(kind)
    if entry.key and is_node_type(inner[0]):
        yield Reference(path, positions, entry.key.scalar)
    yield from names_in(entry.value, inner[1] if entry.key else inner[0], path, positions)


def may_be_empty(path: FieldPath) -> bool:
    """Return whether a list or map of nodes is valid when it is empty."""
    kind: Any = Topology
    for part in path:
        kind = without_none(kind)
        is_model = isinstance(kind, type) and issubclass(kind, Model)
        kind = field_types(kind)[str(part)] if is_model else inner_types(kind)[isinstance(part, str)]
    fields = getattr(without_none(kind), "__metadata__", ())
    return not any(MinLen(1) in getattr(field, "metadata", ()) for field in fields)


def nodes_element(text: str) -> Element:
    """Return the topology's top-level map `nodes`."""
    position = find_key(parse_yaml(text), "nodes")
    assert position, "a valid topology has nodes"
    return position[0].entries[position[1]].value.content


def entry_indexes(nodes: Element, node: str) -> list[int]:
    """Return the indexes of the entries in `nodes` that define a node.

    The indexes of ranges that include the node come first, and the index of the node's own entry comes last.
    """
    patterns = [entry.name.scalar for entry in nodes.entries]
    indexes = [index for index, pattern in enumerate(patterns) if node in expand(pattern)]
    return sorted(indexes, key=lambda index: patterns[index] == node)


def format_pattern(pattern: str, parent: Element) -> str:
    """Format a name or range for an entry of `parent`. In YAML flow style, a range needs quotes."""
    return f'"{pattern}"' if parent.flow and "[" in pattern else pattern


def range_without(pattern: str, name: str) -> list[str]:
    """Return the names of a range except for one name, written as ranges where possible."""
    names = expand(pattern)
    index = names.index(name)
    return [*as_range(names[:index]), *as_range(names[index + 1 :])]
