"""Find names of nodes in the text of a topology file, by the types of its fields."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from annotated_types import MinLen

from cluster_cli.render.node_edits.yaml_text import Element, Entry, EntryPosition, find, merged_maps, read
from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import KEY, NODE
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.ranges import as_range, expand
from cluster_cli.topology.references import field_types, has_mark, inner_types, without_none
from cluster_cli.topology.shorthand import is_node


@dataclass(frozen=True)
class Reference:
    """A place in the topology that names a node, or a range of nodes.

    Attributes:
        path: The path of the field.
        positions: The enclosing maps and lists, outermost first, each with the index of the entry that leads here.
        word: The name or the range, as it is written.
        single: Whether the name is the whole value of a field, and not an entry in a list or map of names.
    """

    path: FieldPath
    positions: tuple[EntryPosition, ...]
    word: str
    single: bool = False

    @property
    def parent(self) -> Element:
        """The map or list that contains the reference."""
        return self.positions[-1][0]

    @property
    def entry(self) -> Entry:
        """The map entry or list entry in which the reference is written."""
        parent, number = self.positions[-1]
        return parent.entries[number]


def references(text: str, node: str) -> Iterator[Reference]:
    """Yield all references to a node, including those in ranges, except for its entry in `nodes`."""
    for found in names_in(read(text), Topology, (), ()):
        if found.path[0] != "nodes" and node in expand(found.word):
            yield found


def names_in(
    element: Element, kind: Any, path: FieldPath, positions: tuple[EntryPosition, ...]
) -> Iterator[Reference]:
    """Yield the names of nodes in a value of the type `kind`."""
    content, kind = element.content, without_none(kind)
    if is_node(kind):
        yield Reference(path, positions, content.word, single=isinstance(path[-1], str))
    elif has_mark(kind, NODE) or has_mark(kind, KEY):
        for number, entry in enumerate(content.entries):
            here = (*positions, (content, number))
            if others := merged_maps(entry):
                for other in others:
                    yield from names_in(other, kind, path, here)
            else:
                yield from names_in_entry(entry, kind, (*path, entry.key.word if entry.key else number), here)


def names_in_entry(
    entry: Entry, kind: Any, path: FieldPath, positions: tuple[EntryPosition, ...]
) -> Iterator[Reference]:
    """Yield the names of nodes in an entry of a map or list of the type `kind`."""
    if isinstance(kind, type) and issubclass(kind, Model):
        if inner := field_types(kind).get(str(path[-1])):  # none for keys that begin with x-
            yield from names_in(entry.value, inner, path, positions)
        return
    inner = inner_types(kind)
    if entry.key and is_node(inner[0]):
        yield Reference(path, positions, entry.key.word)
    yield from names_in(entry.value, inner[1] if entry.key else inner[0], path, positions)


def may_be_empty(path: FieldPath) -> bool:
    """Return whether a list or map of nodes is valid without an entry."""
    kind: Any = Topology
    for part in path:
        kind = without_none(kind)
        is_model = isinstance(kind, type) and issubclass(kind, Model)
        kind = field_types(kind)[str(part)] if is_model else inner_types(kind)[isinstance(part, str)]
    fields = getattr(without_none(kind), "__metadata__", ())
    return not any(MinLen(1) in getattr(field, "metadata", ()) for field in fields)


def nodes_in(text: str) -> Element:
    """Return the map `nodes`."""
    position = find(read(text), "nodes")
    assert position, "a valid topology has nodes"
    return position[0].entries[position[1]].value.content


def numbers_of(nodes: Element, node: str) -> list[int]:
    """Return the indexes of the entries in `nodes` that define a node: ranges first, its own entry last."""
    words = [entry.name.word for entry in nodes.entries]
    found = [number for number, word in enumerate(words) if node in expand(word)]
    return sorted(found, key=lambda number: words[number] == node)


def written(word: str, parent: Element) -> str:
    """Return a name or range as an entry of a map or list. In YAML flow style, a range needs quotes."""
    return f'"{word}"' if parent.flow and "[" in word else word


def without_name(word: str, name: str) -> list[str]:
    """Return the names of a range except for one name, written as ranges where possible."""
    names = expand(word)
    at = names.index(name)
    return [*as_range(names[:at]), *as_range(names[at + 1 :])]
